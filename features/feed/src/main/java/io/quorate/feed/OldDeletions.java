package io.quorate.feed;

import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.RowCompletion;
import io.quorate.metadata.roles.Grants;
import io.quorate.sstable.row.Dates;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Hides the keys that may have been deleted before the permission of a consumer. Writes and
 * deletions can reach a feed late, so their arrival proves nothing, and neither does a clock. A
 * page shows a key only if its row exists, or has got a tombstone or a TTL from a coordinator that
 * knew the grant (F12, F13). Stateless.
 */
final class OldDeletions {
  private static final int EXISTS = Integer.MAX_VALUE;

  private OldDeletions() {}

  /** Returns the last grant before a tombstone or a TTL was written. */
  static int grantBefore(long date, Grants grants) {
    return grants.before(Dates.mark(date));
  }

  /**
   * Returns the last grant before the newest tombstone or TTL of a row; 0 if it has none of them.
   *
   * @param row before its first cell
   */
  static int grantBefore(RowReader row, Grants grants) {
    int last = row.hasDeletion() ? grantBefore(row.deletionDate(), grants) : 0;
    if (row.livenessExpires()) {
      last = Math.max(last, grantBefore(row.livenessDate(), grants));
    }
    while (row.nextCell()) {
      if (!row.isLiveCell(Long.MAX_VALUE)) {
        last = Math.max(last, grantBefore(row.date(), grants));
      }
    }
    return last;
  }

  /** Returns whether the current row of a fragment exists, or is too large to tell. */
  static boolean exists(FragmentReader stored, ChangeRead page) {
    return stored.knownBelow() != null
        || RowCompletion.isVisible(
            page.table(), stored.row(new RowReader()), page.limits().nowSeconds());
  }

  /**
   * Returns a part in which a slice replaces each row whose key may be hidden. {@link WideClears}
   * then hides the bounds of the slices.
   *
   * @param names the names that the part has answered
   * @param grant the number of the consumer's grant
   * @return a part without changes if neither the names nor the replicas have any deletion; null if
   *     all their deletions are older than the grant
   */
  static ChangePage.@Nullable Part permitted(
      ChangePage.Part part,
      Collection<FeedEntry.Name> names,
      Grants grants,
      int grant,
      ChangeRead page) {
    if (part.named().isEmpty() && part.cleared().isEmpty()) {
      return part;
    }
    FragmentReader stored = new FragmentReader().reset(part.rows().fragment());
    // The last grants after which the partition and each row are known to have been in use.
    Deletion whole = stored.partitionDeletion();
    int newest = whole.isNone() ? 0 : grantBefore(whole.date(), grants);
    NavigableMap<byte[], Integer> rows = new TreeMap<>(Arrays::compareUnsigned);
    for (FeedEntry.Name name : names) {
      rows.merge(name.rows().start(), name.clears() ? 0 : name.grant(), Math::max);
      newest = Math.max(newest, name.grant());
    }
    RowReader row = new RowReader();
    for (var entry = stored.next(); entry != FragmentReader.Entry.END; entry = stored.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        int last = exists(stored, page) ? EXISTS : grantBefore(stored.row(row), grants);
        rows.merge(stored.rowKey(), last, Math::max);
      } else {
        newest = Math.max(newest, grantBefore(stored.date(), grants));
      }
    }
    newest = Math.max(newest, Collections.max(rows.values()));
    if (newest < grant) {
      return newest == 0
          ? new ChangePage.Part(part.rows(), part.below(), List.of(), List.of())
          : null;
    }
    List<Slice> cleared = new ArrayList<>(part.cleared());
    List<byte[]> named = new ArrayList<>(part.named().size());
    for (byte[] key : part.named()) {
      // A static row, or the only row, shows no more than the partition key.
      if (Arrays.compareUnsigned(key, FeedLog.FIRST_REGULAR) <= 0
          || rows.getOrDefault(key, 0) >= grant) {
        named.add(key);
      } else {
        cleared.add(Slice.ofRow(key));
      }
    }
    return new ChangePage.Part(part.rows(), part.below(), Slice.union(cleared), named);
  }
}

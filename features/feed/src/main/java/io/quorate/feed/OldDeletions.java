package io.quorate.feed;

import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.RowCompletion;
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
 * deletions can reach a feed late, so the time of their arrival proves nothing. A page shows a key
 * only if its row exists, or has got a tombstone or a TTL since the grant (F12, F13). Stateless.
 */
final class OldDeletions {
  private static final long EXISTS = Long.MAX_VALUE;

  private OldDeletions() {}

  /**
   * Returns the second in which a row has got its newest tombstone or TTL; 0 if it has none.
   *
   * @param row before its first cell
   */
  static long writtenSeconds(RowReader row) {
    long last = row.hasDeletion() ? Math.max(FeedEntry.UNDATED, row.deletionLocalSeconds()) : 0;
    if (row.livenessExpires()) {
      last = Math.max(last, row.livenessExpiresAtSeconds() - row.livenessTtlSeconds());
    }
    while (row.nextCell()) {
      if (!row.isLiveCell(Long.MAX_VALUE)) {
        long seconds =
            row.isExpiring() ? row.expiresAtSeconds() - row.ttlSeconds() : row.localSeconds();
        last = Math.max(last, Math.max(FeedEntry.UNDATED, seconds));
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

  /** Returns the second since which a deleted or expired row is gone. */
  private static long goneSeconds(RowReader row) {
    long last = row.hasDeletion() ? row.deletionLocalSeconds() : 0;
    last = Math.max(last, row.livenessExpiresAtSeconds());
    while (row.nextCell()) {
      last = Math.max(last, row.isExpiring() ? row.expiresAtSeconds() : row.localSeconds());
    }
    return last;
  }

  /**
   * Returns a part in which a slice replaces each row whose key may be hidden. {@link WideClears}
   * then hides the bounds of the slices.
   *
   * @param names the names that the part has answered
   * @param seconds the first second after the grant
   * @return a part without changes if neither the names nor the replicas have any deletion; null if
   *     all their deletions are older than the grant
   */
  static ChangePage.@Nullable Part permitted(
      ChangePage.Part part, Collection<FeedEntry.Name> names, long seconds, ChangeRead page) {
    if (part.named().isEmpty() && part.cleared().isEmpty()) {
      return part;
    }
    FragmentReader stored = new FragmentReader().reset(part.rows().fragment());
    // The last times at which the partition and each row are known to have been in use.
    long newest = stored.partitionDeletion().localSeconds();
    NavigableMap<byte[], Long> rows = new TreeMap<>(Arrays::compareUnsigned);
    for (FeedEntry.Name name : names) {
      rows.merge(name.rows().start(), name.clears() ? 0 : name.seconds(), Math::max);
      newest = Math.max(newest, name.seconds());
    }
    RowReader row = new RowReader();
    for (var entry = stored.next(); entry != FragmentReader.Entry.END; entry = stored.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        long last = exists(stored, page) ? EXISTS : goneSeconds(stored.row(row));
        rows.merge(stored.rowKey(), last, Math::max);
      } else {
        newest = Math.max(newest, stored.localSeconds());
      }
    }
    newest = Math.max(newest, Collections.max(rows.values()));
    if (newest < seconds) {
      return newest == 0
          ? new ChangePage.Part(part.rows(), part.below(), List.of(), List.of())
          : null;
    }
    List<Slice> cleared = new ArrayList<>(part.cleared());
    List<byte[]> named = new ArrayList<>(part.named().size());
    for (byte[] key : part.named()) {
      // A static row, or the only row, shows no more than the partition key.
      if (Arrays.compareUnsigned(key, FeedLog.FIRST_REGULAR) <= 0
          || rows.getOrDefault(key, 0L) >= seconds) {
        named.add(key);
      } else {
        cleared.add(Slice.ofRow(key));
      }
    }
    return new ChangePage.Part(part.rows(), part.below(), Slice.union(cleared), named);
  }
}

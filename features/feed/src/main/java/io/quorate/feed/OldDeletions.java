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
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Hides the keys that may have been deleted before the permission of a consumer. Writes and
 * deletions can reach a feed late, so their arrival proves nothing, and neither does a clock. A
 * page shows a key only if its row exists, or has got a tombstone or a TTL from a coordinator that
 * knew the grant (F12, F13). Stateless.
 */
final class OldDeletions {
  /** The best reason that a page finds for showing a key. */
  private enum Proof {
    /** Nothing has removed the row. */
    NONE,
    OLD_DELETION,
    /** The row exists, or was removed after the grant. */
    USE;

    Proof or(Proof other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  private OldDeletions() {}

  /** Returns the mark of a tombstone or a TTL, as a {@link FeedEntry.Name} has it. */
  static int markOf(long date) {
    return Math.max(FeedEntry.UNMARKED, Dates.mark(date));
  }

  /**
   * Returns the greatest mark among the tombstones and TTLs of a row; 0 if it has none of them.
   *
   * @param row before its first cell
   */
  static int markOf(RowReader row) {
    int last = row.hasDeletion() ? markOf(row.deletionDate()) : 0;
    if (row.livenessExpires()) {
      last = Math.max(last, markOf(row.livenessDate()));
    }
    while (row.nextCell()) {
      if (!row.isLiveCell(Long.MAX_VALUE)) {
        last = Math.max(last, markOf(row.date()));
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
    IntFunction<Proof> byMark =
        mark ->
            grants.isSince(mark, grant) ? Proof.USE : mark == 0 ? Proof.NONE : Proof.OLD_DELETION;
    Deletion whole = stored.partitionDeletion();
    Proof ofPartition = whole.isNone() ? Proof.NONE : byMark.apply(markOf(whole.date()));
    NavigableMap<byte[], Proof> rows = new TreeMap<>(Arrays::compareUnsigned);
    for (FeedEntry.Name name : names) {
      Proof proof = byMark.apply(name.mark());
      rows.merge(name.rows().start(), name.clears() ? Proof.NONE : proof, Proof::or);
      ofPartition = ofPartition.or(proof);
    }
    RowReader row = new RowReader();
    for (var entry = stored.next(); entry != FragmentReader.Entry.END; entry = stored.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        Proof proof = exists(stored, page) ? Proof.USE : byMark.apply(markOf(stored.row(row)));
        rows.merge(stored.rowKey(), proof, Proof::or);
      } else {
        ofPartition = ofPartition.or(byMark.apply(markOf(stored.date())));
      }
    }
    ofPartition = ofPartition.or(Collections.max(rows.values()));
    if (ofPartition != Proof.USE) {
      return ofPartition == Proof.NONE
          ? new ChangePage.Part(part.rows(), part.below(), List.of(), List.of())
          : null;
    }
    List<Slice> cleared = new ArrayList<>(part.cleared());
    List<byte[]> named = new ArrayList<>(part.named().size());
    for (byte[] key : part.named()) {
      // A static row, or the only row, shows no more than the partition key.
      if (Arrays.compareUnsigned(key, FeedLog.FIRST_REGULAR) <= 0 || rows.get(key) == Proof.USE) {
        named.add(key);
      } else {
        cleared.add(Slice.ofRow(key));
      }
    }
    return new ChangePage.Part(part.rows(), part.below(), Slice.union(cleared), named);
  }
}

package io.quorate.feed;

import io.quorate.coordinator.request.ChangePage;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RangeTombstone;
import io.quorate.sstable.row.RowReader;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the deletions that are older than the permission of a consumer (F12). They reach a feed
 * late: by a hint or a repair, or from a node that was down. Stateless.
 *
 * <p>Such a deletion cannot be left out. If no quorum had it, the consumer may have got its row.
 */
final class OldDeletions {
  private static final long NEVER = Long.MAX_VALUE;

  private OldDeletions() {}

  /** Returns the second of the oldest deletion in a mutation; a future one if it has none. */
  static long oldestSeconds(FragmentReader changes, RowReader row, long nowSeconds) {
    Deletion whole = changes.partitionDeletion();
    long oldest = whole.isNone() ? NEVER : whole.localSeconds();
    for (var entry = changes.next(); entry != FragmentReader.Entry.END; entry = changes.next()) {
      boolean isRow = entry == FragmentReader.Entry.ROW;
      long seconds = isRow ? goneSeconds(changes.row(row), nowSeconds) : changes.localSeconds();
      oldest = seconds == 0 ? oldest : Math.min(oldest, seconds);
    }
    return oldest;
  }

  /**
   * Returns the second since which a row is gone; {@link #NEVER} if it exists, and 0 if it is
   * empty.
   *
   * @param row before its first cell
   */
  private static long goneSeconds(RowReader row, long nowSeconds) {
    if (row.hasLiveness() && !row.livenessExpired(nowSeconds)) {
      return NEVER;
    }
    long last = row.hasDeletion() ? row.deletionLocalSeconds() : 0;
    last = Math.max(last, row.livenessExpiresAtSeconds());
    while (row.nextCell()) {
      if (row.isLiveCell(nowSeconds)) {
        return NEVER;
      }
      last = Math.max(last, row.isExpiring() ? row.expiresAtSeconds() : row.localSeconds());
    }
    return last;
  }

  /**
   * Returns whether a part of a page would name a row or a slice that was gone before some second.
   *
   * @param oldestMicros the least time of the entries that have named the part
   */
  static boolean areIn(ChangePage.Part part, long oldestMicros, long seconds, long nowSeconds) {
    FragmentReader stored = new FragmentReader().reset(part.rows().fragment());
    // The rows that are gone, with the time of their last deletion; 0 if none is stored.
    NavigableMap<byte[], Long> gone = new TreeMap<>(Arrays::compareUnsigned);
    Deletion whole = stored.partitionDeletion();
    part.named().forEach(key -> gone.put(key, whole.localSeconds()));
    RowReader row = new RowReader();
    for (var entry = stored.next(); entry != FragmentReader.Entry.END; entry = stored.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        long since = stored.knownBelow() == null ? goneSeconds(stored.row(row), nowSeconds) : NEVER;
        gone.computeIfPresent(
            stored.rowKey(), (_, last) -> since == NEVER ? null : (Long) Math.max(last, since));
      } else {
        RangeTombstone range = stored.rangeTombstone();
        gone.subMap(range.start(), range.end())
            .replaceAll((_, last) -> Math.max(last, range.deletion().localSeconds()));
      }
    }
    return oldestMicros < seconds * 1_000_000
        ? !gone.isEmpty() || !part.cleared().isEmpty()
        : gone.values().stream().anyMatch(last -> last != 0 && last < seconds);
  }
}

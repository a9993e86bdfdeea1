package io.quorate.feed;

import io.quorate.coordinator.request.ChangePage;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RangeTombstone;
import io.quorate.sstable.row.RowReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the deletions that are older than the permission of a consumer (F12). They reach a feed
 * late: by a hint or a repair, or from a node that was down. Stateless.
 *
 * <p>Such a deletion cannot be left out. If no quorum had it, the consumer may have got its row.
 *
 * <p>The deletion of a range or a partition replaces the tombstones of its rows, so nothing tells
 * since when such a row is gone. A page does not name the row, and leaves it to the entry of that
 * deletion (F13). Otherwise a late insert would show the key.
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
   * Returns a part of a page without the names that F13 leaves out; null if it would name a row or
   * a slice that was gone before some second.
   *
   * @param oldestMicros the least time of the entries that have named the part
   * @param purgedSeconds the tombstones from before this time may have been purged
   */
  static ChangePage.@Nullable Part permitted(
      ChangePage.Part part, long oldestMicros, long seconds, long purgedSeconds, long nowSeconds) {
    FragmentReader stored = new FragmentReader().reset(part.rows().fragment());
    // The rows that are gone, with the time of their deletion; 0 if none is stored.
    NavigableMap<byte[], Long> gone = new TreeMap<>(Arrays::compareUnsigned);
    Deletion whole = stored.partitionDeletion();
    part.named().forEach(key -> gone.put(key, whole.localSeconds()));
    NavigableMap<byte[], Long> own = new TreeMap<>(Arrays::compareUnsigned);
    RowReader row = new RowReader();
    for (var entry = stored.next(); entry != FragmentReader.Entry.END; entry = stored.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        long since = stored.knownBelow() == null ? goneSeconds(stored.row(row), nowSeconds) : NEVER;
        if (since != 0) {
          own.put(stored.rowKey(), since);
        }
      } else {
        RangeTombstone range = stored.rangeTombstone();
        gone.subMap(range.start(), range.end())
            .replaceAll((_, _) -> range.deletion().localSeconds());
      }
    }
    own.forEach(
        (key, since) -> gone.computeIfPresent(key, (_, _) -> since == NEVER ? null : since));
    if (oldestMicros < seconds * 1_000_000
        ? !gone.isEmpty() || !part.cleared().isEmpty()
        : gone.values().stream().anyMatch(last -> last != 0 && last < seconds)) {
      return null;
    }
    // A clear hides its rows already. Any change shows the key of a static or an only row.
    part.cleared().forEach(slice -> gone.subMap(slice.start(), slice.end()).clear());
    gone.headMap(FeedLog.FIRST_REGULAR, true).clear();
    // If a tombstone of the row was purged, it may have been newer than the wider deletion.
    gone.values().removeIf(last -> Math.min(last, oldestMicros / 1_000_000) <= purgedSeconds);
    List<byte[]> named = new ArrayList<>(part.named());
    named.removeIf(key -> gone.containsKey(key) && !own.containsKey(key));
    return new ChangePage.Part(part.rows(), part.below(), part.cleared(), named);
  }
}

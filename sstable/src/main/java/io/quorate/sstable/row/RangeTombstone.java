package io.quorate.sstable.row;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A deletion of the rows with {@code start <= key < end}. */
public record RangeTombstone(byte[] start, byte[] end, Deletion deletion) {

  /**
   * Brings ranges into canonical form: disjoint, sorted, and adjacent ones with the same deletion
   * joined. The method goes through all bounds and keeps the deletions that are open at each of
   * them.
   */
  static List<RangeTombstone> canonical(List<RangeTombstone> ranges) {
    if (ranges.size() < 2) {
      return ranges;
    }
    TreeMap<byte[], List<RangeTombstone>> bounds = new TreeMap<>(Arrays::compareUnsigned);
    for (RangeTombstone range : ranges) {
      bounds.computeIfAbsent(range.start, bound -> new ArrayList<>()).add(range);
      bounds.computeIfAbsent(range.end, bound -> new ArrayList<>()).add(range);
    }
    List<RangeTombstone> canonical = new ArrayList<>();
    TreeMap<Deletion, Integer> open = new TreeMap<>();
    byte[] currentStart = RowKeys.LOWEST;
    Deletion current = Deletion.NONE;
    for (var bound : bounds.entrySet()) {
      for (RangeTombstone range : bound.getValue()) {
        boolean starts = Arrays.equals(range.start, bound.getKey());
        open.merge(range.deletion, starts ? 1 : -1, RangeTombstone::sumOrNone);
      }
      Deletion next = open.isEmpty() ? Deletion.NONE : open.lastKey();
      if (!next.equals(current)) {
        if (!current.isNone()) {
          canonical.add(new RangeTombstone(currentStart, bound.getKey(), current));
        }
        currentStart = bound.getKey();
        current = next;
      }
    }
    return canonical;
  }

  /**
   * Adds counts. They may be negative for a moment, because ranges may start and end at the same
   * bound.
   */
  private static @Nullable Integer sumOrNone(int left, int right) {
    int sum = left + right;
    return sum == 0 ? null : sum;
  }

  /** The range that covers a key, of canonical ranges; null when there is none. */
  static @Nullable RangeTombstone covering(
      List<RangeTombstone> ranges, byte[] bytes, int offset, int length) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (RowKeys.compare(ranges.get(middle).start, bytes, offset, length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0) {
      return null;
    }
    RangeTombstone candidate = ranges.get(low - 1);
    return RowKeys.compare(candidate.end, bytes, offset, length) > 0 ? candidate : null;
  }

  /** Returns this range joined with the next one; null unless they are adjacent and alike. */
  public @Nullable RangeTombstone joined(RangeTombstone next) {
    return deletion.equals(next.deletion) && Arrays.equals(end, next.start)
        ? new RangeTombstone(start, next.end, deletion)
        : null;
  }

  /** Returns the part of this range in {@code [from, to)}; null if there is none. */
  @Nullable RangeTombstone within(byte[] from, byte[] to) {
    byte[] low = RowKeys.greater(start, from);
    byte[] high = RowKeys.lesser(end, to);
    return Arrays.compareUnsigned(low, high) < 0 ? new RangeTombstone(low, high, deletion) : null;
  }

  /** Returns about the size of the range in a fragment. */
  long sizeBytes() {
    return 16L + start.length + end.length;
  }
}

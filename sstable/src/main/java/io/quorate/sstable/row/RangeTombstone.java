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
   * joined. Ranges that {@code floor}, the deletion of the partition, covers are removed. The
   * method goes through all bounds and keeps the deletions that are open at each of them.
   */
  static List<RangeTombstone> canonical(List<RangeTombstone> ranges, Deletion floor) {
    if (ranges.isEmpty() || (ranges.size() == 1 && ranges.getFirst().deletion.supersedes(floor))) {
      return ranges;
    }
    TreeMap<byte[], List<RangeTombstone>> bounds = new TreeMap<>(Arrays::compareUnsigned);
    for (RangeTombstone range : ranges) {
      if (range.deletion.supersedes(floor)) {
        bounds.computeIfAbsent(range.start, bound -> new ArrayList<>()).add(range);
        bounds.computeIfAbsent(range.end, bound -> new ArrayList<>()).add(range);
      }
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

  /** The parts of canonical ranges inside the slices and inside {@code [from, to)}. */
  static List<RangeTombstone> within(
      List<RangeTombstone> ranges, List<Slice> slices, byte[] from, byte[] to) {
    if (ranges.isEmpty()) {
      return ranges;
    }
    List<RangeTombstone> parts = new ArrayList<>();
    int first = 0;
    for (Slice slice : slices) {
      byte[] low = greater(slice.start(), from);
      byte[] high = lesser(slice.end(), to);
      // Both lists are sorted, so a range that ends before this slice is before all later ones.
      while (first < ranges.size() && Arrays.compareUnsigned(ranges.get(first).end, low) <= 0) {
        first++;
      }
      for (int i = first; i < ranges.size(); i++) {
        RangeTombstone range = ranges.get(i);
        if (Arrays.compareUnsigned(range.start, high) >= 0) {
          break;
        }
        byte[] start = greater(low, range.start);
        byte[] end = lesser(high, range.end);
        if (Arrays.compareUnsigned(start, end) < 0) {
          parts.add(new RangeTombstone(start, end, range.deletion));
        }
      }
    }
    return parts.size() < 2 ? parts : canonical(parts, Deletion.NONE);
  }

  private static byte[] greater(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) >= 0 ? left : right;
  }

  private static byte[] lesser(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) <= 0 ? left : right;
  }
}

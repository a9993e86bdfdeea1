package io.quorate.sstable.row;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/**
 * A range of row keys or of {@link CellKeys}, from {@code start}, inclusive, to {@code end},
 * exclusive.
 */
public record Slice(byte[] start, byte[] end) {

  /** All regular rows. */
  public static final Slice ALL = new Slice(RowKeys.LOWEST, RowKeys.HIGHEST);

  public Slice {
    if (Arrays.compareUnsigned(start, end) > 0) {
      throw new IllegalArgumentException("a slice ends before it starts");
    }
  }

  /** The slice of one row. */
  public static Slice ofRow(byte[] key) {
    return new Slice(key, RowKeys.after(key, 0, key.length));
  }

  /** Returns whether the slice contains exactly one possible key. */
  boolean isRow() {
    return end.length == start.length + 1
        && end[start.length] == 0
        && Arrays.equals(start, 0, start.length, end, 0, start.length);
  }

  public boolean contains(byte[] bytes, int offset, int length) {
    return RowKeys.compare(start, bytes, offset, length) <= 0
        && RowKeys.compare(end, bytes, offset, length) > 0;
  }

  /** Returns sorted, disjoint slices that contain the same keys as some others. */
  public static List<Slice> union(List<Slice> slices) {
    List<Slice> sorted = new ArrayList<>(slices);
    sorted.sort(Comparator.comparing(Slice::start, Arrays::compareUnsigned));
    List<Slice> union = new ArrayList<>();
    for (Slice slice : sorted) {
      Slice last = union.isEmpty() ? null : union.getLast();
      if (last == null || Arrays.compareUnsigned(last.end, slice.start) < 0) {
        union.add(slice);
      } else if (Arrays.compareUnsigned(last.end, slice.end) < 0) {
        union.set(union.size() - 1, new Slice(last.start, slice.end));
      }
    }
    return union;
  }

  /** Checks that slices are in order and do not overlap. */
  static List<Slice> checked(List<Slice> slices) {
    for (int i = 1; i < slices.size(); i++) {
      if (Arrays.compareUnsigned(slices.get(i - 1).end, slices.get(i).start) > 0) {
        throw new IllegalArgumentException("slices overlap or are out of order");
      }
    }
    return List.copyOf(slices);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Slice slice
        && Arrays.equals(start, slice.start)
        && Arrays.equals(end, slice.end);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(start) + Arrays.hashCode(end);
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return "[" + hex.formatHex(start) + ", " + hex.formatHex(end) + ")";
  }
}

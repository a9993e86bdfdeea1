package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a partition that a read wants.
 *
 * @param slices slices of regular rows, disjoint and sorted
 * @param includeStatic whether the static row is wanted, too. It does not count as a row
 * @param reversed whether rows are taken from the end. The result is in ascending order in any case
 * @param liveRows greatest number of visible rows; {@link Integer#MAX_VALUE} for no limit
 * @param nowSeconds values that expire up to this time have expired
 * @param cells the wanted cells of large rows
 */
public record ReadLimits(
    List<Slice> slices,
    boolean includeStatic,
    boolean reversed,
    int liveRows,
    long nowSeconds,
    CellSelection cells) {

  public ReadLimits {
    slices = Slice.checked(slices);
    Invariant.check(liveRows > 0, "a limit of rows is positive", liveRows, 0);
  }

  /** Limits for rows whose size is bounded. */
  public ReadLimits(
      List<Slice> slices, boolean includeStatic, boolean reversed, int liveRows, long nowSeconds) {
    this(slices, includeStatic, reversed, liveRows, nowSeconds, CellSelection.WHOLE);
  }

  /** The whole partition, whose large rows may take several answers. */
  public static ReadLimits allInParts(long nowSeconds) {
    return all(nowSeconds).withCells(CellSelection.IN_PARTS);
  }

  /** One part of a row, which may be the static row. */
  public static ReadLimits part(byte[] row, byte[] fromCell, long nowSeconds) {
    boolean isStatic = RowKeys.isStatic(row, 0, row.length);
    List<Slice> slices = isStatic ? List.of() : List.of(Slice.ofRow(row));
    return new ReadLimits(
        slices, isStatic, false, Integer.MAX_VALUE, nowSeconds, CellSelection.partFrom(fromCell));
  }

  /** The whole partition. */
  public static ReadLimits all(long nowSeconds) {
    return new ReadLimits(List.of(Slice.ALL), true, false, Integer.MAX_VALUE, nowSeconds);
  }

  /** The key of the only wanted row; null when more than one may be wanted. */
  public byte @Nullable [] singleRow() {
    if (slices.size() != 1 || includeStatic || reversed) {
      return null;
    }
    Slice slice = slices.getFirst();
    byte[] key = slice.start();
    return slice.isRow() && RowKeys.compare(RowKeys.REGULAR, key, 0, key.length) <= 0 ? key : null;
  }

  public ReadLimits withLiveRows(int limit) {
    return new ReadLimits(slices, includeStatic, reversed, limit, nowSeconds, cells);
  }

  public ReadLimits withCells(CellSelection selection) {
    return new ReadLimits(slices, includeStatic, reversed, liveRows, nowSeconds, selection);
  }

  public ReadLimits at(long otherNowSeconds) {
    return new ReadLimits(slices, includeStatic, reversed, liveRows, otherNowSeconds, cells);
  }

  public ReadLimits withoutStatic() {
    return new ReadLimits(slices, false, reversed, liveRows, nowSeconds, cells);
  }

  /** Returns the limits for the rows up to the one that an answer has reached, inclusive. */
  public ReadLimits upTo(byte[] reached) {
    return reversed
        ? within(reached, RowKeys.HIGHEST)
        : within(RowKeys.LOWEST, RowKeys.after(reached));
  }

  /** Returns the limits for the rows after the one that an answer has reached. */
  public ReadLimits after(byte[] reached) {
    return reversed
        ? within(RowKeys.LOWEST, reached)
        : within(RowKeys.after(reached), RowKeys.HIGHEST);
  }

  private ReadLimits within(byte[] from, byte[] to) {
    List<Slice> kept = new ArrayList<>();
    for (Slice slice : slices) {
      byte[] start = RowKeys.greater(slice.start(), from);
      byte[] end = RowKeys.lesser(slice.end(), to);
      if (Arrays.compareUnsigned(start, end) < 0) {
        kept.add(new Slice(start, end));
      }
    }
    return new ReadLimits(kept, includeStatic, reversed, liveRows, nowSeconds, cells);
  }
}

package io.quorate.sstable.row;

import java.util.Arrays;
import java.util.Map;

/**
 * The cells of dropped columns that no undo needs any more. Reads leave them out like rewrites do.
 * Otherwise a replica that has compacted would differ from the others, and repair would bring the
 * cells back. Immutable.
 */
public final class ErasedCells {
  public static final ErasedCells NONE = new ErasedCells(Map.of());

  /** By the id of a column. */
  private final long[] upToMicros;

  private final long newestMicros;

  /**
   * @param upToMicros the greatest erased timestamp, by the id of a column
   */
  public ErasedCells(Map<Integer, Long> upToMicros) {
    this.upToMicros = new long[1 + upToMicros.keySet().stream().reduce(-1, Math::max)];
    Arrays.fill(this.upToMicros, RowReader.NO_TIMESTAMP);
    upToMicros.forEach((column, micros) -> this.upToMicros[column] = micros);
    this.newestMicros = Arrays.stream(this.upToMicros).max().orElse(RowReader.NO_TIMESTAMP);
  }

  public boolean isNone() {
    return upToMicros.length == 0;
  }

  /** Returns the erased cells among data with a least timestamp; {@link #NONE} if it is newer. */
  public ErasedCells since(long leastMicros) {
    return leastMicros > newestMicros ? NONE : this;
  }

  boolean contains(RowReader cell) {
    int column = cell.columnId();
    return column < upToMicros.length && cell.timestampMicros() <= upToMicros[column];
  }

  /** Returns whether a row has an erased cell. Moves the reader before its first cell. */
  public boolean isAnyIn(RowReader row) {
    if (isNone()) {
      return false;
    }
    boolean isFound = false;
    while (!isFound && row.nextCell()) {
      isFound = contains(row);
    }
    row.rewind();
    return isFound;
  }
}

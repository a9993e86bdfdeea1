package io.quorate.migrate.rows;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row or a deletion as files store it. Files show more than CQL does. */
public sealed interface StoredItem {
  /** The time of a deletion that has not happened. */
  long NOT_DELETED = Long.MIN_VALUE;

  RowAddress address();

  /**
   * A row with its tombstones. A cell that has expired is a tombstone, and a tombstone is given as
   * a cell that expired in 1970.
   *
   * @param marker keeps a row without cells alive. An INSERT writes it, and an UPDATE does not
   * @param clearedMicros for each column, the time at which all its elements were deleted
   */
  record StoredRow(
      MovedRow cells, @Nullable MovedCell marker, long deletedMicros, long[] clearedMicros)
      implements StoredItem {
    @Override
    public RowAddress address() {
      return cells.address();
    }

    /** Returns the row as a query would show it, or null if there is none. */
    @Nullable MovedRow live(long nowSeconds) {
      boolean exists = marker != null && marker.expirySeconds() > nowSeconds;
      List<List<MovedCell>> columns = new ArrayList<>();
      for (List<MovedCell> column : cells.columns()) {
        columns.add(column.stream().filter(cell -> cell.expirySeconds() > nowSeconds).toList());
        exists |= !columns.getLast().isEmpty();
      }
      return exists ? new MovedRow(address(), columns) : null;
    }
  }

  /**
   * @param address that of the static row
   */
  record PartitionDeletion(RowAddress address, long micros) implements StoredItem {}

  /**
   * A range tombstone. Its bounds are in clustering order.
   *
   * @param address that of the static row
   */
  record RangeDeletion(RowAddress address, Bound start, Bound end, long micros)
      implements StoredItem {}

  /**
   * @param prefix the values of the first clustering columns
   * @param isInclusive whether the rows with this prefix are in the range
   */
  record Bound(List<byte @Nullable []> prefix, boolean isInclusive) {
    static final Bound OPEN = new Bound(List.of(), true);
  }
}

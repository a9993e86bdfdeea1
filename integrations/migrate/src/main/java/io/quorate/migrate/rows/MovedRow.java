package io.quorate.migrate.rows;

import java.util.List;

/**
 * A row as one cluster has it. The static columns of a partition are a row of their own.
 *
 * @param columns the cells of each of {@link TableLayout#cellColumns}, in their order
 */
public record MovedRow(RowAddress address, List<List<MovedCell>> columns) {
  /** The memory of a row or a cell beside its values, roughly. */
  private static final int OVERHEAD_BYTES = 16;

  /** Returns the size of the keys and values, roughly. */
  long sizeBytes() {
    long size = OVERHEAD_BYTES;
    for (byte[] key : address.values()) {
      size += key == null ? 0 : key.length;
    }
    for (List<MovedCell> cells : columns) {
      for (MovedCell cell : cells) {
        size += OVERHEAD_BYTES + cell.path().length + cell.value().length;
      }
    }
    return size;
  }
}

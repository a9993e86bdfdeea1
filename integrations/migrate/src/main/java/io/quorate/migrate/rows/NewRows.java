package io.quorate.migrate.rows;

import java.util.ArrayList;
import java.util.List;

/**
 * Neighbouring rows that the target lacks, and that are written in one batch. Neighbours in token
 * order mostly have the same replicas. Used by one thread at a time.
 */
final class NewRows {
  /** Cassandra and Quorate warn about more partitions, and about 5 KiB in several partitions. */
  private static final int MAX_PARTITIONS = 10;

  private static final int MAX_BYTES_OF_SEVERAL_PARTITIONS = 3 << 10;
  private static final int MAX_BYTES = 64 << 10;
  private static final int MAX_ROWS = 100;

  /** The objects of a row and of its statements, roughly. */
  private static final int ROW_MEMORY_BYTES = 1 << 10;

  private final List<RowDifference> rows = new ArrayList<>();
  private int partitions;
  private long bytes;

  /** Adds a row, unless the batch would become too large. */
  boolean add(RowDifference row, long rowBytes) {
    boolean continues = !rows.isEmpty() && row.address().isInPartitionOf(rows.getLast().address());
    int withRow = continues ? partitions : partitions + 1;
    long maxBytes = withRow == 1 ? MAX_BYTES : MAX_BYTES_OF_SEVERAL_PARTITIONS;
    if (rows.size() == MAX_ROWS || withRow > MAX_PARTITIONS || bytes + rowBytes > maxBytes) {
      return false;
    }
    rows.add(row);
    partitions = withRow;
    bytes += rowBytes;
    return true;
  }

  List<RowDifference> rows() {
    return rows;
  }

  long firstTokenOr(long ifEmpty) {
    return rows.isEmpty() ? ifEmpty : rows.getFirst().address().token();
  }

  long memoryBytes() {
    return bytes + (long) rows.size() * ROW_MEMORY_BYTES;
  }
}

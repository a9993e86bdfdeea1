package io.quorate.cql.read;

import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.environment.Answer;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowParts;
import io.quorate.sstable.row.RowReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Completes the partial rows of an answer that do not tell a SELECT enough. That is rare:
 *
 * <ul>
 *   <li>None of the returned cells is visible, so it is unknown whether the row exists.
 *   <li>A replica found the wanted cells too large. Most of them may be tombstones, or another
 *       replica may have deleted them. Or {@code CONTAINS} needs only one of them.
 * </ul>
 *
 * <p>Such a row is read again in parts, of which only the wanted live cells are kept. If these are
 * too large too, the row stays marked, and {@code RowSource} refuses it. Owned by its execution.
 */
final class LargeRows {
  private final SelectExecution execution;
  private final ExecutionContext context;
  private final TableMetadata table;
  private final SelectCursor cursor;
  private final List<PartitionRows> partitions;
  private final Consumer<List<PartitionRows>> then;
  private int current;

  /** The key of the last row of the current partition that was completed. */
  private byte[] lastRow = RowKeys.LOWEST;

  private LargeRows(
      SelectCursor cursor, List<PartitionRows> partitions, Consumer<List<PartitionRows>> then) {
    this.execution = cursor.execution;
    this.context = execution.context;
    this.table = execution.plan.table();
    this.cursor = cursor;
    this.partitions = new ArrayList<>(partitions);
    this.then = then;
  }

  /** Passes the completed partitions to {@code then}, or fails the execution. */
  static void complete(
      SelectCursor cursor, List<PartitionRows> partitions, Consumer<List<PartitionRows>> then) {
    try {
      new LargeRows(cursor, partitions, then).nextRow();
    } catch (RuntimeException e) {
      cursor.execution.failed(e);
    }
  }

  private void nextRow() {
    for (; current < partitions.size(); current++) {
      byte[] row = undecidedRow(partitions.get(current).fragment());
      if (row != null && isSerial()) {
        throw RowSource.undecided(table, partitions.get(current).key(), row);
      }
      if (row != null) {
        lastRow = row;
        new Row(row).read(RowKeys.LOWEST);
        return;
      }
      lastRow = RowKeys.LOWEST;
    }
    then.accept(partitions);
  }

  private byte @Nullable [] undecidedRow(byte[] fragment) {
    if (!FragmentReader.hasPartialRows(fragment)) {
      return null;
    }
    FragmentReader rows = new FragmentReader().reset(fragment);
    while (rows.next() != FragmentReader.Entry.END) {
      if (rows.knownBelow() != null
          && RowKeys.compare(lastRow, fragment, rows.keyOffset(), rows.keyLength()) < 0
          && (rows.isTooLarge() ? !isSerial() : !isVisible(rows.row(new RowReader())))) {
        return rows.rowKey();
      }
    }
    return null;
  }

  /** Parts are read at different times, so they would not give a linearizable answer. */
  private boolean isSerial() {
    return context.parameters().consistency().isSerial();
  }

  private boolean isVisible(RowReader row) {
    boolean isVisible = row.hasLiveness() && !row.livenessExpired(context.nowSeconds());
    while (!isVisible && row.nextCell()) {
      isVisible = row.isLiveCell(context.nowSeconds()) && !isDropped(row);
    }
    return isVisible;
  }

  private boolean isDropped(RowReader cell) {
    return cell.timestampMicros() <= table.hiddenUpToMicros(cell.columnId());
  }

  /** The read of one row in parts. */
  private final class Row implements Answer<ReadResult, RequestFailure> {
    private final PartitionRows partition = partitions.get(current);
    private final byte[] key;
    private final RowParts parts;
    private final CellSelection wanted = cursor.cells(false);

    /** The conditions of the filter for which a matching element is still searched. */
    private final List<Predicate<RowReader>> scans = cursor.filter.scans();

    private boolean exists;
    private boolean hasDroppedCell;

    Row(byte[] key) {
      this.key = key;
      this.parts = new RowParts(key);
    }

    void read(byte[] fromCell) {
      ReadLimits part = ReadLimits.part(key, fromCell, context.nowSeconds());
      execution.pause(
          parts.sizeBytes(),
          () ->
              context
                  .coordinator()
                  .read(
                      new PartitionRead(table, partition.token(), partition.key(), part),
                      execution.request(),
                      this));
    }

    @Override
    public void succeeded(ReadResult result) {
      try {
        byte[] next = parts.add(result.fragment(), context.nowSeconds(), this::keeps);
        if (next != null && exists) {
          next = (scans.isEmpty() ? wanted : cursor.cells).firstFrom(next);
        }
        boolean fits = parts.sizeBytes() <= context.coordinator().mostRowBytes();
        if (next != null && fits) {
          read(next);
          return;
        }
        byte[] fragment = parts.replaceIn(partition.fragment(), fits);
        partitions.set(current, new PartitionRows(partition.token(), partition.key(), fragment));
        nextRow();
      } catch (RuntimeException e) {
        execution.failed(e);
      }
    }

    /** Keeps the wanted cells, and one that shows why replicas count the row as live. */
    private boolean keeps(RowReader cell) {
      if (isDropped(cell)) {
        boolean isFirst = !hasDroppedCell;
        hasDroppedCell = true;
        return isFirst;
      }
      boolean isFirst = !exists;
      exists = true;
      return scans.removeIf(scan -> scan.test(cell)) || isFirst || wanted.wants(cell);
    }

    @Override
    public void failed(RequestFailure failure) {
      execution.failed(failure);
    }
  }
}

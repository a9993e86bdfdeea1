package io.quorate.cql.read;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.RowCompletion;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.environment.Callback;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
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
 * too large too, the row stays marked, and {@code RowSource} refuses it.
 *
 * <p>A write between two parts would show only in the later one. So the row is read until two
 * passes give the same cells. Owned by its execution.
 */
final class LargeRows {
  private static final int MAX_PASSES = 6;

  private final SelectExecution execution;
  private final ExecutionContext context;
  private final TableMetadata table;
  private final SelectCursor cursor;
  private final List<PartitionRows> partitions;
  private final Consumer<List<PartitionRows>> then;
  private int current;

  /** The key of the last row of the current partition that was completed. */
  private byte[] lastRow = RowKeys.LOWEST;

  /** The result of the last pass over the present row; null during the first one. */
  private byte @Nullable [] lastPass;

  private int passes;
  private int partsOfPass;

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
      byte[] fragment = partitions.get(current).fragment();
      byte[] row =
          RowCompletion.undecidedRow(table, fragment, lastRow, context.nowSeconds(), !isSerial());
      if (row != null && isSerial()) {
        throw RowSource.undecided(table);
      }
      if (row != null) {
        lastRow = row;
        lastPass = null;
        passes = 0;
        read(completion(row));
        return;
      }
      lastRow = RowKeys.LOWEST;
    }
    then.accept(partitions);
  }

  /** Parts are read at different times, so they would not give a linearizable answer. */
  private boolean isSerial() {
    return context.parameters().consistency().isSerial();
  }

  private RowCompletion completion(byte[] row) {
    passes++;
    partsOfPass = 0;
    return new RowCompletion(
            table,
            partitions.get(current),
            row,
            cursor.cells(false),
            context.nowSeconds(),
            context.coordinator().mostRowBytes())
        .searching(cursor.filter.scans(context.work()), cursor.cells);
  }

  private void read(RowCompletion row) {
    Callback<ReadResult, RequestFailure> answer =
        Callback.of(part -> add(row, part), execution::failed);
    execution.pauseOnShard(
        row.sizeBytes(),
        () -> context.coordinator().read(row.nextPart(), execution.request(), answer));
  }

  private void endPass(RowCompletion row) {
    PartitionRows result = row.result();
    if (partsOfPass == 1 || !row.isComplete() || Arrays.equals(result.fragment(), lastPass)) {
      partitions.set(current, result);
      nextRow();
    } else if (passes < MAX_PASSES) {
      lastPass = result.fragment();
      read(completion(lastRow));
    } else {
      execution.failed(
          RequestFailure.readTimeout(context.parameters().consistency(), 0, 1, true)
              .withMessage(
                  "A large row of %s has changed each time while it was read in parts. Try again, or select a slice of its collection"
                      .formatted(table)));
    }
  }

  private void add(RowCompletion row, ReadResult part) {
    try {
      row.add(part);
      partsOfPass++;
      if (row.isDone()) {
        endPass(row);
      } else {
        read(row);
      }
    } catch (RuntimeException e) {
      execution.failed(e);
    }
  }
}

package io.quorate.cql.read;

import io.quorate.cql.expression.Aggregate;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.Selection;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one page of a SELECT. They are encoded at once, or aggregated, or kept until they can
 * be sorted. Their size, and that of the other state of the execution, is reported to the memory
 * account of the connection. Owned by its execution.
 */
final class SelectedRows extends ResultRows {
  /** The smallest step in which the size of the rows is reported to the memory account. */
  private static final int ACCOUNT_STEP_BYTES = 64 << 10;

  /** The estimated size of a value in {@link #toSort} without its bytes. */
  private static final int VALUE_BYTES = 24;

  private static final int MOST_SORTED_ON_SHARD = 1_000;

  private final SelectPlan plan;
  private final ExecutionContext context;
  private final List<Aggregate.State> aggregates;

  /** True if the rows of several partitions are sorted together. */
  private final boolean isSorted;

  private final List<SortedRow> toSort;

  /** The memory beside the encoded rows and the aggregates, such as that of {@link #toSort}. */
  private long heldBytes;

  /** The largest size that the aggregates, or those of a group, have had. */
  private long aggregateBytes;

  /** The number of bytes that were reported to the memory account. */
  private long accountedBytes;

  private record SortedRow(byte[] rowKey, List<byte @Nullable []> values) {}

  SelectedRows(SelectPlan plan, ExecutionContext context, boolean isSorted) {
    plan.selection().checkInputs(context);
    this.plan = plan;
    this.context = context;
    this.isSorted = isSorted;
    this.toSort = isSorted ? new ArrayList<>() : List.of();
    this.aggregates = plan.aggregatesAll() ? plan.selection().beginAggregates() : List.of();
  }

  boolean isSorted() {
    return isSorted;
  }

  /** Returns whether sorting the rows would hold a shard. */
  boolean hasMuchToSort() {
    return toSort.size() > MOST_SORTED_ON_SHARD;
  }

  /** Returns whether each row that is added is a row of the page. */
  boolean areReturned() {
    return !isSorted
        && plan.nearest() == null
        && !plan.selection().isAggregate()
        && plan.grouping() == null;
  }

  /**
   * Adds a row, or the results of a group.
   *
   * @param sortKey the position of the row among its partition's rows; null if the rows are not
   *     sorted
   * @return true if the row is on the page now; false if it is aggregated, or kept to be sorted
   */
  boolean add(RowBuffer row, byte @Nullable [] sortKey) {
    Selection selection = plan.selection();
    if (plan.aggregatesAll()) {
      holdAggregates(Aggregate.add(aggregates, row));
      return false;
    }
    if (sortKey == null) {
      add(selection.columns(), row);
      return true;
    }
    List<byte @Nullable []> values = new ArrayList<>(selection.columns().size());
    for (ColumnValue column : selection.columns()) {
      byte[] value = column.bytes(row);
      values.add(value);
      hold(VALUE_BYTES + (value == null ? 0 : value.length));
    }
    hold(VALUE_BYTES + sortKey.length);
    toSort.add(new SortedRow(sortKey, values));
    return false;
  }

  /**
   * Counts memory that the execution holds.
   *
   * @param bytes negative if the memory is free again
   */
  void hold(long bytes) {
    heldBytes += bytes;
    account();
  }

  /** Like {@link #hold}, but returns false and counts nothing if there is not enough memory. */
  boolean tryToHold(long bytes) {
    heldBytes += bytes;
    if (takeMemory()) {
      return true;
    }
    heldBytes -= bytes;
    return false;
  }

  /** Counts the current size of the aggregates. */
  void holdAggregates(long bytes) {
    aggregateBytes = Math.max(aggregateBytes, bytes);
    account();
  }

  @Override
  protected void account() {
    if (!takeMemory()) {
      throw RequestException.noMemory(neededBytes(), context.memory());
    }
  }

  /** Returns the memory that the rows and the execution hold. */
  long neededBytes() {
    return sizeBytes() + heldBytes + aggregateBytes;
  }

  private boolean takeMemory() {
    long bytes = neededBytes() - accountedBytes;
    if (bytes < ACCOUNT_STEP_BYTES) {
      return true;
    }
    if (!context.memory().take(bytes)) {
      return false;
    }
    accountedBytes += bytes;
    return true;
  }

  /** Ends the accounting: the receiver of the result counts its size from now on. */
  void release() {
    if (accountedBytes > 0) {
      context.memory().change(-accountedBytes);
      accountedBytes = 0;
    }
  }

  /**
   * Returns the response to the client.
   *
   * @param knownMetadata the metadata id that the client knows, or null if it needs the metadata
   */
  Response.Rows response(@Nullable Md5 knownMetadata, byte @Nullable [] pagingState) {
    Selection selection = plan.selection();
    if (plan.aggregatesAll()) {
      add(selection.columns(), Aggregate.results(aggregates, context));
    }
    if (isSorted) {
      addSorted();
    }
    Md5 id = selection.metadata().id();
    // In version 4, a client cannot say which columns it knows, so the metadata is always sent. The
    // client could otherwise decode rows with outdated columns after a schema change.
    boolean skip = context.parameters().skipMetadata() && knownMetadata != null;
    boolean changed = skip && !id.equals(knownMetadata);
    return toResponse(selection.metadata(), !skip || changed, changed, pagingState);
  }

  private void addSorted() {
    Comparator<SortedRow> order = Comparator.comparing(SortedRow::rowKey, Arrays::compareUnsigned);
    toSort.sort(plan.reversed() ? order.reversed() : order);
    long limit = SelectPlan.limit(plan.limit(), context);
    toSort.stream().limit(limit).forEach(sorted -> add(sorted.values()));
  }

  /** Adds the rows that a replica has aggregated. */
  void merge(List<byte[]> states) {
    holdAggregates(Aggregate.merge(aggregates, states));
  }
}

package io.quorate.cql.read;

import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.where.Restrictions;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.TokenRange;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the partitions of a token range, in the order of the ring. */
final class RangeCursor extends SelectCursor implements Callback<RangeRows, RequestFailure> {
  /** The start of the next read; null at the end of the range. */
  private @Nullable RangePosition from;

  private final long lastToken;

  /** The work for the replicas; null if the rows are found through an index or a view. */
  private final byte @Nullable [] reduction;

  private final ReadAhead readAhead;

  /** True if the replicas apply the limit per partition to the current read. */
  private boolean isLimited;

  /** The limit of rows of the last read through an index. */
  private int indexedRows;

  /** The least limits of a read, and of each of its partitions. They grow with each short read. */
  private int leastRows = 1;

  private int leastInPartition = 1;

  /** The partition whose rows were added last. */
  private @Nullable PartitionRows previous;

  RangeCursor(SelectExecution execution, @Nullable PagingState last) {
    super(
        execution,
        ClusteringSlices.of(execution.plan.restrictions().clustering(), execution.context),
        last);
    this.lastToken = lastToken(plan.restrictions().upperToken(), context);
    this.from = start(plan.restrictions().lowerToken(), context, lastToken, last);
    this.reduction =
        searches.isEmpty() && !plan.table().isView() ? Reduction.encode(plan, filter) : null;
    this.readAhead = new ReadAhead(execution);
  }

  /** Returns the tokens that a statement selects; null if there are none. */
  static @Nullable TokenRange tokens(SelectPlan plan, ExecutionContext context) {
    long last = lastToken(plan.restrictions().upperToken(), context);
    RangePosition start = start(plan.restrictions().lowerToken(), context, last, null);
    return start == null ? null : new TokenRange(start.token(), last);
  }

  private static long lastToken(Restrictions.@Nullable TokenBound upper, ExecutionContext context) {
    if (upper == null) {
      return Long.MAX_VALUE;
    }
    long token = upper.token(context);
    // The smallest token is both the start and the end of the ring. As an upper bound it has no
    // effect.
    if (token == Long.MIN_VALUE) {
      return Long.MAX_VALUE;
    }
    return upper.inclusive() ? token : token - 1;
  }

  private static @Nullable RangePosition start(
      Restrictions.@Nullable TokenBound lower,
      ExecutionContext context,
      long lastToken,
      @Nullable PagingState last) {
    long first = lower == null ? Long.MIN_VALUE : lower.token(context);
    // A scan of the whole ring begins after the smallest token. It includes the key '' of a view,
    // which is the only key with that token.
    if (lower != null && !lower.inclusive() && first != Long.MIN_VALUE) {
      if (first == Long.MAX_VALUE) {
        return null;
      }
      first++;
    }
    if (first > lastToken) {
      return null;
    }
    if (last == null) {
      return RangePosition.startOf(first);
    }
    if (last.token() > lastToken) {
      throw PagingState.invalid();
    }
    byte[] rowKey = last.rowKey();
    return rowKey == null
        ? RangePosition.afterPartition(last.token(), last.key())
        : new RangePosition(last.token(), last.key(), rowKey);
  }

  @Override
  void read() {
    RangePosition start = from;
    if (selectsNothing() || start == null || budget.isSpent()) {
      finish();
      return;
    }
    boolean countsRows = !hasFilter() && (plan.grouping() == null || plan.distinct());
    isLimited = budget.perPartition() < Integer.MAX_VALUE && countsRows && !skipsHiddenRows;
    int inPartition =
        isLimited ? (int) Math.max(budget.perPartition(), leastInPartition) : Integer.MAX_VALUE;
    ReadLimits limits =
        new ReadLimits(slices, includeStatic, false, inPartition, context.nowSeconds(), cells);
    if (!searches.isEmpty()) {
      readIndexed(start, limits);
      return;
    }
    long wanted =
        everyRowCounts() && !skipsHiddenRows
            ? Math.clamp(budget.wanted(), leastRows, CHUNK_ROWS * 10)
            : CHUNK_ROWS;
    RangeRead read =
        new RangeRead(plan.table(), start, lastToken, limits, (int) wanted).reducedBy(reduction);
    if (everyRowCounts() || budget.perPartition() != SelectPlan.NO_LIMIT || plan.table().isView()) {
      context.coordinator().readRange(read, execution.request(), this);
    } else {
      readAhead.read(read, this);
    }
  }

  private void finish() {
    if (execution.mustLeaveShard()) {
      execution.pause(0, this::finish);
    } else {
      endGroup();
      execution.finish(null);
    }
  }

  /** Most candidates match, so the first read asks for just enough. Further reads ask for more. */
  private void readIndexed(RangePosition start, ReadLimits limits) {
    indexedRows = (int) Math.min(Math.max(budget.wanted(), 4L * indexedRows), CHUNK_ROWS);
    context
        .coordinator()
        .readIndexed(
            new RangeRead(plan.table(), start, lastToken, limits, indexedRows),
            searches,
            execution.request(),
            this);
  }

  @Override
  public void succeeded(RangeRows result) {
    try {
      result.summaries().forEach(this::addSummary);
    } catch (RuntimeException e) {
      execution.failed(e);
      return;
    }
    LargeRows.complete(
        this, result.partitions(), rows -> continueWith(result.withPartitions(rows), 0));
  }

  private void continueWith(RangeRows result, int firstPartition) {
    try {
      if (!add(result, firstPartition)) {
        return;
      }
    } catch (RuntimeException e) {
      execution.failed(e);
      return;
    }
    execution.advance();
  }

  /** Adds partitions to the page. Returns false if the page has ended, or pauses. */
  private boolean add(RangeRows result, int firstPartition) {
    if (execution.mustLeaveShard()) {
      execution.pause(result.sizeBytes(), () -> continueWith(result, firstPartition));
      return false;
    }
    skipsHiddenRows = false;
    List<PartitionRows> partitions = result.partitions();
    for (int i = firstPartition; i < partitions.size(); i++) {
      PartitionRows partition = partitions.get(i);
      if (!endGroupBefore(partition.key())) {
        return false;
      }
      previous = partition;
      byte[] reached = reached(result, i);
      if (!addPartition(
          partition.token(), partition.key(), partition.fragment(), reached, isLimited)) {
        int current = i;
        execution.pause(result.sizeBytes(), () -> continueWith(result, current));
        return false;
      }
      if (budget.isSpent()) {
        execution.finish(null);
        return false;
      }
      if (budget.isPageFull()) {
        boolean goesOn = stoppedInside || reached != null || skipsHiddenRows;
        boolean isInside = goesOn && !budget.isPartitionFull();
        endPage(partition.token(), partition.key(), isInside ? resumeAfter : null);
        return false;
      }
      if (skipsHiddenRows) {
        from = new RangePosition(partition.token(), partition.key(), source.lastRowKey());
        return true;
      }
    }
    from = result.next();
    leastRows = afterShortRead(leastRows);
    boolean isPartitionShort =
        from != null && from.isInsidePartition() && !budget.isPartitionFull();
    leastInPartition = isPartitionShort ? afterShortRead(leastInPartition) : 1;
    if (from != null && !endGroupBefore(from.key())) {
      return false;
    }
    if (from != null && endsAfterShortRead()) {
      boolean isPartitionDone = Arrays.equals(from.afterRow(), RowKeys.highest());
      endPage(from.token(), from.key(), isPartitionDone ? null : from.afterRow());
      return false;
    }
    return true;
  }

  /**
   * Ends the group of the previous partition. It is still open if a read was cut off within that
   * partition, and the next read returned no more of it. Returns false if the page has ended.
   */
  private boolean endGroupBefore(byte[] nextKey) {
    PartitionRows last = previous;
    if (!isInGroup() || last == null || Arrays.equals(last.key(), nextKey)) {
      return true;
    }
    endGroup();
    if (budget.isSpent()) {
      execution.finish(null);
    } else if (budget.isPageFull()) {
      endPage(last.token(), last.key(), null);
    }
    return budget.wanted() > 0;
  }

  /** Returns the row at which a partition was cut off; null if it was read to its end. */
  private static byte @Nullable [] reached(RangeRows result, int index) {
    List<PartitionRows> partitions = result.partitions();
    byte[] key = partitions.get(index).key();
    if (index + 1 < partitions.size()) {
      // The next fragment of the same partition follows.
      return Arrays.equals(partitions.get(index + 1).key(), key) ? RowKeys.LOWEST : null;
    }
    RangePosition next = result.next();
    return next != null && Arrays.equals(next.key(), key) && next.isInsidePartition()
        ? next.afterRow()
        : null;
  }
}

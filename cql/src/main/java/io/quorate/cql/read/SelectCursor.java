package io.quorate.cql.read;

import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.expression.SelectedCells;
import io.quorate.cql.expression.WantedCells;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.where.RowFilter;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.Slice;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The position of a SELECT. Reads partitions and adds their rows to the page. The subclasses decide
 * which partitions are read. Owned by its execution.
 */
abstract class SelectCursor {
  /** The number of rows to request when it is unknown how many of them the page will contain. */
  static final int CHUNK_ROWS = 1_000;

  /** The rows that Cassandra aggregates at once if the client names no page size. */
  private static final int AGGREGATED_PAGE_ROWS = 10_000;

  /** A larger partition may have heavy rows. Finding that out would cost a second read of it. */
  private static final int LARGE_PARTITION_BYTES = 64 << 10;

  /** A heavy row lets the page begin again. After so many rows, it might then time out. */
  private static final int MOST_REPEATED_ROWS = 100_000;

  final SelectExecution execution;
  final SelectPlan plan;
  final ExecutionContext context;
  final PageBudget budget;

  /** The part of each partition that is selected. */
  final List<Slice> slices;

  final boolean includeStatic;

  /** The cells that are read of large rows. */
  final CellSelection cells;

  final RowSource source;
  private final RowBuffer row;
  final RowFilter filter;
  private final SelectedRows rows;

  /** The searches in indexes that find the rows of the filter; empty if there are none. */
  final List<IndexCondition> searches;

  /** The time from which a page may end before it is full. Set when it is needed. */
  private @Nullable Long lateNanos;

  /** The current partition. Its rows may arrive in several fragments, and on several pages. */
  private byte @Nullable [] partitionKey;

  /** True if the current partition had a row. Otherwise its static row is a row of the result. */
  private boolean rowSeen;

  /** The last row of the current partition that was seen. The next read continues after it. */
  byte @Nullable [] resumeAfter;

  /** The group that may get more rows. It counts as a row of the page when it ends. */
  private @Nullable Group group;

  /** The position of the group's first row, if the groups are sorted. */
  private byte @Nullable [] groupSortKey;

  /** True while {@link #addPartition} has stopped because the time slice was over. */
  private boolean isPaused;

  /** The number of live rows that were read, and of those among them that the filter rejected. */
  long examinedRows;

  long filteredRows;

  /** Null until the read meets a deleted row. */
  @Nullable PageTombstones tombstones;

  /** The matching rows of an aggregation with which its present page of rows has begun. */
  private long rowsBeforePart;

  /** True if the last partition was left before its last row. */
  boolean stoppedInside;

  /**
   * True if the last read ended within a partition because some of its rows are hidden. The next
   * read then has no limit per partition.
   */
  boolean skipsHiddenRows;

  /**
   * @param last the end of the previous page; null for the first one
   */
  SelectCursor(SelectExecution execution, List<Slice> slices, @Nullable PagingState last) {
    ClusteringSlices.checkCount(slices.size());
    this.execution = execution;
    this.plan = execution.plan;
    this.context = execution.context;
    this.rows = execution.rows;
    this.slices = slices;
    this.includeStatic = plan.table().hasStatics();
    this.row = new RowBuffer(plan.columns().size(), context);
    this.source = new RowSource(plan.slots(), row);
    this.filter = RowFilter.of(plan.restrictions().filters(), plan.filterSlots(), context);
    this.searches = filter.isEmpty() ? List.of() : filter.searches();
    this.cells = cells(true);
    this.budget = new PageBudget(plan, context, last);
    if (last != null) {
      this.partitionKey = last.key();
      this.rowSeen = last.rowSeen();
    }
  }

  /**
   * Returns the cells that the statement needs.
   *
   * @param withScanned see {@link RowFilter#addCellsTo}
   */
  final CellSelection cells(boolean withScanned) {
    SelectedCells selected = plan.selection().cells();
    if (selected.elements().isEmpty() && filter.isEmpty() && plan.nearest() == null) {
      return selected.columns();
    }
    WantedCells cells = new WantedCells();
    selected.addTo(cells, context);
    filter.addCellsTo(cells, withScanned);
    if (plan.nearest() != null) {
      cells.addColumn(plan.nearest().column());
    }
    return cells.selection();
  }

  /**
   * Returns the least limit of rows for the read after a short one. A replica that has missed
   * deletions fills its answers with rows that do not count. With a fixed limit of 1, each of them
   * would take a round trip.
   */
  static int afterShortRead(int leastRows) {
    return Math.min(8 * leastRows, 4 * CHUNK_ROWS);
  }

  /** Reads the next rows, or ends the execution. */
  abstract void read();

  /** Returns whether no row can match, whatever the partitions have. */
  final boolean selectsNothing() {
    return slices.isEmpty() && !includeStatic;
  }

  final boolean hasFilter() {
    return !filter.isEmpty();
  }

  /** Returns whether every row that is read is a row of the page. */
  final boolean everyRowCounts() {
    return filter.isEmpty() && rows.areReturned();
  }

  /**
   * Adds the rows of a partition to the page.
   *
   * @param reached the row at which the read was cut off, so that more rows may follow; null if the
   *     partition was read to its end; empty if the next fragment was read already
   * @param isLimited whether the replicas applied the limit per partition
   * @return false if the time slice is over. After a pause, the caller repeats the call for the
   *     other rows
   */
  final boolean addPartition(
      long token, byte[] key, byte[] fragment, byte @Nullable [] reached, boolean isLimited) {
    if ((fragment.length > LARGE_PARTITION_BYTES || examinedRows > MOST_REPEATED_ROWS)
        && computes()) {
      execution.becomeHeavy();
    }
    if (execution.mustLeaveShard()) {
      return false;
    }
    if (!isPaused) {
      stoppedInside = false;
      if (!Arrays.equals(key, partitionKey)) {
        beginPartition(key);
      }
      context.work().examined(fragment.length);
      context.work().beginRow();
      source.begin(token, key, fragment, plan.reversed());
    }
    if (pauses()) {
      return false;
    }
    if (plan.distinct()) {
      if (!rowSeen && (source.hasStatic() || source.next())) {
        rowSeen = true;
        addRow(null);
        endGroup();
      }
      endPartition(reached, isLimited);
    } else {
      // Large values are not copied into the rows, so they need no room there.
      boolean isLargeRow = source.rowCount() == 1 && fragment.length > RowBuffer.LARGE_VALUE_BYTES;
      if (everyRowCounts() && !isLargeRow) {
        rows.expect(fragment.length + key.length);
      }
      addRows(reached, isLimited);
    }
    countTombstones();
    return !isPaused;
  }

  private void countTombstones() {
    if (source.tombstones() > 0) {
      if (tombstones == null) {
        tombstones = new PageTombstones(plan, source, context);
      }
      tombstones.count(row.token, Objects.requireNonNull(partitionKey));
    }
  }

  /** Begins another part of the {@link PageTombstones} after each page of aggregated rows. */
  private void endAggregatedPage() {
    int pageSize = context.parameters().pageSize();
    long matching = examinedRows - filteredRows;
    if (matching - rowsBeforePart >= (pageSize > 0 ? pageSize : AGGREGATED_PAGE_ROWS)) {
      rowsBeforePart = matching;
      countTombstones();
      if (tombstones != null) {
        tombstones.beginPart();
      }
    }
  }

  /** Adds the {@link Reduction.Summary} of the rows that a replica has left out. */
  final void addSummary(byte[] encoded) {
    try {
      Reduction.Summary summary = Reduction.Summary.decode(encoded);
      examinedRows += (long) summary.rejectedRows() + summary.aggregatedRows();
      filteredRows += summary.rejectedRows();
      if (!summary.states().isEmpty()) {
        rows.merge(summary.states());
      }
    } catch (MalformedException | InvalidValueException e) {
      throw new RequestException(
          ErrorCode.SERVER_ERROR,
          "The answer of a replica is damaged: " + e.getMessage() + ". Try again");
    }
  }

  /** Returns whether the values of a row are more than copied into the page. */
  private boolean computes() {
    return !everyRowCounts()
        || plan.columns().stream().anyMatch(ColumnMetadata::isMultiCell)
        || !plan.selection().columns().stream().allMatch(ColumnValue.Plain.class::isInstance);
  }

  private boolean pauses() {
    isPaused = context.work().pauses();
    return isPaused;
  }

  private void beginPartition(byte[] key) {
    partitionKey = key;
    rowSeen = false;
    resumeAfter = null;
    budget.beginPartition();
    if (tombstones != null && plan.isByKey()) {
      tombstones.beginPart();
    }
  }

  private void addRows(byte @Nullable [] reached, boolean isLimited) {
    boolean aggregates = plan.grouping() != null || plan.selection().isAggregate();
    while (source.next()) {
      rowSeen = true;
      if (group != null && !group.includes(row)) {
        endGroup();
      }
      if (!budget.allowsRow()) {
        stoppedInside = !budget.isPartitionFull();
        return;
      }
      addRow(rows.isSorted() ? source.rowKeyPrefix(plan.orderedColumns()) : null);
      if (aggregates) {
        endAggregatedPage();
      }
      if (budget.isPageFull() || group != null) {
        resumeAfter = source.rowKey();
      }
      context.work().examined(0);
      context.work().beginRow();
      if (pauses()) {
        return;
      }
    }
    endPartition(reached, isLimited);
    boolean onlyStaticRow =
        !rowSeen
            && reached == null
            && !skipsHiddenRows
            && source.hasStatic()
            && !plan.restrictsRows();
    if (onlyStaticRow) {
      addRow(rows.isSorted() ? new byte[0] : null);
    }
    if (reached == null) {
      endGroup();
    }
  }

  private void addRow(byte @Nullable [] sortKey) {
    examinedRows++;
    if (!filter.accepts(row)) {
      filteredRows++;
      return;
    }
    if (execution.nearest != null) {
      if (rowSeen) { // as in Cassandra, a static row alone is not found
        byte[] key = Objects.requireNonNull(partitionKey);
        execution.nearest.add(new RangePosition(row.token, key, source.rowKey()), row);
      }
      return;
    }
    Grouping grouping = plan.grouping();
    if (grouping == null) {
      addToPage(row, sortKey);
      return;
    }
    if (group == null) {
      group = new Group(grouping, plan.selection(), row);
      groupSortKey = sortKey;
    }
    rows.holdAggregates(group.add(row));
  }

  final boolean isInGroup() {
    return group != null;
  }

  /** Adds the current group to the page, if there is one. */
  final void endGroup() {
    Group ended = group;
    if (ended != null) {
      group = null;
      addToPage(ended.results(context), groupSortKey);
    }
  }

  /**
   * Returns whether the page ends after a read that has not filled it, because of a filter or of
   * tombstones. Many programs read only one page, so it ends early only to avoid a timeout. A page
   * never ends within a group.
   */
  final boolean endsAfterShortRead() {
    return group == null && budget.mayEndEarly() && isLate();
  }

  /** Returns whether half of the time has passed that was left after the first short read. */
  private boolean isLate() {
    long nowNanos = context.clock().nanos();
    if (lateNanos == null) {
      lateNanos = nowNanos + (execution.deadlineNanos - nowNanos) / 2;
    }
    return nowNanos - lateNanos >= 0;
  }

  private void addToPage(RowBuffer result, byte @Nullable [] sortKey) {
    if (rows.add(result, sortKey)) {
      budget.countReturned(rows.sizeBytes());
    } else {
      budget.countUsed();
    }
  }

  /** Records the position for the next read if the partition may have more rows. */
  private void endPartition(byte @Nullable [] reached, boolean isLimited) {
    if (reached != null && reached.length > 0 && !budget.isPageFull()) {
      resumeAfter = reached;
    }
    // Hidden rows were counted towards the limit, so visible rows may be missing.
    skipsHiddenRows = isLimited && !budget.isPartitionFull() && source.hasHiddenRows();
  }

  /**
   * Ends the page.
   *
   * @param rowKey the last row that was read; null if its partition is complete
   */
  final void endPage(long token, byte[] key, byte @Nullable [] rowKey) {
    if (!Arrays.equals(key, partitionKey)) {
      beginPartition(key);
    }
    execution.finish(budget.endOfPage(token, key, rowKey, rowSeen));
  }

  /** Ends the statement after a failed read. */
  public final void failed(RequestFailure failure) {
    execution.failed(failure);
  }
}

package io.quorate.cql.read;

import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.expression.WantedCells;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.where.RowFilter;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A SELECT of a transaction, with its values. It names its rows, and later selects from the rows
 * that the transaction has locked and read. It has no pages and no aggregates. Immutable.
 */
public final class LockedSelect {
  private final SelectPlan plan;
  private final List<byte[]> keys;
  private final List<Slice> slices;
  private final boolean readsStatic;
  private final RowFilter filter;
  private final long limit;
  private final long perPartitionLimit;

  /** True if the static row is selected without looking for other rows. */
  private final boolean isOfStaticRow;

  /**
   * Evaluates the keys and the limits.
   *
   * @param isLet whether the statement may select only one row
   * @param knownKey replaces the partition key; null to evaluate it
   */
  public LockedSelect(
      SelectPlan plan, boolean isLet, byte @Nullable [] knownKey, ExecutionContext context) {
    this.plan = plan;
    this.limit = SelectPlan.limit(plan.limit(), context);
    this.perPartitionLimit = SelectPlan.limit(plan.perPartitionLimit(), context);
    this.keys =
        PartitionKey.all(plan, context).stream()
            .map(each -> knownKey != null ? knownKey : each.key())
            .toList();
    this.isOfStaticRow = isLet && plan.limit() == null && selectsStaticRow(plan);
    this.slices = isOfStaticRow ? List.of() : KeyCursor.slices(plan, context);
    this.readsStatic =
        plan.table().hasStatics()
            && (!plan.restrictsRows()
                || plan.columns().stream().anyMatch(ColumnMetadata::isStatic));
    this.filter = RowFilter.of(plan.restrictions().filters(), plan.filterSlots(), context);
    plan.selection().checkInputs(context);
    if (isLet && limit != 1 && !namesOneRow(plan) && !isOfStaticRow) {
      throw notOneRow(plan);
    }
  }

  /** Refuses a statement that a transaction cannot have, whatever its values are. */
  public static void check(SelectPlan plan, boolean isLet) {
    if (!plan.isByKey()) {
      throw RequestException.invalid(
          "A SELECT in a transaction must restrict the whole partition key of "
              + plan.table()
              + " with = or IN");
    }
    if (plan.selection().isAggregate() || plan.grouping() != null) {
      throw RequestException.invalid("A transaction cannot have aggregates or GROUP BY");
    }
    if (plan.distinct() || plan.nearest() != null) {
      throw RequestException.invalid("A transaction cannot have DISTINCT or a vector search");
    }
    boolean hasSeveralKeys = plan.restrictions().hasPartitionKeyIn();
    if (hasSeveralKeys && plan.orderedColumns() > 0) {
      throw RequestException.invalid(
          "A SELECT in a transaction cannot have both ORDER BY and IN on the partition key");
    }
    if (isLet
        && (hasSeveralKeys
            || (plan.limit() == null && !namesOneRow(plan) && !selectsStaticRow(plan)))) {
      throw notOneRow(plan);
    }
  }

  private static RequestException notOneRow(SelectPlan plan) {
    return RequestException.invalid(
        "A LET selects one row: it needs the whole primary key of "
            + plan.table()
            + ", or one partition key and LIMIT 1");
  }

  private static boolean namesOneRow(SelectPlan plan) {
    return plan.restrictions().namesRows(plan.table())
        && plan.table().clustering().stream().allMatch(plan.restrictions()::fixes);
  }

  private static boolean selectsStaticRow(SelectPlan plan) {
    return !plan.restrictsRows()
        && plan.columns().stream().anyMatch(ColumnMetadata::isStatic)
        && plan.columns().stream()
            .allMatch(each -> each.isStatic() || each.kind() == ColumnMetadata.Kind.PARTITION_KEY);
  }

  public SelectPlan plan() {
    return plan;
  }

  public List<byte[]> keys() {
    return keys;
  }

  /** Returns the rows that are read of each partition. */
  public List<Slice> slices() {
    return slices;
  }

  /** Returns the read that finds all rows of a LIMIT; null if any of the slices may be needed. */
  public @Nullable ReadLimits scan(long nowSeconds) {
    long most = Math.min(limit, perPartitionLimit);
    boolean isScan =
        most < Integer.MAX_VALUE
            && !slices.isEmpty()
            && !plan.restrictions().namesRows(plan.table())
            && plan.restrictions().filters().isEmpty();
    return isScan ? new ReadLimits(slices, false, plan.reversed(), (int) most, nowSeconds) : null;
  }

  public boolean readsStatic() {
    return readsStatic;
  }

  /** Adds the cells that are read of large rows. */
  public void addCellsTo(WantedCells cells, ExecutionContext context) {
    plan.selection().cells().addTo(cells, context);
    filter.addCellsTo(cells, true);
  }

  /**
   * Passes the columns of each selected row to {@code out}.
   *
   * @param fragments returns the rows of a partition key, which may include other rows
   */
  public void select(
      UnaryOperator<byte[]> fragments,
      ExecutionContext context,
      Consumer<List<byte @Nullable []>> out) {
    RowBuffer row = new RowBuffer(plan.columns().size(), context);
    RowSource source = new RowSource(plan.slots(), row);
    ReadLimits rows =
        new ReadLimits(slices, readsStatic, false, Integer.MAX_VALUE, context.nowSeconds());
    PageTombstones tombstones = new PageTombstones(plan, source, context);
    long left = limit;
    for (int i = 0; i < keys.size() && left > 0; i++) {
      byte[] key = keys.get(i);
      byte[] all = fragments.apply(key);
      context.work().examined(all.length);
      byte[] own = new FragmentMerger().begin().add(all).merge(rows).fragment();
      source.begin(context.coordinator().token(key), key, own, plan.reversed());
      left -= select(source, row, Math.min(left, perPartitionLimit), out);
      source.requireDecided();
      tombstones.count(row.token, key);
      tombstones.beginPart();
    }
  }

  /** Selects from one partition, and returns the number of selected rows. */
  private long select(
      RowSource source, RowBuffer row, long most, Consumer<List<byte @Nullable []>> out) {
    long count = 0;
    boolean hasRows = false;
    while (count < most && source.next()) {
      hasRows = true;
      count += offer(row, out);
    }
    return !hasRows && source.hasStatic() && !plan.restrictsRows() ? offer(row, out) : count;
  }

  private int offer(RowBuffer row, Consumer<List<byte @Nullable []>> out) {
    if (!filter.accepts(row)) {
      return 0;
    }
    List<byte @Nullable []> values = new ArrayList<>();
    plan.selection().columns().forEach(column -> values.add(column.bytes(row)));
    out.accept(values);
    return 1;
  }
}

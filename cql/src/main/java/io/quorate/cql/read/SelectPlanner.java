package io.quorate.cql.read;

import io.quorate.cql.expression.ColumnSlots;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.Selection;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.where.IndexChoice;
import io.quorate.cql.where.RestrictionAnalyzer;
import io.quorate.cql.where.Restrictions;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates {@link SelectPlan}s. Stateless. */
public final class SelectPlanner {
  private SelectPlanner() {}

  public static SelectPlan plan(
      TableMetadata table,
      ParsedStatement.Select select,
      ExpressionBuilder expressions,
      boolean isVirtual) {
    ParsedStatement.Changes changes = select.changes();
    if (changes != null) {
      FeedQuery.check(table, select, isVirtual);
    }
    // The order of the checks decides which of two faults is named. It is that of Cassandra.
    select.orderBy().forEach(ordering -> Schema.column(table, ordering.column()));
    RowBuffer.Layout layout = new RowBuffer.Layout();
    VectorOrder nearest = VectorOrder.of(table, select, layout, expressions);
    VectorOrder.refuseComparisons(table, select, nearest);
    // All rows of a virtual table are computed anyway, so a filter costs nothing more.
    RestrictionAnalyzer.Purpose purpose =
        select.allowFiltering() || isVirtual || nearest != null
            ? RestrictionAnalyzer.Purpose.SELECT_FILTERING
            : RestrictionAnalyzer.Purpose.SELECT;
    Selection selection;
    try {
      selection = Selection.of(table, select, layout, expressions);
    } catch (RequestException inSelection) {
      RestrictionAnalyzer.analyze(table, select.where(), expressions, purpose, false);
      throw inSelection;
    }
    Restrictions restrictions =
        RestrictionAnalyzer.analyze(
            table, select.where(), expressions, purpose, selectsOnlyStatic(selection));
    if (nearest != null) {
      nearest.check(table, restrictions, select.allowFiltering());
    }
    if ((restrictions.usesIndex() || nearest != null) && restrictions.hasPartitionKeyIn()) {
      throw RequestException.invalid(
          "Select on indexed columns and with IN clause for the PRIMARY KEY are not supported");
    }
    List<Integer> filterSlots =
        restrictions.filters().stream().map(filter -> layout.slot(filter.column())).toList();
    if (select.distinct()) {
      checkDistinct(table, select, selection, restrictions);
    }
    Grouping grouping =
        select.groupBy().isEmpty()
            ? null
            : Grouping.of(table, select, restrictions, layout, expressions);
    if (select.perPartitionLimit() != null && selection.isAggregate() && grouping == null) {
      throw RequestException.invalid("PER PARTITION LIMIT is not allowed with aggregate queries.");
    }
    Boolean reversed = nearest != null ? null : order(table, select, restrictions);
    if (!purpose.allowsFiltering()
        && IndexChoice.needsFiltering(restrictions, isByKey(table, restrictions))) {
      throw RequestException.invalid(RestrictionAnalyzer.NEEDS_FILTERING);
    }
    ColumnSlots slots = ColumnSlots.of(table, layout.columns(), layout.keepsCellTimes());
    return new SelectPlan(
        table,
        restrictions,
        changes == null ? selection : FeedQuery.extended(selection, slots),
        grouping,
        slots,
        filterSlots,
        select.distinct(),
        reversed == null
            ? 0
            : 1 + Schema.column(table, select.orderBy().getLast().column()).position(),
        reversed != null && reversed,
        select.limit() == null
            ? null
            : expressions.build(select.limit(), Schema.spec(table, "[limit]", Scalar.INT)),
        select.perPartitionLimit() == null
            ? null
            : expressions.build(
                select.perPartitionLimit(),
                Schema.spec(table, "[per_partition_limit]", Scalar.INT)),
        nearest,
        select.pagesCells(),
        changes == null ? null : FeedQuery.of(table, changes, expressions));
  }

  static boolean selectsOnlyStatic(Selection selection) {
    List<ColumnMetadata> columns = selection.selected();
    return columns.stream().anyMatch(ColumnMetadata::isStatic)
        && columns.stream().noneMatch(SelectPlanner::belongsToRows);
  }

  private static void checkDistinct(
      TableMetadata table,
      ParsedStatement.Select select,
      Selection selection,
      Restrictions restrictions) {
    if (select.perPartitionLimit() != null) {
      throw RequestException.invalid(
          "PER PARTITION LIMIT is not allowed with SELECT DISTINCT queries");
    }
    boolean isSearch = select.orderBy().stream().anyMatch(ordering -> ordering.near() != null);
    boolean filtersRows =
        restrictions.filters().stream().anyMatch(filter -> belongsToRows(filter.column()));
    if (!restrictions.clustering().isEmpty() || filtersRows || isSearch) {
      throw RequestException.invalid(
          "SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or"
              + " static columns.");
    }
    List<ColumnMetadata> selected =
        new ArrayList<>(select.selectors().isEmpty() ? table.columns() : selection.selected());
    if (restrictions.hasPartitionKeyIn()) {
      // The rows of several partitions would be sorted by these columns.
      select.orderBy().forEach(each -> selected.add(Schema.column(table, each.column())));
    }
    for (ColumnMetadata column : selected) {
      if (belongsToRows(column)) {
        throw RequestException.invalid(
            "SELECT DISTINCT queries must only request partition key columns and/or static columns"
                + " (not "
                + column.name()
                + ")");
      }
    }
    if (isByKey(table, restrictions)) {
      return;
    }
    for (ColumnMetadata key : table.partitionKey()) {
      if (!selected.contains(key)) {
        throw RequestException.invalid(
            "SELECT DISTINCT queries must request all the partition key columns (missing "
                + key.name()
                + ")");
      }
    }
  }

  /** Returns whether every column of the partition key is restricted by = or IN. */
  private static boolean isByKey(TableMetadata table, Restrictions restrictions) {
    return restrictions.partitionKey().size() == table.partitionKey().size();
  }

  /** Returns whether the rows of a partition can have different values of the column. */
  private static boolean belongsToRows(ColumnMetadata column) {
    return column.kind() == Kind.CLUSTERING || column.kind() == Kind.REGULAR;
  }

  /** Returns whether ORDER BY reverses the stored order; null if there is no ORDER BY. */
  private static @Nullable Boolean order(
      TableMetadata table, ParsedStatement.Select select, Restrictions restrictions) {
    if (select.orderBy().isEmpty()) {
      return null;
    }
    if (restrictions.usesIndex()) {
      throw RequestException.invalid(
          "ORDER BY with 2ndary indexes is not supported, except for ANN queries.");
    }
    if (!isByKey(table, restrictions)) {
      throw RequestException.invalid(
          "ORDER BY is only supported when the partition key is restricted by an EQ or an IN.");
    }
    Boolean reversed = null;
    int expected = 0;
    for (ParsedStatement.Ordering ordering : select.orderBy()) {
      ColumnMetadata column = Schema.column(table, ordering.column());
      if (column.kind() != Kind.CLUSTERING) {
        throw RequestException.invalid(
            "Order by is currently only supported on the clustered columns of the PRIMARY KEY, got "
                + column.name());
      }
      while (expected < column.position() && restrictions.fixes(table.clustering().get(expected))) {
        expected++;
      }
      if (column.position() != expected) {
        throw RequestException.invalid(
            "Order by currently only supports the ordering of columns following their declared"
                + " order in the PRIMARY KEY");
      }
      expected++;
      boolean against = ordering.descending() != column.descending();
      if (reversed != null && reversed != against) {
        throw RequestException.invalid("Unsupported order by relation");
      }
      reversed = against;
    }
    return reversed;
  }
}

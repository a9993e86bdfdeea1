package io.quorate.cql;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.roles.Access;
import io.quorate.coordinator.roles.Permission;
import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.system.VirtualTable;
import io.quorate.environment.Answer;
import io.quorate.protocol.Response;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Executes a SELECT on a virtual table. The few rows are always returned on one page. */
final class VirtualExecution {
  private VirtualExecution() {}

  /**
   * Answers once, on this shard. If another node may have the partition that the statement names,
   * that node is asked.
   */
  static void start(
      SelectPlan plan,
      VirtualTable table,
      ExecutionContext context,
      long deadlineNanos,
      Consumer<Response> answer) {
    byte[] key = table.isSpread() ? key(plan, context) : null;
    if (key == null) {
      answer.accept(run(plan, table, table.rows(), context));
      return;
    }
    table.find(
        key,
        deadlineNanos,
        Answer.of(
            rows ->
                QueryProcessor.guarded(
                    answer, () -> answer.accept(run(plan, table, rows, context))),
            failure -> answer.accept(failure.response())));
  }

  /** Returns the value that the partition key must have; null if the statement names none. */
  private static byte @Nullable [] key(SelectPlan plan, ExecutionContext context) {
    for (Restrictions.Filter filter : plan.restrictions().filters()) {
      if (filter.column().kind() == ColumnMetadata.Kind.PARTITION_KEY
          && filter.operator() == Operator.EQUAL) {
        return filter.values().evaluate(context).getFirst();
      }
    }
    return null;
  }

  private static Response.Rows run(
      SelectPlan plan,
      VirtualTable table,
      List<VirtualTable.Row> virtualRows,
      ExecutionContext context) {
    RowBuffer row = new RowBuffer(plan.columns().size(), context);
    RowFilter filter = RowFilter.of(plan.restrictions().filters(), plan.filterSlots(), context);
    int[] positions = new int[plan.columns().size()];
    for (int slot = 0; slot < positions.length; slot++) {
      ColumnMetadata column = plan.columns().get(slot);
      positions[slot] = table.metadata().columns().indexOf(column);
    }
    Selection selection = plan.selection();
    List<Aggregate.State> aggregates = selection.beginAggregates();
    long limit = SelectPlan.limit(plan.limit(), "LIMIT", context);
    ResultRows rows = new ResultRows();
    Access access = context.access();
    boolean seesAll = Authorization.has(access, Permission.SELECT, table.metadata());
    for (VirtualTable.Row virtual : virtualRows) {
      if (!seesAll && !virtual.isOpenTo(access.name())) {
        continue;
      }
      for (int slot = 0; slot < positions.length; slot++) {
        row.set(slot, virtual.value(positions[slot]));
      }
      if (!filter.accepts(row)) {
        continue;
      }
      if (selection.isAggregate()) {
        aggregates.forEach(state -> state.add(row));
      } else if (rows.count() < limit) {
        rows.add(selection.columns(), row);
      }
    }
    if (selection.isAggregate()) {
      rows.add(selection.columns(), Aggregate.results(aggregates, context));
    }
    return rows.toResponse(selection.metadata(), true, false, null);
  }
}

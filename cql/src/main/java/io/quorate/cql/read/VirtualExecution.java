package io.quorate.cql.read;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.roles.Access;
import io.quorate.coordinator.roles.Permission;
import io.quorate.cql.expression.Aggregate;
import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.Selection;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.PartitionKeyFormat;
import io.quorate.cql.request.Permissions;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.system.VirtualTable;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.where.RowFilter;
import io.quorate.environment.Answer;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Executes a SELECT on a virtual table. The few rows are always returned on one page. */
final class VirtualExecution {
  private final SelectPlan plan;
  private final ExecutionContext context;
  private final RowFilter filter;
  private final long perPartition;

  /** The position in the table of the column of each slot. */
  private final int[] positions;

  /** The matching rows, or the results of their groups. */
  private final List<RowBuffer> selected = new ArrayList<>();

  /** A row with the keys that it would have in a stored table. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Keyed(long token, byte[] key, byte[] rowKey, VirtualTable.Row row) {}

  private VirtualExecution(SelectPlan plan, ExecutionContext context) {
    this.plan = plan;
    this.context = context;
    this.filter = RowFilter.of(plan.restrictions().filters(), plan.filterSlots(), context);
    this.perPartition = plan.distinct() ? 1 : SelectPlan.limit(plan.perPartitionLimit(), context);
    this.positions = plan.columns().stream().mapToInt(plan.table().columns()::indexOf).toArray();
  }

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
    if (plan.orderedColumns() > 0 && plan.restrictions().hasPartitionKeyIn()) {
      throw RequestException.notYet("ORDER BY over several partitions of a system table");
    }
    byte[] key = table.isSpread() ? key(plan, context) : null;
    if (key == null) {
      answer.accept(run(plan, table.rows(), context));
      return;
    }
    table.find(
        key,
        deadlineNanos,
        Answer.of(
            rows -> Errors.answering(answer, () -> answer.accept(run(plan, rows, context))),
            failure -> answer.accept(failure.response())));
  }

  /** Returns the only partition key of the statement; null if it has none, or several. */
  private static byte @Nullable [] key(SelectPlan plan, ExecutionContext context) {
    List<PartitionKey> keys = plan.isByKey() ? PartitionKey.all(plan, context) : List.of();
    return keys.size() == 1 ? keys.getFirst().key() : null;
  }

  private static Response.Rows run(
      SelectPlan plan, List<VirtualTable.Row> virtualRows, ExecutionContext context) {
    plan.selection().checkInputs(context);
    VirtualExecution execution = new VirtualExecution(plan, context);
    execution.partitions(virtualRows).forEach(execution::addPartition);
    return execution.response();
  }

  /** Returns the rows that the role may see and that the keys select, in the order of a table. */
  private List<List<Keyed>> partitions(List<VirtualTable.Row> virtualRows) {
    Access access = context.access();
    boolean seesAll = Permissions.has(access, Permission.SELECT, plan.table());
    List<Slice> slices = ClusteringSlices.of(plan.restrictions().clustering(), context);
    Map<ByteBuffer, List<Keyed>> byKey = new LinkedHashMap<>();
    for (VirtualTable.Row virtual : virtualRows) {
      Keyed keyed = keyed(virtual);
      if ((seesAll || virtual.isOpenTo(access.name()))
          && slices.stream()
              .anyMatch(slice -> slice.contains(keyed.rowKey, 0, keyed.rowKey.length))) {
        byKey.computeIfAbsent(ByteBuffer.wrap(keyed.key), key -> new ArrayList<>()).add(keyed);
      }
    }
    if (plan.isByKey()) {
      return PartitionKey.all(plan, context).stream()
          .map(key -> byKey.getOrDefault(ByteBuffer.wrap(key.key()), List.of()))
          .toList();
    }
    LongPredicate isInRange = plan.restrictions().tokenTest(context);
    return byKey.values().stream()
        .filter(partition -> isInRange.test(partition.getFirst().token))
        .sorted(Comparator.comparingLong(partition -> partition.getFirst().token))
        .toList();
  }

  private Keyed keyed(VirtualTable.Row virtual) {
    List<byte[]> key = new ArrayList<>();
    for (int i = 0; i < plan.table().partitionKey().size(); i++) {
      key.add(Objects.requireNonNull(virtual.value(i)));
    }
    ByteSink rowKey = new ByteSink();
    for (ColumnMetadata column : plan.table().clustering()) {
      byte[] value = Objects.requireNonNull(virtual.value(key.size() + column.position()));
      RowKey.append(new RowKey.Column(column.type(), false), value, 0, value.length, rowKey);
    }
    byte[] encoded = PartitionKeyFormat.encode(key);
    return new Keyed(context.coordinator().token(encoded), encoded, rowKey.toByteArray(), virtual);
  }

  private void addPartition(List<Keyed> partition) {
    Comparator<Keyed> order = Comparator.comparing(Keyed::rowKey, Arrays::compareUnsigned);
    Grouping grouping = plan.grouping();
    List<RowBuffer> added = new ArrayList<>();
    Group group = null;
    for (Keyed keyed :
        partition.stream().sorted(plan.reversed() ? order.reversed() : order).toList()) {
      RowBuffer row = buffer(keyed);
      if (!filter.accepts(row)) {
        continue;
      }
      if (grouping == null) {
        added.add(row);
        continue;
      }
      if (group != null && !group.includes(row)) {
        added.add(group.results(context));
        group = null;
      }
      group = group == null ? new Group(grouping, plan.selection(), row) : group;
      group.add(row);
    }
    if (group != null) {
      added.add(group.results(context));
    }
    added.stream().limit(perPartition).forEach(selected::add);
  }

  private RowBuffer buffer(Keyed keyed) {
    RowBuffer row = new RowBuffer(positions.length, context);
    row.token = keyed.token;
    for (int slot = 0; slot < positions.length; slot++) {
      row.set(slot, keyed.row.value(positions[slot]));
    }
    return row;
  }

  private Response.Rows response() {
    Selection selection = plan.selection();
    long limit = SelectPlan.limit(plan.limit(), context);
    ResultRows rows = new ResultRows();
    if (plan.aggregatesAll()) {
      List<Aggregate.State> aggregates = selection.beginAggregates();
      selected.forEach(row -> aggregates.forEach(state -> state.add(row)));
      rows.add(selection.columns(), Aggregate.results(aggregates, context));
    } else {
      selected.stream().limit(limit).forEach(row -> rows.add(selection.columns(), row));
    }
    return rows.toResponse(selection.metadata(), true, false, null);
  }
}

package io.quorate.cql.read;

import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.PartitionKeyFormat;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.cql.system.VirtualTable;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.where.RowFilter;
import io.quorate.environment.Callback;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes a SELECT on a virtual table. All rows are computed again for each page. */
final class VirtualExecution {
  /** The steps of {@link Work} for computing a row, or for sorting it. */
  private static final int ROW_STEPS = 512;

  private final SelectPlan plan;
  private final ExecutionContext context;
  private final RowFilter filter;
  private final long limit;
  private final long perPartition;

  /** The position in the table of the column of each slot. */
  private final int[] positions;

  /** The end of the previous page; null for the first page. */
  private final @Nullable PagingState previous;

  private final SelectedRows rows;

  /** The number of rows or groups that the current partition has had so far. */
  private long inPartition;

  /** The end of this page so far. */
  private @Nullable PagingState end;

  /** True if the page is full, and the LIMIT allows further rows. */
  private boolean hasMore;

  /** A row with the keys that it would have in a stored table. */
  private record Keyed(long token, byte[] key, byte[] rowKey, VirtualTable.Row row) {}

  /** The rows that a statement names. */
  private record Named(byte @Nullable [] key, BiPredicate<String, String> wanted) {}

  private VirtualExecution(SelectPlan plan, ExecutionContext context) {
    this.plan = plan;
    this.context = context;
    this.rows = new SelectedRows(plan, context, false);
    this.filter = RowFilter.of(plan.restrictions().filters(), plan.filterSlots(), context);

    this.perPartition = plan.distinct() ? 1 : SelectPlan.limit(plan.perPartitionLimit(), context);
    this.positions = plan.columns().stream().mapToInt(plan.table().columns()::indexOf).toArray();
    byte[] state = SealedPositions.openPagingState(plan, List.of(), context);
    this.previous = state == null ? null : PagingState.decode(state);
    this.limit = previous == null ? SelectPlan.limit(plan.limit(), context) : previous.remaining();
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
      throw RequestException.notPlanned(
          "ORDER BY over several partitions of a system table", "Ask for one partition at a time");
    }
    context.compute(
        () -> {
          plan.checkLimits(context);
          byte[] key = key(plan, context);
          return new Named(key, wanted(key, plan, context));
        },
        named -> read(named, plan, table, context, deadlineNanos, answer),
        answer);
  }

  private static void read(
      Named named,
      SelectPlan plan,
      VirtualTable table,
      ExecutionContext context,
      long deadlineNanos,
      Consumer<Response> answer) {
    Consumer<Supplier<List<VirtualTable.Row>>> select =
        rows ->
            Errors.answering(
                answer,
                () ->
                    context.compute(() -> run(plan, rows.get(), context), answer::accept, answer));
    byte[] key = named.key();
    if (key != null && table.isSpread()) {
      table.find(
          key,
          deadlineNanos,
          Callback.of(
              rows -> select.accept(() -> rows), failure -> answer.accept(failure.response())));
    } else {
      table.rows(
          named.wanted(),
          context.client().addresses(),
          () -> context.work().expects(ROW_STEPS),
          select);
    }
  }

  /** Returns the only partition key of the statement; null if it has none, or several. */
  private static byte @Nullable [] key(SelectPlan plan, ExecutionContext context) {
    List<PartitionKey> keys = plan.isByKey() ? PartitionKey.all(plan, context) : List.of();
    return keys.size() == 1 ? keys.getFirst().key() : null;
  }

  /** Returns a test for the values of a row's partition key and first clustering column. */
  private static BiPredicate<String, String> wanted(
      byte @Nullable [] key, SelectPlan plan, ExecutionContext context) {
    if (key == null) {
      return (first, second) -> true;
    }
    String partition = new String(key, StandardCharsets.UTF_8);
    List<Slice> slices = ClusteringSlices.of(plan.restrictions().clustering(), context);
    RowKey.Column text = new RowKey.Column(CqlType.Scalar.TEXT, false);
    return (first, second) -> {
      if (!first.equals(partition) || slices.size() != 1) {
        return first.equals(partition);
      }
      byte[] value = second.getBytes(StandardCharsets.UTF_8);
      ByteSink prefix = new ByteSink();
      RowKey.append(text, value, 0, value.length, prefix);
      byte[] start = prefix.toByteArray();
      prefix.writeByte(RowKey.AFTER_PREFIX);
      return Arrays.compareUnsigned(slices.getFirst().start(), prefix.toByteArray()) < 0
          && Arrays.compareUnsigned(start, slices.getFirst().end()) < 0;
    };
  }

  private static Response.Rows run(
      SelectPlan plan, List<VirtualTable.Row> virtualRows, ExecutionContext context) {
    context.work().resetTimeSlice();
    context.work().expects((long) ROW_STEPS * virtualRows.size());
    VirtualExecution execution = new VirtualExecution(plan, context);
    try {
      execution.partitions(virtualRows).forEach(execution::addPartition);
      PagingState next = execution.hasMore ? execution.end : null;
      return execution.rows.response(
          null, SealedPositions.closePagingState(next, plan, List.of(), context));
    } finally {
      execution.rows.release();
    }
  }

  /** Returns the rows that the role may see and that the keys select, in the order of a table. */
  private List<List<Keyed>> partitions(List<VirtualTable.Row> virtualRows) {

    List<Slice> slices = ClusteringSlices.of(plan.restrictions().clustering(), context);
    Map<ByteBuffer, List<Keyed>> byKey = new LinkedHashMap<>();
    for (VirtualTable.Row virtual : virtualRows) {
      Keyed keyed = keyed(virtual);
      if (slices.size() > 1) {
        context.work().examined(slices.size());
      }
      if (virtual.isOpenTo(context.access())
          && slices.stream()
              .anyMatch(slice -> slice.contains(keyed.rowKey, 0, keyed.rowKey.length))) {
        byKey.computeIfAbsent(ByteBuffer.wrap(keyed.key), key -> new ArrayList<>()).add(keyed);
      }
    }
    if (plan.isByKey()) {
      return PartitionKey.all(plan, context).stream()
          .dropWhile(key -> previous != null && !Arrays.equals(key.key(), previous.key()))
          .map(key -> byKey.getOrDefault(ByteBuffer.wrap(key.key()), List.of()))
          .toList();
    }
    LongPredicate isInRange = plan.restrictions().tokenTest(context);
    return byKey.values().stream()
        .filter(partition -> isInRange.test(partition.getFirst().token))
        .filter(partition -> previous == null || partition.getFirst().token >= previous.token())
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
    List<Keyed> sorted =
        partition.stream().sorted(plan.reversed() ? order.reversed() : order).toList();
    Grouping grouping = plan.grouping();
    inPartition = 0;
    Group group = null;
    int groupStart = 0;
    for (int i = 0; i < sorted.size() && !hasMore; i++) {
      context.work().beginRow();
      RowBuffer row = buffer(sorted.get(i));
      if (!filter.accepts(row)) {
        continue;
      }
      if (grouping == null) {
        add(sorted.get(i), row);
        continue;
      }
      if (group != null && !group.includes(row)) {
        add(sorted.get(groupStart), group.results(context));
        group = null;
      }
      if (group == null) {
        group = new Group(grouping, plan.selection(), row);
        groupStart = i;
      }
      rows.holdAggregates(group.add(row));
    }
    if (group != null) {
      add(sorted.get(groupStart), group.results(context));
    }
  }

  /**
   * Adds a matching row, or the results of a group, if it belongs on this page.
   *
   * @param source the row of the table, or the first row of the group
   */
  private void add(Keyed source, RowBuffer row) {
    if (hasMore || inPartition++ >= perPartition || wasReturned(source) || rows.count() >= limit) {
      return;
    }
    if (!rows.add(row, null)) {
      return; // an aggregate needs all rows, whatever the size of a page
    }
    end = new PagingState(source.token, source.key, source.rowKey, true, limit - rows.count(), 0);
    hasMore = rows.count() == context.parameters().pageSize() && rows.count() < limit;
  }

  /**
   * Returns whether an earlier page has returned a row of the partition in which that page ended.
   */
  private boolean wasReturned(Keyed row) {
    if (previous == null || !Arrays.equals(row.key, previous.key())) {
      return false;
    }
    int order = Arrays.compareUnsigned(row.rowKey, previous.rowKey());
    return plan.distinct() || (plan.reversed() ? order >= 0 : order <= 0);
  }

  private RowBuffer buffer(Keyed keyed) {
    RowBuffer row = new RowBuffer(positions.length, context);
    row.token = keyed.token;
    for (int slot = 0; slot < positions.length; slot++) {
      row.set(slot, keyed.row.value(positions[slot]));
    }
    return row;
  }
}

package io.quorate.cql.read;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.ViewIndex;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.cql.expression.ResultRows;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.where.Restrictions;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The answer to {@code EXPLAIN SELECT}: the partitions, rows, indexes, filters and replicas of a
 * plan. It reads no rows. Used for one statement.
 */
public final class Explanation {
  public static final ResultMetadata COLUMNS =
      new ResultMetadata(
          Stream.of("step", "plan")
              .map(name -> new ColumnSpec("system", "explain", name, Scalar.TEXT))
              .toList());

  /** The replicas of further partitions are not listed. */
  private static final int MAX_PARTITIONS = 10;

  private final SelectPlan plan;
  private final Restrictions where;
  private final Coordinator cluster;
  private final List<List<String>> rows = new ArrayList<>();

  private Explanation(SelectPlan plan, Coordinator cluster) {
    this.plan = plan;
    this.where = plan.restrictions();
    this.cluster = cluster;
  }

  public static Response.Rows of(SelectPlan plan, ExecutionContext context) {
    plan.checkLimits(context);
    List<PartitionKey> keys = plan.isByKey() ? PartitionKey.all(plan, context) : List.of();
    Explanation explanation = new Explanation(plan, context.coordinator());
    explanation.addView();
    explanation.add("partitions", explanation.partitions(keys.size()));
    explanation.add("rows", explanation.rowsOfPartition());
    explanation.addFilters();
    explanation.addOrder();
    explanation.addReplicas(keys);
    explanation.add(
        "consistency",
        plan.changes() == null ? context.parameters().consistency().name() : "LOCAL_QUORUM");
    return ResultRows.of(COLUMNS, explanation.rows.stream(), null);
  }

  private void add(String step, String text) {
    rows.add(List.of(step, text));
  }

  private void addView() {
    TableMetadata view = plan.table();
    if (view.isView()) {
      boolean isBuilt = cluster.isBuilt(view.stored(), new ViewIndex(view.keys()));
      add(
          "view",
          "sorts the rows of table "
              + Identifiers.quoteIfNeeded(view.stored().name())
              + (isBuilt ? "" : "; reads are slower until it is built"));
    }
  }

  private String partitions(int keyCount) {
    if (plan.isByKey()) {
      return keyCount + ", found by the partition key";
    }
    if (plan.changes() != null) {
      return "those that the change feed of each node names";
    }
    if (plan.usesIndex()) {
      return "those that an index finds" + (where.hasTokenRange() ? " in a range of tokens" : "");
    }
    return where.hasTokenRange() ? "all in a range of tokens" : "all: a scan of the whole table";
  }

  private String rowsOfPartition() {
    if (plan.table().clustering().isEmpty()) {
      return "one in each partition";
    }
    String columns =
        where.clustering().stream()
            .flatMap(each -> each.columns().stream())
            .map(Explanation::name)
            .collect(Collectors.joining(", "));
    String found =
        columns.isEmpty() ? "not restricted by a clustering column" : "found by " + columns;
    return found + (plan.reversed() ? ", in reverse order" : "");
  }

  private void addFilters() {
    for (Restrictions.Filter filter : where.filters()) {
      String relation =
          name(filter.column())
              + (filter.elementKey() == null ? " " : "[…] ")
              + filter.operator()
              + " …";
      ColumnIndex index = filter.index();
      if (index == null) {
        add("filter", relation + " is tested after a row is read");
      } else {
        add("index", Identifiers.quoteIfNeeded(index.metadata().name()) + " finds " + relation);
      }
    }
  }

  private void addOrder() {
    VectorOrder order = plan.nearest();
    if (order == null) {
      return;
    }
    String measure = order.space().measure().name().toLowerCase(Locale.ROOT);
    String index = Identifiers.quoteIfNeeded(order.index().metadata().name());
    add(
        "order",
        "by the %s similarity of %s; %s"
            .formatted(
                measure,
                name(order.column()),
                order.usesCodes()
                    ? index + " finds the nearest rows approximately"
                    : "all matching rows are read and scored"));
  }

  private void addReplicas(List<PartitionKey> keys) {
    TableMetadata table = plan.table();
    if (table.isView() && !(plan.isByKey() && table.keys().isLocal())) {
      add("replicas", "those of all token ranges at once");
      return;
    }
    if (!plan.isByKey()) {
      add(
          "replicas",
          plan.usesIndex() || plan.changes() != null
              ? "those of many token ranges at once"
              : "those of one token range after the other");
    }
    for (PartitionKey key : keys.subList(0, Math.min(keys.size(), MAX_PARTITIONS))) {
      byte[] ofTable = table.isView() ? table.keys().partitionOfTable(key.key()) : null;
      long token = ofTable == null ? key.token() : cluster.token(ofTable);
      add("token", Long.toString(token));
      add(
          "replicas",
          cluster.metadata().replicas(table.keyspace(), token).stream()
              .map(node ->
                  node.internode().brief() + (cluster.isAlive(node.hostId()) ? "" : " (down)"))
              .collect(Collectors.joining(", ")));
    }
    if (keys.size() > MAX_PARTITIONS) {
      add("replicas", "those of " + (keys.size() - MAX_PARTITIONS) + " more partitions");
    }
  }

  private static String name(ColumnMetadata column) {
    return Identifiers.quoteIfNeeded(column.name());
  }
}

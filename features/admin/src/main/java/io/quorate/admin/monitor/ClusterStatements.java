package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.Advice;
import io.quorate.admin.api.OverviewAnswers.ClientShare;
import io.quorate.admin.api.OverviewAnswers.PartitionShare;
import io.quorate.admin.api.OverviewAnswers.StatementList;
import io.quorate.admin.api.OverviewAnswers.StatementLoad;
import io.quorate.admin.statements.StatementSources;
import io.quorate.admin.statements.StatementTotals;
import io.quorate.cql.parser.Fingerprint;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Histogram;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Access;
import io.quorate.node.core.NodeCore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The statements of all nodes by fingerprint, with advice. Each node reports the statements that
 * have taken most time, and one sum for all others. Safe for concurrent use.
 *
 * @param thread adds the totals, which would take too long for a shard
 */
public record ClusterStatements(NodeCore node, RequestCounts requests, Executor thread) {
  /** So many texts fit into one message, whatever their characters are. */
  private static final int MAX_LISTED = 200;

  /** In a large cluster each node reports fewer statements, so that all answers stay small. */
  private static final int MAX_OF_ALL_NODES = 5_000;

  private static final int MIN_OF_NODE = 10;

  /** A node names the sources of its first statements only, for the same reason. */
  private static final int MAX_WITH_SOURCES = 50;

  private static final int MAX_SOURCES = 3;

  /** A partition with less of a statement's time does not explain its cost. */
  private static final double NOTABLE_SHARE = 0.1;

  /** A person in a shell sends fewer statements, and need not prepare them. */
  private static final int MANY_CALLS = 100;

  /** Fewer wasted rows in an average call are not worth a change. */
  private static final int MANY_ROWS = 100;

  private static final Advice NOT_PREPARED =
      new Advice(
          "not prepared",
          "Prepare the statement once and bind its values. That saves parsing, and lets the driver route it to a replica.");
  private static final Advice FILTERING =
      new Advice(
          "filtering",
          "The filter discards most of the rows read. Index the filtered column, or create a table with it in the primary key.");
  private static final Advice TOMBSTONES =
      new Advice(
          "many tombstones",
          "These reads scan more tombstones than live rows. Leave values unset instead of writing null. In a queue, start at the first live row, or use a new partition every hour or day.");

  /** The answer of one node. */
  public record ReportedStatements(List<StatementTotals> statements) {}

  /**
   * Collects the statements of this node.
   *
   * @param done called on the thread
   */
  public void askShards(Consumer<ReportedStatements> done) {
    int nodes = Math.max(1, node.metadata().members().size());
    int limit = Math.clamp(MAX_OF_ALL_NODES / nodes, MIN_OF_NODE, MAX_LISTED);
    requests.statements(
        totals -> thread.execute(() -> done.accept(report(StatementTotals.merge(totals, limit)))));
  }

  private static ReportedStatements report(List<StatementTotals> merged) {
    return new ReportedStatements(
        IntStream.range(0, merged.size())
            .mapToObj(i -> withSources(merged.get(i), i < MAX_WITH_SOURCES ? MAX_SOURCES : 0))
            .toList());
  }

  /** Adds the answers of the nodes. */
  public StatementList list(CollectedAnswers<ReportedStatements> heard, Access viewer) {
    List<StatementTotals> parts = new ArrayList<>();
    List<Endpoint> missing = new ArrayList<>();
    Collection<NodeInfo> members = node.metadata().members();
    for (NodeInfo member : members) {
      ReportedStatements reported = heard.answers().get(member.hostId());
      if (reported == null) {
        missing.add(member.internode());
      } else {
        parts.addAll(reported.statements());
      }
    }
    return new StatementList(
        StatementTotals.merge(parts, MAX_LISTED).stream()
            .map(each -> describe(each, viewer))
            .toList(),
        members.size(),
        missing);
  }

  private StatementLoad describe(StatementTotals totals, Access viewer) {
    Fingerprint fingerprint = totals.fingerprint();
    boolean isOthers = fingerprint.equals(StatementTotals.OTHERS);
    Histogram micros = totals.micros();
    StatementSources sources = totals.sources().first(MAX_SOURCES);
    double nanos = (double) Math.max(1, totals.totalNanos());
    List<PartitionShare> partitions = new ArrayList<>();
    for (StatementSources.PartitionTime each : sources.partitions()) {
      String key = each.partition().text(node.metadata(), viewer);
      if (key != null && !isOthers && each.nanos() / nanos >= NOTABLE_SHARE) {
        partitions.add(new PartitionShare(key, each.nanos() / nanos));
      }
    }
    return new StatementLoad(
        isOthers ? null : HexFormat.of().toHexDigits(fingerprint.id()),
        fingerprint.text(),
        totals.keyspace(),
        totals.perSecond(),
        totals.calls(),
        totals.unpreparedCalls(),
        totals.errors(),
        totals.totalNanos() / 1_000,
        (long) Math.ceil(micros.percentile(0.5)),
        (long) Math.ceil(micros.percentile(0.99)),
        totals.rowsReturned(),
        totals.rowsRead(),
        totals.tombstones(),
        isOthers ? List.of() : advice(totals),
        sources.clients().stream()
            .map(each -> new ClientShare(each.client(), each.nanos() / nanos))
            .toList(),
        partitions,
        totals.levels());
  }

  private static List<Advice> advice(StatementTotals totals) {
    List<Advice> advice = new ArrayList<>();
    if (totals.unpreparedCalls() >= MANY_CALLS) {
      advice.add(NOT_PREPARED);
    }
    long manyRows = MANY_ROWS * totals.calls();
    if (totals.rowsFiltered() >= manyRows && totals.rowsFiltered() >= 0.9 * totals.rowsRead()) {
      advice.add(FILTERING);
    }
    if (totals.tombstones() >= manyRows && totals.tombstones() > totals.rowsRead()) {
      advice.add(TOMBSTONES);
    }
    return advice;
  }

  /** Returns a copy with at most so many clients, and as many partitions. */
  private static StatementTotals withSources(StatementTotals all, int count) {
    return new StatementTotals(
        all.fingerprint(),
        all.keyspace(),
        all.perSecond(),
        all.calls(),
        all.unpreparedCalls(),
        all.errors(),
        all.totalNanos(),
        all.rowsReturned(),
        all.rowsRead(),
        all.rowsFiltered(),
        all.tombstones(),
        all.buckets(),
        all.sources().first(count),
        all.levels());
  }
}

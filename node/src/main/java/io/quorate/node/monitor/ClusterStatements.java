package io.quorate.node.monitor;

import io.quorate.cql.parser.Fingerprint;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Histogram;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.api.OverviewAnswers.Advice;
import io.quorate.node.api.OverviewAnswers.StatementList;
import io.quorate.node.api.OverviewAnswers.StatementLoad;
import io.quorate.node.clients.Clients;
import io.quorate.node.clients.StatementTotals;
import io.quorate.node.core.NodeCore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The statements of all nodes by fingerprint, with advice. Each node reports the statements that
 * have taken most time, and one sum for all others. Safe for concurrent use.
 */
public final class ClusterStatements {
  /** So many texts fit into one message, whatever their characters are. */
  private static final int MAX_LISTED = 200;

  /** In a large cluster each node reports fewer statements, so that all answers stay small. */
  private static final int MAX_OF_ALL_NODES = 5_000;

  private static final int MIN_OF_NODE = 10;

  /** A person in a shell sends fewer statements, and need not prepare them. */
  private static final int MANY_CALLS = 100;

  /** Fewer wasted rows in an average call are not worth a change. */
  private static final int MANY_ROWS = 100;

  private static final Advice NOT_PREPARED =
      new Advice(
          "not prepared",
          "Prepare the statement once, and bind its values. Then it is not parsed each time, and the driver sends it to a replica.");
  private static final Advice FILTERING =
      new Advice(
          "filtering",
          "A filter rejects most of the rows that are read. Create an index on the filtered column, or a table that has the column in its primary key.");
  private static final Advice TOMBSTONES =
      new Advice(
          "many tombstones",
          "The reads pass more deleted rows than live ones. Start at the first row that still exists, or begin a new partition each hour or day.");

  private final NodeCore node;
  private final Clients clients;
  private final Executor thread;

  /** The answer of one node. */
  public record ReportedStatements(List<StatementTotals> statements) {}

  /**
   * @param thread adds the totals, which would take too long for a shard
   */
  public ClusterStatements(NodeCore node, Clients clients, Executor thread) {
    this.node = node;
    this.clients = clients;
    this.thread = thread;
  }

  /**
   * Collects the statements of this node.
   *
   * @param done called on the thread
   */
  public void askShards(Consumer<ReportedStatements> done) {
    int nodes = Math.max(1, node.metadata().members().size());
    int limit = Math.clamp(MAX_OF_ALL_NODES / nodes, MIN_OF_NODE, MAX_LISTED);
    clients.statements(totals ->
        thread.execute(
            () -> done.accept(new ReportedStatements(StatementTotals.merge(totals, limit)))));
  }

  /** Adds the answers of the nodes. */
  public StatementList list(CollectedAnswers<ReportedStatements> heard) {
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
        StatementTotals.merge(parts, MAX_LISTED).stream().map(ClusterStatements::describe).toList(),
        members.size(),
        missing);
  }

  private static StatementLoad describe(StatementTotals totals) {
    Fingerprint fingerprint = totals.fingerprint();
    boolean isOthers = fingerprint.equals(StatementTotals.OTHERS);
    Histogram micros = totals.micros();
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
        isOthers ? List.of() : advice(totals));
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
}

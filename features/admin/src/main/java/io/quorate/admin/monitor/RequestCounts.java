package io.quorate.admin.monitor;

import io.quorate.admin.consistency.NodeConsistency;
import io.quorate.admin.consistency.StaleCounts;
import io.quorate.admin.statements.StatementStats;
import io.quorate.admin.statements.StatementTotals;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.node.NodeParts;
import io.quorate.node.clients.RequestObserver;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Counts the requests of this node's clients by statement, and by table and consistency level. Safe
 * for use from every shard.
 */
public final class RequestCounts implements RequestObserver {
  private final NodeCore node;
  private final NodeConsistency consistency;

  /** One for each shard, which owns it. */
  private final List<StatementStats> statements;

  /**
   * @param thread the thread for metrics
   */
  public RequestCounts(NodeParts parts, Executor thread) {
    this.node = parts.core();
    this.consistency = new NodeConsistency(parts, thread);
    this.statements =
        node.environment().shards().all().stream().map(_ -> new StatementStats()).toList();
  }

  @Override
  public void answered(Answered request, Response response, long nowNanos) {
    long id = request.statement().fingerprintId();
    if (id != ExecutedStatement.NOT_COUNTED) {
      statements.get(request.shard().index()).add(id, request, response, nowNanos);
      consistency.answered(id, request, response, nowNanos);
    }
  }

  @Override
  public void read(PartitionRead read, ReadResult rows, ConsistencyLevel level, long sinceNanos) {
    consistency.read(read, rows, level, sinceNanos);
  }

  public NodeConsistency consistency() {
    return consistency;
  }

  /** Collects the totals of the statements of each shard. {@code answer} is called on a shard. */
  void statements(Consumer<List<StatementTotals>> answer) {
    List<StatementTotals> all = new ArrayList<>();
    node.environment()
        .shards()
        .onEach(
            shard -> all.addAll(statements.get(shard.index()).totals(node.clock().nanos())),
            () -> answer.accept(all));
  }

  /** Adds the number of samples of each level and result. */
  public void addMetrics(Metrics metrics) {
    metrics.add(scrape -> {
      // The series of the drivers' default level exists before its first sample.
      Map<ConsistencyLevel, StaleCounts> byLevel = new TreeMap<>(consistency.samplesByLevel());
      byLevel.putIfAbsent(ConsistencyLevel.LOCAL_ONE, StaleCounts.NONE);
      byLevel.forEach((level, counts) -> {
        addSamples(scrape, level, "stale", counts.stale());
        addSamples(scrape, level, "fresh", counts.samples() - counts.stale());
      });
    });
  }

  private static void addSamples(Scrape scrape, ConsistencyLevel level, String result, long count) {
    String help = "Sampled reads whose level can miss a write, by result: stale or fresh";
    String[] labels = {"consistency", level.name(), "result", result};
    scrape.counter("quorate_read_samples", help, (double) count, labels);
  }
}

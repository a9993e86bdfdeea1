package io.quorate.node.monitor;

import io.quorate.environment.Clock;
import io.quorate.environment.Histogram;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.api.OverviewAnswers.Latency;
import io.quorate.node.api.OverviewAnswers.NodeLoad;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.monitor.ReportedMetrics.OfTable;
import io.quorate.raft.RaftStatus;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metrics of this node, at most once a second, on the thread of {@link ProblemWatch}.
 * Safe for concurrent use.
 */
public final class OwnMetrics {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final AdministeredNode node;
  private final ProblemWatch problems;

  // Owned by the thread.
  private @Nullable ReportedMetrics last;
  private long lastNanos;

  public OwnMetrics(Clock clock, AdministeredNode node, ProblemWatch problems) {
    this.clock = clock;
    this.node = node;
    this.problems = problems;
  }

  /**
   * Collects the metrics, unless they are younger than a second.
   *
   * @param done called on the thread
   */
  void ask(Consumer<ReportedMetrics> done) {
    problems
        .thread()
        .execute(() -> {
          ReportedMetrics metrics = last;
          if (metrics == null || clock.nanos() - lastNanos >= FRESH_NANOS) {
            metrics = collect();
            last = metrics;
            lastNanos = clock.nanos();
          }
          done.accept(metrics);
        });
  }

  private ReportedMetrics collect() {
    Load load = problems.recentLoad().now();
    List<Load.OfTable> tables = known(load);
    RaftStatus raft = node.raft().status();
    StorageWatch.Space space = node.watch().space();
    return new ReportedMetrics(
        node.life().state().name(),
        new NodeLoad(
            ReleaseVersion.OWN,
            load.perSecond(load.requests()),
            load.perSecond(load.errors(RequestStats.OF_CLUSTER)),
            latency(load, load.reads()),
            latency(load, load.writes()),
            node.watch().metrics().tableBytes(),
            space.usableBytes(),
            space.totalBytes()),
        raft.term(),
        raft.appliedIndex(),
        raft.leader(),
        tables.size(),
        busiest(tables, load),
        node.tasks().all().stream()
            .filter(task -> !task.isOver())
            .map(task -> node.describe(task.work()))
            .toList(),
        problems.all());
  }

  private static Latency latency(Load load, Histogram micros) {
    return new Latency(
        load.perSecond(micros.count()),
        (long) Math.ceil(micros.percentile(0.5)),
        (long) Math.ceil(micros.percentile(0.99)));
  }

  /** Returns the tables of the schema. The engine has internal ones too. */
  private List<Load.OfTable> known(Load load) {
    ClusterMetadata metadata = node.metadata();
    return load.tables().stream().filter(table -> metadata.table(table.id()) != null).toList();
  }

  private static List<OfTable> busiest(List<Load.OfTable> tables, Load load) {
    return tables.stream()
        .sorted(
            Comparator.comparingLong(
                    (Load.OfTable table) -> table.reads() + table.scans() + table.writes())
                .thenComparingLong(Load.OfTable::diskBytes)
                .reversed())
        .limit(ReportedMetrics.MAX_TABLES)
        .map(table ->
            new OfTable(
                table.id(),
                table.diskBytes(),
                load.perSecond(table.reads() + table.scans()),
                load.perSecond(table.writes())))
        .toList();
  }
}

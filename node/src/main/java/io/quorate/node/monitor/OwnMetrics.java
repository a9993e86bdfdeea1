package io.quorate.node.monitor;

import io.quorate.environment.Clock;
import io.quorate.environment.Histogram;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.monitor.NodeMetrics.Latency;
import io.quorate.node.monitor.NodeMetrics.OfTable;
import io.quorate.node.monitor.NodeMetrics.Work;
import io.quorate.raft.RaftStatus;
import io.quorate.sstable.table.StorageTask;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the figures of this node, at most once a second, on the thread of {@link ProblemWatch}.
 * Safe for concurrent use.
 */
public final class OwnMetrics {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final AdministeredNode node;
  private final ProblemWatch problems;

  // Owned by the thread.
  private @Nullable NodeMetrics last;
  private long lastNanos;

  public OwnMetrics(Clock clock, AdministeredNode node, ProblemWatch problems) {
    this.clock = clock;
    this.node = node;
    this.problems = problems;
  }

  /**
   * Collects the figures, unless they are younger than a second.
   *
   * @param done called on the thread
   */
  void ask(Consumer<NodeMetrics> done) {
    problems
        .thread()
        .execute(() -> {
          NodeMetrics figures = last;
          if (figures == null || clock.nanos() - lastNanos >= FRESH_NANOS) {
            figures = collect();
            last = figures;
            lastNanos = clock.nanos();
          }
          done.accept(figures);
        });
  }

  private NodeMetrics collect() {
    Load load = problems.recentLoad().now();
    List<Load.OfTable> tables = known(load);
    RaftStatus raft = node.raft().status();
    StorageWatch.Space space = node.watch().space();
    return new NodeMetrics(
        node.life().state().name(),
        ReleaseVersion.OWN,
        load.perSecond(load.requests()),
        load.perSecond(load.errors(RequestStats.OF_CLUSTER)),
        latency(load, load.reads()),
        latency(load, load.writes()),
        node.watch().figures().tableBytes(),
        space.usableBytes(),
        space.totalBytes(),
        raft.term(),
        raft.appliedIndex(),
        raft.leader() == null ? "" : raft.leader().toString(),
        tables.size(),
        busiest(tables, load),
        tasks(),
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
        .limit(NodeMetrics.MAX_TABLES)
        .map(table ->
            new OfTable(
                table.id(),
                table.diskBytes(),
                load.perSecond(table.reads() + table.scans()),
                load.perSecond(table.writes())))
        .toList();
  }

  private List<Work> tasks() {
    return node.tasks().all().stream()
        .filter(task -> !task.isOver())
        .limit(NodeMetrics.MAX_TASKS)
        .map(task -> describe(task.work()))
        .toList();
  }

  private Work describe(StorageTask work) {

    return new Work(
        work.kind().name().toLowerCase(Locale.ROOT),
        node.subjectOf(work),
        work.state() == StorageTask.State.RUNNING,
        work.doneBytes(),
        work.totalBytes());
  }
}

package io.quorate.node.monitor;

import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.admin.TablesApi;
import io.quorate.node.monitor.NodeFigures.Latency;
import io.quorate.node.monitor.NodeFigures.OfTable;
import io.quorate.node.monitor.NodeFigures.Work;
import io.quorate.raft.RaftStatus;
import io.quorate.sstable.table.StorageTask;
import java.util.Arrays;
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
public final class OwnFigures {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final AdministeredNode node;
  private final ProblemWatch problems;

  // Owned by the thread.
  private @Nullable NodeFigures last;
  private long lastNanos;

  public OwnFigures(Clock clock, AdministeredNode node, ProblemWatch problems) {
    this.clock = clock;
    this.node = node;
    this.problems = problems;
  }

  /**
   * Collects the figures, unless they are younger than a second.
   *
   * @param done called on the thread
   */
  void ask(Consumer<NodeFigures> done) {
    problems
        .thread()
        .execute(() -> {
          NodeFigures figures = last;
          if (figures == null || clock.nanos() - lastNanos >= FRESH_NANOS) {
            figures = collect();
            last = figures;
            lastNanos = clock.nanos();
          }
          done.accept(figures);
        });
  }

  private NodeFigures collect() {
    Load load = problems.recentLoad().now();
    List<Load.OfTable> tables = known(load);
    RaftStatus raft = node.raft().status();
    StorageWatch.Space space = node.watch().space();
    return new NodeFigures(
        node.server().state(),
        node.settings().version(),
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

  private static Latency latency(Load load, long[] counts) {
    return new Latency(
        load.perSecond(Arrays.stream(counts).sum()),
        DurationBuckets.percentileMicros(counts, 0.5),
        DurationBuckets.percentileMicros(counts, 0.99));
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
        .limit(NodeFigures.MAX_TABLES)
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
        .limit(NodeFigures.MAX_TASKS)
        .map(task -> describe(task.work()))
        .toList();
  }

  private Work describe(StorageTask work) {
    String snapshot = work.snapshot();
    return new Work(
        work.kind().name().toLowerCase(Locale.ROOT),
        snapshot == null ? TablesApi.name(node.metadata(), work.tableId()) : snapshot,
        work.state() == StorageTask.State.RUNNING,
        work.doneBytes(),
        work.totalBytes());
  }
}

package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.Latency;
import io.quorate.admin.api.OverviewAnswers.NodeLoad;
import io.quorate.admin.api.OverviewAnswers.VoterLog;
import io.quorate.admin.api.OverviewAnswers.WaitingHints;
import io.quorate.admin.api.TaskAnswers.Work;
import io.quorate.admin.monitor.ReportedMetrics.OfTable;
import io.quorate.environment.Histogram;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.NodeParts;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.core.NodeCore;
import io.quorate.node.disk.StorageWatch;
import io.quorate.raft.RaftStatus;
import io.quorate.sstable.table.StorageTask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metrics of this node, at most once a second, on the thread of {@link ProblemWatch}.
 * Safe for concurrent use.
 */
public final class OwnMetrics {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeParts parts;
  private final NodeCore node;
  private final ProblemWatch problems;

  // Owned by the thread.
  private @Nullable ReportedMetrics last;
  private long lastNanos;

  public OwnMetrics(NodeParts parts, ProblemWatch problems) {
    this.node = parts.core();
    this.parts = parts;
    this.problems = problems;
  }

  /**
   * Collects the metrics, unless they are younger than a second.
   *
   * @param done called on the thread
   */
  public void ask(Consumer<ReportedMetrics> done) {
    Executor thread = problems.thread();
    thread.execute(() -> {
      if (last != null && node.clock().nanos() - lastNanos < FRESH_NANOS) {
        done.accept(last);
        return;
      }
      node.engine()
          .status()
          .memtableBytes(memtables -> thread.execute(() -> done.accept(refreshed(memtables))));
    });
  }

  private ReportedMetrics refreshed(Map<UUID, Long> memtables) {
    if (last == null || node.clock().nanos() - lastNanos >= FRESH_NANOS) {
      last = collect(memtables);
      lastNanos = node.clock().nanos();
    }
    return last;
  }

  /**
   * @param memtables the bytes in memtables, by table ID
   */
  private ReportedMetrics collect(Map<UUID, Long> memtables) {
    Load load = problems.recentLoad().now();
    List<Load.OfTable> tables = known(load);
    RaftStatus raft = node.raftNames().labelledStatus();
    StorageWatch.Space space = parts.watch().space();
    return new ReportedMetrics(
        node.life().state().name(),
        node.engine().status().writeRefusal() != null,
        new NodeLoad(
            ReleaseVersion.OWN,
            load.perSecond(load.requests()),
            load.perSecond(load.errors(RequestStats.OF_CLUSTER)),
            latency(load, load.reads()),
            latency(load, load.writes()),
            parts.watch().metrics().tableBytes(),
            tables.stream().mapToLong(table -> memtables.getOrDefault(table.id(), 0L)).sum(),
            parts.clients().cql().connectionCount(),
            space.usableBytes(),
            space.totalBytes(),
            parts.watch().fullInSeconds(),
            problems.machine().pressure(),
            load.cacheHitRatio()),
        raft.term(),
        raft.appliedIndex(),
        raft.commitIndex(),
        logs(raft),
        raft.leader(),
        tables.size(),
        busiest(tables, load, memtables),
        node.tasks().all().stream()
            .filter(task -> !task.isOver())
            .map(task -> describe(node, task.work()))
            .toList(),
        hints(),
        problems.all(),
        FeedLags.furthestBehind(
            parts.features(MonitoredFeature.class).stream().flatMap(it -> it.feedLags().stream())));
  }

  private static List<VoterLog> logs(RaftStatus raft) {
    List<VoterLog> logs = new ArrayList<>();
    if (raft.voters().contains(raft.self())) {
      logs.add(new VoterLog(raft.self(), raft.lastIndex()));
    }
    for (RaftStatus.PeerStatus peer : raft.peers()) {
      // The match index is 0 until a follower has answered this leader.
      if (peer.isVoter() && peer.matchIndex() > 0) {
        logs.add(new VoterLog(peer.peer(), peer.matchIndex()));
      }
    }
    return logs;
  }

  /** Returns the hints on this node, beginning with the target that has most. */
  private List<WaitingHints> hints() {
    long nowMillis = node.clock().wallMillis();
    List<WaitingHints> all = new ArrayList<>();
    for (HintStats.Target each : parts.data().hints().stats().targets()) {
      NodeInfo target = node.metadata().member(each.target());
      if (target != null && each.hints() > 0) {
        long ageSeconds = Math.max(0, nowMillis - each.oldestMillis()) / 1_000;
        all.add(new WaitingHints(target.internode(), each.hints(), each.bytes(), ageSeconds));
      }
    }
    all.sort(Comparator.comparingLong(WaitingHints::hints).reversed());
    return all;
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
    return load.tables().stream().filter(table -> metadata.isNamed(table.id())).toList();
  }

  private static List<OfTable> busiest(
      List<Load.OfTable> tables, Load load, Map<UUID, Long> memtables) {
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
                memtables.getOrDefault(table.id(), 0L),
                load.perSecond(table.reads() + table.scans()),
                load.perSecond(table.writes())))
        .toList();
  }

  /** Returns a task as the admin port shows it. */
  public static Work describe(NodeCore node, StorageTask task) {
    String snapshot = task.snapshot();
    return new Work(
        task.kind().name().toLowerCase(Locale.ROOT),
        snapshot == null ? node.tableName(task.tableId()) : snapshot,
        task.state().name(),
        task.doneBytes(),
        task.totalBytes());
  }
}

package io.quorate.admin.monitor;

import io.quorate.admin.canary.Canaries;
import io.quorate.admin.canary.CanaryReport;
import io.quorate.coordinator.health.Peers;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.gossip.Membership;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.hintedhandoff.HintStats.Target;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.raft.RaftStatus;
import io.quorate.sstable.EngineStatus;
import io.quorate.sstable.StorageMetrics;
import io.quorate.sstable.compaction.CompactionStats;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics of this node for Prometheus. An instance computes the values of one scrape. */
public final class Metrics {
  private static final Logger LOG = LoggerFactory.getLogger(Metrics.class);

  private final Scrape scrape = new Scrape();

  private final NodeParts parts;
  private final NodeCore node;
  private final EngineStatus storage;
  private final RaftStatus raft;
  private final HintStats hints;
  private final CompactionStats compactions;

  private Metrics(NodeParts parts) {
    this.node = parts.core();
    this.parts = parts;
    this.storage = node.engine().status();
    this.raft = node.raftNames().labelledStatus();
    this.hints = parts.data().hints().stats();
    this.compactions = node.engine().maintenance().stats();
  }

  /** Returns all metrics in the text format of Prometheus. */
  public static String scrape(NodeParts parts, ProblemWatch problems, long lostLogLines) {
    return new Metrics(parts).all(problems, lostLogLines).text();
  }

  private Scrape all(ProblemWatch problems, long lostLogLines) {
    clusterMetrics();
    replicationMetrics();
    nodeMetrics();
    canaryMetrics(problems.canaries());
    parts.features(MonitoredFeature.class).forEach(feature -> feature.addMetrics(this));
    diskMetrics();
    taskMetrics();
    gauge("quorate.heap.used.bytes", "Used part of the Java heap", _ -> usedHeap());
    counter(
        "quorate.log.lost.lines",
        "Lines of the log that a blocked or failing output has lost",
        _ -> lostLogLines);
    ProcessMetrics.addTo(scrape, problems.machine());
    new RequestMetrics(parts.clients().cql().stats()).addTo(scrape);
    new TableMetrics(node).addTo(scrape);
    new ProblemMetrics(problems).addTo(scrape);
    return scrape;
  }

  private void clusterMetrics() {
    gauge(
        "quorate.ready",
        "1 if the node serves clients, otherwise 0",
        _ -> parts.isServing() ? 1 : 0);
    gauge("quorate.nodes.known", "Nodes in the cluster", n -> n.metadata().nodes().size());
    gauge("quorate.nodes.alive", "Nodes that this node sees as up", Metrics::aliveNodes);
    gauge(
        "quorate.metadata.epoch",
        "Epoch of the metadata that this node uses",
        n -> n.metadata().epoch());
    gauge(
        "quorate.ownership.changes",
        "Changes of token ownership in progress",
        n -> n.metadata().transitions().size());
    gauge(
        "quorate.raft.has.leader",
        "1 if the metadata ring has a leader, otherwise 0",
        _ -> raft.leader() == null ? 0 : 1);
    gauge("quorate.raft.term", "Raft term of the metadata ring", _ -> raft.term());
    gauge(
        "quorate.raft.commit.index",
        "Index of the last committed Raft entry",
        _ -> raft.commitIndex());
    gauge(
        "quorate.raft.applied.index",
        "Index of the last applied Raft entry",
        _ -> raft.appliedIndex());
    gauge(
        "quorate.raft.peer.lag.max",
        "Raft entries that the slowest member has not received",
        _ -> raft.peers().stream().mapToLong(RaftStatus.PeerStatus::lag).max().orElse(0));
    counter(
        "quorate.raft.leader.changes",
        "Changes of the Raft leader since the start",
        _ -> raft.leaderChanges());
  }

  private void replicationMetrics() {
    counter("quorate.hints.stored", "Hints stored", _ -> hints.stored());
    counter("quorate.hints.delivered", "Hints delivered", _ -> hints.delivered());
    counter(
        "quorate.hints.refused",
        "Hints refused, because the node was down for too long or there was no space",
        _ -> hints.refused());
    counter(
        "quorate.hints.expired",
        "Hints discarded, because they were too old or their table was truncated or dropped",
        _ -> hints.expired());
    counter(
        "quorate.writes.given.up",
        "Writes at ANY and parts of logged batches that came too late, and may be lost",
        _ ->
            parts.data().onlyCopies().givenUp().values().stream().mapToLong(Long::longValue).sum());
    gauge("quorate.hints.pending", "Hints that wait for delivery", _ -> hints.pending());
    gauge(
        "quorate.hints.oldest.seconds",
        "Age of the oldest hint that waits for delivery; 0 if there is none",
        _ -> oldestHint());
    gauge(
        "quorate.repair.lag.seconds",
        "Time since which the replicas may differ",
        _ -> parts.repair().rounds().lagSeconds());
    gauge(
        "quorate.repair.absent.nodes",
        "Nodes that may lack writes, so that tombstones are kept for them",
        n -> n.metadata().repairRounds().absences().size());
    counter(
        "quorate.repair.differences",
        "Token ranges that differed after a replica had missed writes",
        _ -> parts.repair().rounds().counters().differences());
    counter(
        "quorate.repair.unexpected.differences",
        "Token ranges that differed although no replica was known to lack writes",
        _ -> parts.repair().rounds().counters().unexpectedDifferences());
    counter(
        "quorate.repair.compared.bytes",
        "Size of the rows that repair rounds have compared",
        _ -> parts.repair().rounds().counters().comparedBytes());
    counter(
        "quorate.reads.mismatches",
        "Reads whose replicas returned different data",
        _ -> parts.data().coordinator().digestMismatches());
    counter(
        "quorate.reads.repairs",
        "Mutations sent to outdated replicas by read repair",
        _ -> parts.data().coordinator().readRepairs());
  }

  private void nodeMetrics() {
    counter(
        "quorate.messages.dropped",
        "Messages dropped, because a node was unreachable or too slow",
        _ -> node.environment().messaging().dropped());
    gauge(
        "quorate.clock.offset.seconds",
        "Difference of the wall clock from the median of all nodes; positive if it is ahead",
        _ -> parts.data().clock().offsetSeconds());
    gauge(
        "quorate.peers.sick",
        "Nodes that the requests of this node avoid although they are up; it may be one of them",
        n -> n.metadata().members().stream().filter(n.internode().peers()::isSick).count());
    gauge(
        "quorate.peers.round.trip.max.seconds",
        "Longest of the measured round trips to other nodes",
        n ->
            n.internode().peers().links().stream()
                    .mapToLong(Peers.Link::roundTripNanos)
                    .max()
                    .orElse(0)
                / 1e9);
    gauge(
        "quorate.certificate.expiry.timestamp.seconds",
        "Time at which the certificate of the node or of an issuer expires; 0 if there is none",
        _ -> parts.tlsKeys().status().expiresSeconds());
    counter(
        "quorate.logins.failed",
        "Logins that were refused",
        _ ->
            parts.access().authenticator() == null ? 0 : parts.access().authenticator().failures());
    counter(
        "quorate.audit.dropped",
        "Events that are missing in the audit log, because its disk was too slow or has failed",
        _ -> parts.access().audit().dropped());
    gauge(
        "quorate.connections",
        "Open CQL connections",
        _ -> parts.clients().cql().connectionCount());
    gauge(
        "quorate.request.memory.bytes",
        "Memory of client requests in progress",
        _ -> parts.clients().cql().requestMemory().usedBytes());
    gauge(
        "quorate.background.read.bytes",
        "Memory of vector searches in progress, and of reads that wait for the disk",
        _ -> storage.backgroundReadBytes());
    gauge("quorate.block.cache.bytes", "Size of the block cache", _ -> storage.cachedBytes());
    counter(
        "quorate.block.cache.hits", "Blocks found in the block cache", _ -> storage.cacheHits());
    counter(
        "quorate.block.cache.misses",
        "Blocks not found in the block cache",
        _ -> storage.cacheMisses());
    gauge(
        "quorate.index.bytes",
        "Memory of the indexes and filters of SSTables, without their pages in the block cache",
        _ -> parts.watch().metrics().indexBytes());
    gauge(
        "quorate.commitlog.set.aside",
        "Damaged parts of the commit log moved to the quarantine since the start",
        _ -> storage.setAsideRecords());
  }

  private void canaryMetrics(Canaries canaries) {
    for (CanaryReport.Result result : CanaryReport.Result.values()) {
      resultCounter(
          "quorate.canaries",
          result.name().toLowerCase(Locale.ROOT),
          "Rows that this node has written to test the cluster, by the result",
          () -> canaries.report().count(result));
    }
  }

  private void taskMetrics() {
    gauge(
        "quorate.tasks.running",
        "Background tasks that are running or waiting",
        n -> n.tasks().runningCount());
    gauge(
        "quorate.commitlog.size.bytes",
        "Size of the commit log that a start would replay",
        _ -> storage.commitLogBytes());
    scrape.summary(
        "quorate.flush.seconds",
        "Flushes of a table's memtables",
        storage.flushes(),
        storage.flushNanos() / 1e9);
    counter(
        "quorate.flush.written.bytes",
        "Bytes written by flushes",
        _ -> (double) parts.watch().reports().flushedBytes());
    gauge(
        "quorate.flush.age.seconds",
        "Time since the last flush; NaN if there was none since the start",
        _ ->
            storage.flushes() == 0
                ? Double.NaN
                : (node.clock().nanos() - storage.lastFlushNanos()) / 1e9);
    gauge("quorate.compactions.pending", "Compactions that are due", _ -> compactions.pending());
    gauge(
        "quorate.compactions.running", "Compactions that are running", _ -> compactions.running());
    counter("quorate.compactions.completed", "Compactions completed", _ -> compactions.completed());
    counter("quorate.compactions.failed", "Compactions failed", _ -> compactions.failed());
    counter(
        "quorate.compactions.read.bytes",
        "Bytes read by compactions",
        _ -> compactions.readBytes());
    counter(
        "quorate.compactions.written.bytes",
        "Bytes written by compactions",
        _ -> compactions.writtenBytes());
  }

  private void diskMetrics() {
    for (Operation operation : Operation.values()) {
      scrape.counter(
          "quorate.disk.errors",
          "Disk operations that failed for another reason than a full disk",
          (double) parts.watch().files().errors(operation),
          "operation",
          operation.name().toLowerCase(Locale.ROOT));
    }
    counter(
        "quorate.disk.full",
        "Disk operations that failed because the disk was full",
        _ -> parts.watch().files().foundFull());
    gauge(
        "quorate.disk.usable.bytes",
        "Free space on the disk of the data directory",
        _ -> parts.watch().space().usableBytes());
    gauge(
        "quorate.disk.usable.share",
        "Free share of the disk of the data directory, 0 to 1",
        _ -> parts.watch().space().usableShare());
    gauge(
        "quorate.disk.full.in.seconds",
        "Predicted time until the disk of the data directory is full; NaN if its use does not grow",
        _ ->
            Objects.<Number>requireNonNullElse(parts.watch().fullInSeconds(), Double.NaN)
                .doubleValue());
    counter(
        "quorate.corruptions",
        "Damaged SSTables and parts of the commit log found",
        _ -> parts.watch().reports().corruptions());
    gauge(
        "quorate.sstables.quarantined",
        "Damaged SSTables, or parts of them, whose rows cannot be read on this node",
        _ -> damaged());
    gauge(
        "quorate.writes.refused",
        "1 if the storage refuses writes, otherwise 0",
        _ -> storage.writeRefusal() == null ? 0 : 1);
    counter(
        "quorate.writes.refusals",
        "Times at which the storage began to refuse writes",
        _ -> parts.watch().reports().refusals());
    gauge(
        "quorate.commitlog.poisoned",
        "1 if a sync of the commit log failed; writes are refused until a restart",
        _ -> parts.watch().reports().isPoisoned() ? 1 : 0);
    scrape.summary(
        "quorate.commitlog.sync.seconds",
        "Syncs of the commit log, on which writes wait",
        storage.commitLogSyncs(),
        storage.commitLogSyncNanos() / 1e9);
    counter(
        "quorate.storage.work.failed",
        "Flushes and other background tasks that failed",
        _ -> parts.watch().reports().failedWork());
    gauge(
        "quorate.snapshot.age.seconds",
        "Age of the newest snapshot; NaN if there is none",
        _ -> snapshotAge());
    gauge(
        "quorate.raft.failed",
        "1 if the node takes no part in the metadata ring, because its disk has failed or is full",
        _ -> raft.failure() == null ? 0 : 1);
    counter(
        "quorate.hints.failed",
        "Hints lost because they could not be written to disk",
        _ -> hints.failed());
    gauge(
        "quorate.hints.damaged.bytes",
        "Size of the damaged, lost parts of hint files",
        _ -> hints.damagedBytes());
  }

  private int damaged() {
    StorageMetrics metrics = parts.watch().metrics();
    return metrics.quarantined() + metrics.lost();
  }

  private double snapshotAge() {
    long newest = parts.watch().newestSnapshotMillis();
    return newest == 0 ? Double.NaN : ageSeconds(newest);
  }

  private double oldestHint() {
    return hints.targets().stream()
        .filter(target -> target.hints() > 0)
        .mapToLong(Target::oldestMillis)
        .min()
        .stream()
        .mapToDouble(this::ageSeconds)
        .sum();
  }

  private double ageSeconds(long createdMillis) {
    return (node.clock().wallMillis() - createdMillis) / 1_000.0;
  }

  /**
   * Adds a value that may fall. The name has dots, which become underscores. If the value cannot be
   * computed, it is NaN, and the other metrics are still shown.
   */
  public void gauge(String name, String description, ToDoubleFunction<NodeCore> value) {
    double now = Double.NaN;
    try {
      now = value.applyAsDouble(node);
    } catch (RuntimeException e) {
      LOG.debug("cannot compute the metric {}", name, e);
    }
    scrape.gauge(name, description, now);
  }

  /** Adds a value that only rises. Its name gets the ending {@code _total}. */
  public void counter(String name, String description, ToDoubleFunction<NodeCore> value) {
    scrape.counter(name, description, value.applyAsDouble(node));
  }

  /** Adds the counter for one value of the label {@code result}. */
  public void resultCounter(String name, String result, String description, LongSupplier value) {
    scrape.counter(name, description, (double) value.getAsLong(), "result", result);
  }

  /** Adds metrics whose labels change, such as one for each table. */
  public void add(Consumer<Scrape> source) {
    source.accept(scrape);
  }

  private static double aliveNodes(NodeCore node) {
    Membership membership = node.membership();
    return node.metadata().nodes().stream()
        .filter(info -> membership.isAlive(info.hostId()))
        .count();
  }

  public static long usedHeap() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}

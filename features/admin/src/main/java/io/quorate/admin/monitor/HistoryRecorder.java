package io.quorate.admin.monitor;

import io.quorate.admin.api.HistoryAnswers.Span;
import io.quorate.admin.api.OverviewAnswers.Pressure;
import io.quorate.admin.consistency.NodeConsistency;
import io.quorate.admin.consistency.StaleCounts;
import io.quorate.admin.history.EventKind;
import io.quorate.admin.history.Metric;
import io.quorate.admin.history.NodeHistory;
import io.quorate.admin.history.Period;
import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.SchemaDiff;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.NodeParts;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.NodeState;
import io.quorate.node.state.Problem;
import io.quorate.protocol.SchemaChange;
import io.quorate.raft.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the {@link NodeHistory} of this node: takes a sample of the metrics every ten seconds, and
 * records events. Also logs the events that no other class logs, and drives the {@link WorkLog}.
 *
 * <p>Public methods are called on the first shard. The work is done on the thread of {@link
 * ProblemWatch}.
 */
public final class HistoryRecorder {
  private static final Logger log = LoggerFactory.getLogger(HistoryRecorder.class);

  /** The rates of a shorter sample would mean little. */
  private static final long SHORTEST_SAMPLE_MILLIS = 1_000;

  private final Executor thread;
  private final NodeParts parts;
  private final NodeCore node;
  private final ProblemWatch problems;
  private final NodeConsistency consistency;
  private final NodeHistory history;

  // Owned by the thread.
  private final WorkLog workLog;
  private LoadTotals lastTotals;
  private StaleCounts lastSamples = StaleCounts.NONE;
  private long lastCompactedBytes;
  private long lastFlushedBytes;
  private double lastCpuSeconds = ProcessMetrics.cpuSeconds();
  private ClusterMetadata lastMetadata = ClusterMetadata.EMPTY;
  private Set<String> lastProblems = Set.of();

  public HistoryRecorder(
      NodeParts parts, ProblemWatch problems, NodeConsistency consistency, NodeHistory history) {
    this.node = parts.core();
    this.thread = problems.thread();
    this.parts = parts;
    this.problems = problems;
    this.consistency = consistency;
    this.history = history;
    this.workLog = new WorkLog(node.tasks(), parts.watch().reports(), node::tableName);
    this.lastTotals = LoadTotals.of(node, parts.clients().cql());
  }

  /**
   * Returns the wall time, corrected by its distance from the clocks of the other nodes. So the
   * samples of a node with a wrong clock fit those of the others. Safe for any thread.
   */
  public static long nowMillis(Clock clock, ClusterClock cluster) {
    return clock.wallMillis() - Math.round(cluster.offsetSeconds() * 1_000);
  }

  private long nowMillis() {
    return nowMillis(node.clock(), parts.data().clock());
  }

  /** Begins to record. To be called before gossip and the metadata ring start. */
  public void start() {
    addOwn(EventKind.NODE, host(node.self()) + " starts, with version " + ReleaseVersion.OWN);
    history.save();
    node.membership().addListener(new Peers());
    parts.metadataRing().events().onElection(this::elected);
    node.ring()
        .onMetadata(metadata -> {
          // A node that starts applies old changes again.
          boolean isNew = node.life().isNormal();
          thread.execute(() -> compareMetadata(metadata, isNew));
        });
    scheduleSample();
  }

  /** Records the stop of this node and writes the history. Then runs a task, on any thread. */
  public void stop(Runnable done) {
    addOwn(EventKind.NODE, host(node.self()) + " stops");
    history.close(done);
  }

  /** Records that this node has learned the leader of a term. */
  private void elected(PeerId peer, long term) {
    PeerId leader = node.raftNames().label(peer);
    // A node that starts learns of an election that may be old.
    if (node.life().isNormal() || leader.equals(node.raftNames().labelledStatus().self())) {
      String host = Endpoint.parse(leader.toString(), Endpoint.INTERNODE_PORT).brief();
      String text = host + " leads the metadata ring in term " + term;
      history.addRingEvent(nowMillis(), EventKind.ELECTION, text, new Span(term, term));
    }
  }

  private void addOwn(EventKind kind, String text) {
    history.addOwnEvent(nowMillis(), kind, text);
  }

  private static String host(NodeInfo info) {
    return info.internode().brief();
  }

  /** Samples end at multiples of ten seconds, so that all nodes measure the same time. */
  private void scheduleSample() {
    long waitMillis =
        SHORTEST_SAMPLE_MILLIS
            + Math.floorMod(-nowMillis() - SHORTEST_SAMPLE_MILLIS, Period.SAMPLE_MILLIS);
    node.shard()
        .schedule(
            TimeUnit.MILLISECONDS.toNanos(waitMillis),
            () -> {
              if (node.life().state() != NodeState.STOPPED) {
                thread.execute(this::sample);
              }
            });
  }

  private void sample() {
    Load load = new Load(lastTotals, LoadTotals.of(node, parts.clients().cql()));
    long compactedBytes = node.engine().maintenance().stats().writtenBytes();
    long newlyCompacted = compactedBytes - lastCompactedBytes;
    long newlyFlushed = parts.watch().reports().flushedBytes() - lastFlushedBytes;
    lastFlushedBytes += newlyFlushed;
    double cpuSeconds = ProcessMetrics.cpuSeconds();
    double cores = (cpuSeconds - lastCpuSeconds) * load.perSecond(1);
    lastCpuSeconds = cpuSeconds;
    // The middle of the step that has just ended, even if the timer is a little early or late.
    long atMillis = nowMillis() - Period.SAMPLE_MILLIS / 2;
    history.addSample(atMillis, metric -> value(metric, load, newlyCompacted, newlyFlushed, cores));
    parts.watch().forecast(history.secondsUntilDiskIsFull(atMillis));
    lastTotals = load.to();
    lastSamples = consistency.allSamples();
    lastCompactedBytes = compactedBytes;
    if (node.life().isNormal()) {
      compareProblems();
    }
    workLog.check();
    history.save();
    node.shard().execute(this::scheduleSample);
  }

  private double value(
      Metric metric, Load load, long compactedBytes, long flushedBytes, double cores) {
    return switch (metric) {
      case REQUESTS_PER_SECOND -> load.perSecond(load.requests());
      case ERRORS_PER_SECOND -> load.perSecond(load.errors(RequestStats.OF_CLUSTER));
      case READ_P50_MICROS -> Math.ceil(load.reads().percentile(0.5));
      case READ_P99_MICROS -> Math.ceil(load.reads().percentile(0.99));
      case WRITE_P50_MICROS -> Math.ceil(load.writes().percentile(0.5));
      case WRITE_P99_MICROS -> Math.ceil(load.writes().percentile(0.99));
      case CONNECTIONS -> parts.clients().cql().connectionCount();
      case HINTS -> (double) parts.data().hints().stats().pending();
      case PENDING_COMPACTIONS -> node.engine().maintenance().stats().pending();
      case COMPACTED_BYTES_PER_SECOND -> load.perSecond(compactedBytes);
      case SSTABLE_BYTES -> (double) parts.watch().metrics().tableBytes();
      case DISK_USED_SHARE -> {
        double usable = parts.watch().space().usableShare();
        yield Double.isNaN(usable) ? 0 : 1 - usable;
      }
      case HEAP_USED_BYTES -> (double) Metrics.usedHeap();
      case CPU_USED_SHARE -> Math.min(1, cores / ProcessMetrics.cores());
      case CPU_WAIT_SHARE -> pressure(Pressure::cpuWait);
      case CPU_STEAL_SHARE -> pressure(Pressure::steal);
      case CPU_THROTTLED_SHARE -> pressure(Pressure::throttled);
      case DISK_WAIT_SHARE -> pressure(Pressure::diskWait);
      case CACHE_MISS_SHARE -> 1 - Objects.requireNonNullElse(load.cacheHitRatio(), 1.0);
      case FLUSHED_BYTES_PER_SECOND -> load.perSecond(flushedBytes);
      case LIVE_NODES ->
          (double)
              node.metadata().members().stream()
                  .map(NodeInfo::hostId)
                  .filter(node::isAlive)
                  .count();
      case CLUSTER_NODES -> node.metadata().members().size();
      case WEAK_READS_PER_SECOND -> sampled(StaleCounts::reads, load);
      case STALE_READS_PER_SECOND -> sampled(StaleCounts::staleReads, load);
      case READ_SAMPLES_PER_SECOND -> sampled(counts -> (double) counts.samples(), load);
    };
  }

  private double sampled(ToDoubleFunction<StaleCounts> count, Load load) {
    double added = count.applyAsDouble(consistency.allSamples()) - count.applyAsDouble(lastSamples);
    // The first step of a node is short. Its reads must not weigh as those of a whole step.
    return added * Math.min(load.perSecond(1), 1_000.0 / Period.SAMPLE_MILLIS);
  }

  private double pressure(Function<Pressure, @Nullable Double> share) {
    Pressure pressure = problems.machine().pressure();
    return pressure == null ? 0 : Objects.requireNonNullElse(share.apply(pressure), 0.0);
  }

  /** Records only the kinds of problems, because their texts may quote keys. */
  private void compareProblems() {
    Set<String> now = new TreeSet<>();
    problems.all().stream().map(Problem::name).forEach(now::add);
    lastProblems.stream()
        .filter(name -> Overview.mayBeHidden(name, now))
        .toList()
        .forEach(now::add);
    now.remove(Alert.NODE_DOWN.alert()); // it has an event that names the node
    for (String name : now) {
      if (!lastProblems.contains(name)) {
        addOwn(EventKind.PROBLEM, ProblemText.summary(name));
        log.info("the problem {} begins; 'nodetool doctor' says what to do", name);
      }
    }
    for (String name : lastProblems) {
      if (!now.contains(name)) {
        addOwn(EventKind.PROBLEM, "resolved: " + ProblemText.summary(name));
        log.info("the problem {} ends", name);
      }
    }
    lastProblems = now;
  }

  private void compareMetadata(ClusterMetadata now, boolean isNew) {
    ClusterMetadata old = lastMetadata;
    lastMetadata = now;
    if (!isNew) {
      return;
    }
    Span epochs = new Span(old.epoch() + 1, now.epoch());
    if (!now.hasSameNodes(old)) {
      compareNodes(old, now, epochs);
    }
    for (SchemaChange change : SchemaDiff.between(old, now)) {
      history.addRingEvent(nowMillis(), EventKind.SCHEMA, text(change), epochs);
    }
    for (String text : backupEvents(old.backups(), now.backups())) {
      history.addRingEvent(nowMillis(), EventKind.BACKUP, text, epochs);
      log.info("{}", text);
    }
    if (now.backups().drilledMillis() != old.backups().drilledMillis()) {
      log.info("a restore drill has succeeded");
    }
    if (now.repairRounds().compared() != old.repairRounds().compared()) {
      log.info(
          "repair round {} is complete; nodes left out: {}",
          now.repairRounds().newest().number(),
          now.repairRounds().newest().absent().size());
    }
  }

  /**
   * Frequent scheduled backups would push all other events out, so their successes are left out.
   */
  private static List<String> backupEvents(BackupState old, BackupState now) {
    List<String> events = new ArrayList<>();
    BackupState.Failure failure = now.failure();
    if (failure != null && !failure.equals(old.failure())) {
      events.add("backup " + failure.name() + " has failed");
    }
    RunningBackup ended = old.running();
    if (ended != null && now.named(ended.request().name()) != null) {
      BackupSchedule schedule = now.schedule();
      if (!ended.request().isScheduled()
          || old.failure() != null
          || schedule.everySeconds() >= 3_600) {
        events.add("backup " + ended.request().name() + " is complete");
      }
    }
    return events;
  }

  private void compareNodes(ClusterMetadata old, ClusterMetadata now, Span epochs) {
    for (NodeInfo member : now.members()) {
      UUID hostId = member.hostId();
      if (old.member(hostId) == null) {
        addMembership(member, "joins the cluster", epochs);
      }
      if (old.node(hostId) == null && now.node(hostId) != null) {
        addMembership(member, "has joined, and owns ranges", epochs);
      }
    }
    for (NodeInfo member : old.members()) {
      if (now.member(member.hostId()) == null) {
        addMembership(member, "has left the cluster", epochs);
      }
    }
  }

  private void addMembership(NodeInfo member, String change, Span epochs) {
    history.addRingEvent(nowMillis(), EventKind.MEMBERSHIP, host(member) + " " + change, epochs);
    log.info("{} {}", member.internode(), change);
  }

  /** Returns a text such as "table shop.orders is created". */
  private static String text(SchemaChange change) {
    return "%s %s is %s"
        .formatted(
            change.target().name().toLowerCase(Locale.ROOT),
            change.name().isEmpty() ? change.keyspace() : change.keyspace() + "." + change.name(),
            switch (change.change()) {
              case CREATED -> "created";
              case UPDATED -> "altered";
              case DROPPED -> "dropped";
            });
  }

  /** Records that other nodes are down, and that they are up again. Owned by the first shard. */
  private final class Peers implements Membership.Listener {
    private final Set<UUID> down = new TreeSet<>();

    @Override
    public void onDown(Member member) {
      if (node.metadata().member(member.hostId()) != null && down.add(member.hostId())) {
        add(member, "is down");
      }
    }

    @Override
    public void onAlive(Member member) {
      if (down.remove(member.hostId())) {
        add(member, "is up again");
      }
    }

    @Override
    public void onChange(Member member) {
      // The changes that matter are in the metadata.
    }

    private void add(Member member, String state) {
      history.addNoticedEvent(nowMillis(), EventKind.NODE, member.endpoint().brief() + " " + state);
    }
  }
}

package io.quorate.admin.monitor;

import io.quorate.admin.canary.Canaries;
import io.quorate.admin.canary.CanaryReport;
import io.quorate.cql.request.LargeData.Violation;
import io.quorate.gossip.Member;
import io.quorate.hintedhandoff.HintStats.Target;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.NodeParts;
import io.quorate.node.clients.RequestedPartition;
import io.quorate.node.clients.ShardStats;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.NodeState;
import io.quorate.node.state.Problem;
import io.quorate.sstable.EngineStatus;
import io.quorate.sstable.UsedPartitions;
import io.quorate.sstable.WritePacer;
import io.quorate.sstable.table.SetAsideWork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The problems of this node and of its cluster, as this node sees them. Some problems are visible
 * at any moment, for example that a node is down. Others are visible only in changes of the
 * counters: {@link #check} compares the counters with their values at its last call.
 *
 * <p>A problem that {@link #check} has found is reported for 25 s, so that it does not appear and
 * disappear with each call. Safe for concurrent use.
 *
 * <p>The counters are read on a separate thread, because this can take long: a node may have
 * thousands of tables, each with counters for each shard.
 */
public final class ProblemWatch {
  private static final long REPORTED_NANOS = TimeUnit.SECONDS.toNanos(25);
  private static final long DISK_ERROR_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final long LONG_COMPACTION_NANOS = TimeUnit.HOURS.toNanos(1);

  /** Far more than any link or sync takes. Only an alert depends on it. */
  private static final long LAG_MILLIS = TimeUnit.MINUTES.toMillis(2);

  private static final long LONG_PURGE_WAIT_HOURS = 24;
  private static final long OLD_HINT_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long FUTURE_MICROS = TimeUnit.HOURS.toMicros(1);
  private static final double LITTLE_SPACE = 0.1;

  /** Writes count as slowed if their waits add up to this time between two looks. */
  private static final long SLOWED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** More problems of one kind would hide the others. */
  static final int MAX_OF_A_KIND = 10;

  private final Executor thread;
  private final NodeParts parts;
  private final NodeCore node;
  private final Canaries canaries;

  // Owned by the thread.
  private final RecentLoad recentLoad;
  private final PeerProblems peerProblems;
  private final ClusterRisks clusterRisks;
  private final MachineWatch machine;
  private final LastingProblems starvation = new LastingProblems(2);
  private LoadTotals last;
  private Map<UUID, UUID> lastVersions = Map.of();
  private Map<UUID, Long> lastWaitedNanos = Map.of();
  private long lastDiskErrors;
  private long noCompactionNanos;
  private final Map<String, Found> found = new TreeMap<>();

  /** The problems of one kind that {@link #check} has found. */
  private record Found(long untilNanos, List<Problem> problems) {}

  /** The problems that the last calls of {@link #check} have found. */
  private volatile List<Problem> recent = List.of();

  /** The problems of the cluster and of the machine at the last check. */
  private volatile List<Problem> ofSurroundings = List.of();

  private volatile boolean wasLeaderless;

  public ProblemWatch(NodeParts parts, Canaries canaries) {
    this.canaries = canaries;
    this.node = parts.core();
    this.thread = node.environment().background().serial("metrics");
    this.parts = parts;
    long now = node.clock().nanos();
    this.recentLoad = new RecentLoad(node, parts.clients().cql());
    this.peerProblems = new PeerProblems(node);
    this.clusterRisks = new ClusterRisks(parts);
    this.machine = new MachineWatch(parts.watch().files().unwatched());
    this.last = recentLoad.now().to();
    this.noCompactionNanos = now;
  }

  /** Returns the thread that reads the counters. */
  public Executor thread() {
    return thread;
  }

  /** Returns the load of the last seconds. To be used on the thread. */
  RecentLoad recentLoad() {
    return recentLoad;
  }

  public Canaries canaries() {
    return canaries;
  }

  MachineWatch machine() {
    return machine;
  }

  /** Looks for problems since the last call. Called every ten seconds. */
  public void check() {
    EngineStatus storage = node.engine().status();
    storage.timestampsAbove(
        node.clock().wallMicros() + FUTURE_MICROS,
        future -> storage.usedPartitions(used -> thread.execute(() -> check(used, future))));
  }

  private void check(UsedPartitions used, Map<UUID, Long> futureTimestamps) {
    long now = node.clock().nanos();
    LoadTotals totals = recentLoad.now().to();
    List<RequestedPartition> withTombstones =
        parts.clients().cql().stats().stream()
            .map(ShardStats::takeTombstonePartition)
            .filter(Objects::nonNull)
            .toList();
    List<Problem> seen =
        new LoadProblems(new Load(last, totals), used, withTombstones, node.metadata()).find();
    last = totals;
    addSchemaDisagreement(seen);
    if (!node.life().isDraining()) {
      seen.addAll(peerProblems.find());
    }
    addLongCompaction(seen, now);
    addSlowedWrites(seen, totals.tables().keySet());
    addLargeData(seen, now);
    parts.features(MonitoredFeature.class).forEach(each -> seen.addAll(each.searchProblems()));
    parts.clients().backdatedWrites().retain(table -> node.metadata().isNamed(table));
    addFutureTimestamps(seen, futureTimestamps);

    Map<String, List<Problem>> byName = new TreeMap<>();
    seen.forEach(each -> byName.computeIfAbsent(each.name(), n -> new ArrayList<>()).add(each));
    byName.forEach((name, problems) -> found.put(name, new Found(now + REPORTED_NANOS, problems)));
    addDiskErrors(now);
    found.values().removeIf(each -> now - each.untilNanos() >= 0);
    recent = found.values().stream().flatMap(each -> each.problems().stream()).toList();
    wasLeaderless = isLeaderless();
    machine.check(node.clock().nanos());
    List<Problem> starved =
        Optional.ofNullable(machine.pressure()).flatMap(MachineWaits::starvation).stream().toList();
    ofSurroundings =
        Stream.concat(clusterRisks.find().stream(), starvation.among(starved).stream()).toList();
  }

  /**
   * Reports nodes that have had the same old version of the schema at two looks. A node that is
   * behind for a moment is not a problem.
   */
  private void addSchemaDisagreement(List<Problem> problems) {
    UUID own = node.metadata().schemaVersion();
    Map<UUID, UUID> others = new TreeMap<>();
    List<String> behind = new ArrayList<>();
    for (Member member : node.membership().members()) {
      UUID version = member.schemaVersion();
      if (version != null && !version.equals(own) && node.isAlive(member.hostId())) {
        others.put(member.hostId(), version);
        if (version.equals(lastVersions.get(member.hostId()))) {
          behind.add(member.endpoint().brief());
        }
      }
    }
    lastVersions = others;
    if (!behind.isEmpty() && !node.life().isDraining()) {
      problems.add(
          Alert.SCHEMA_DISAGREEMENT.because(
              String.join(", ", behind)
                  + (behind.size() == 1 ? " has" : " have")
                  + " a different schema version"));
    }
  }

  private void addLongCompaction(List<Problem> problems, long now) {
    if (node.engine().maintenance().stats().pending() == 0) {
      noCompactionNanos = now;
    } else if (now - noCompactionNanos >= LONG_COMPACTION_NANOS) {
      problems.add(
          Alert.COMPACTION_BEHIND.because("compactions have been pending for over an hour"));
    }
  }

  private void addSlowedWrites(List<Problem> problems, Set<UUID> tables) {
    Map<UUID, Long> waitedNanos = new HashMap<>();
    SortedSet<String> slowed = new TreeSet<>();
    for (UUID id : tables) {
      WritePacer.Status pace = node.engine().writePacer().status(id);
      if (pace != null && pace.waitedNanos() > 0) {
        waitedNanos.put(id, pace.waitedNanos());
        if (pace.waitedNanos() - lastWaitedNanos.getOrDefault(id, 0L) >= SLOWED_NANOS) {
          slowed.add(describe(pace));
        }
      }
    }
    lastWaitedNanos = waitedNanos;
    slowed.stream().limit(MAX_OF_A_KIND).map(Alert.WRITES_SLOWED::because).forEach(problems::add);
  }

  private String describe(WritePacer.Status pace) {
    String cause =
        switch (pace.cause()) {
          case COMPACTION -> "compaction is behind";
          case GARBAGE -> "overwritten rows fill the disk faster than compaction removes them";
          case FLUSH -> "the memtables fill faster than they are flushed";
          case COMMIT_LOG -> "the disk cannot write the commit log any faster";
        };
    String table = Objects.toString(node.metadata().table(pace.tableId()), "an internal table");
    return "writes to " + table + " are slowed down, because " + cause;
  }

  /** Updates the guardrails for stored data, and reports the first violation of each table. */
  private void addLargeData(List<Problem> problems, long now) {
    Set<UUID> tables = new HashSet<>();
    for (Violation each : parts.clients().largeData().update(node.metadata(), now)) {
      if (tables.size() < MAX_OF_A_KIND && tables.add(each.table().id())) {
        problems.add(
            Alert.LARGE_DATA.because(each.problem(node.metadata().roles().ofAllViewers())));
      }
    }
  }

  private void addFutureTimestamps(List<Problem> problems, Map<UUID, Long> greatestMicros) {
    ClusterMetadata metadata = node.metadata();
    greatestMicros.keySet().stream()
        .filter(id -> metadata.isNamed(id) && InternalTable.of(id) == null)
        .map(id -> Objects.requireNonNull(metadata.table(id)))
        .limit(MAX_OF_A_KIND)
        .map(table ->
            "%s has timestamps in the future, up to %d; new writes to those cells are ignored"
                .formatted(table, greatestMicros.get(table.id())))
        .forEach(what -> problems.add(Alert.FUTURE_TIMESTAMPS.because(what)));
  }

  private void addSetAsideWork(List<Problem> problems) {
    List<SetAsideWork> all = node.engine().status().setAsideWork();
    for (SetAsideWork work : all.subList(0, Math.min(all.size(), MAX_OF_A_KIND))) {
      problems.add(Alert.WORK_SET_ASIDE.because(place(work) + work.what()));
    }
  }

  private String place(SetAsideWork work) {
    UUID id = work.tableId();
    TableMetadata table = id == null ? null : node.metadata().table(id);
    if (table == null) {
      return id == null ? "" : "table " + id + ": ";
    }
    byte[] key = work.partitionKey();
    return table
        + (key == null
            ? ""
            : ", partition " + KeyText.of(table, key, node.metadata().roles().ofAllViewers()))
        + ": ";
  }

  /** Reports an error of the disk for an hour, because such errors may be rare. */
  private void addDiskErrors(long now) {
    long errors = parts.watch().files().errors();
    if (errors > lastDiskErrors) {
      Problem problem =
          Alert.DISK_ERRORS.because(
              "a disk operation failed: " + parts.watch().files().lastError());
      found.put(problem.name(), new Found(now + DISK_ERROR_NANOS, List.of(problem)));
    }
    lastDiskErrors = errors;
  }

  private boolean isLeaderless() {
    return node.ring().raft().status().leader() == null;
  }

  /** Returns the problems of this node that show without a comparison of counters. */
  public List<Problem> ofThisMoment() {
    List<Problem> problems = parts.watch().problems(node.engine(), node.ring().raft().status());
    if (node.life().state() == NodeState.DRAINED) {
      problems.addFirst(
          Alert.NODE_NOT_READY.because(
              "this node was drained: it serves no requests until it is restarted"));
    }
    String obstacle = parts.metadataRing().votingRight().obstacle();
    if (obstacle != null) {
      problems.add(Alert.NODE_NOT_READY.because(obstacle));
    }
    problems.addAll(parts.identity().problems());
    if (node.life().isNormal() && !parts.isServing()) {
      problems.add(
          Alert.NODE_NOT_READY.because(
              "the port for clients is closed; 'nodetool enablebinary' opens it"));
    }
    String wrongClock = parts.data().clock().problem();
    if (wrongClock != null) {
      problems.add(Alert.CLOCK_WRONG.because(wrongClock));
    }
    problems.addAll(parts.tlsKeys().problems());
    parts.features(MonitoredFeature.class).forEach(each -> problems.addAll(each.ownProblems()));
    addSetAsideWork(problems);
    return problems;
  }

  /** Returns the problems of this node alone, with all failures of its disk since the start. */
  public List<Problem> ofThisNode() {
    List<Problem> problems = ofThisMoment();
    recent.stream()
        .filter(each -> !each.name().equals(Alert.DISK_ERRORS.alert()))
        .forEach(problems::add);
    return problems;
  }

  /** Returns the problems on which an operator has to act now, critical ones first. */
  public List<Problem> all() {
    List<Problem> problems = new ArrayList<>();
    ofThisMoment().stream()
        .filter(each -> !each.name().equals(Alert.DISK_ERRORS.alert()))
        .forEach(problems::add);
    problems.addAll(recent);
    if (parts.watch().space().usableShare() < LITTLE_SPACE) {
      problems.add(Alert.DISK_SPACE_LOW.because("less than 10% of the disk is free"));
    }
    if (!node.life().isDraining()) {
      // A node that was drained does not follow the state of the others.
      problems.addAll(ofSurroundings);
      addDownNodes(problems);
      addOldHints(problems);
      addMissedWrites(problems);
      addGivenUpWrites(problems);
      addWaitingPurge(problems);
      addLateRepair(problems);
      addCanaries(problems);
      parts.features(MonitoredFeature.class).forEach(it -> problems.addAll(it.clusterProblems()));
      if (wasLeaderless && isLeaderless()) {
        problems.add(
            Alert.NO_METADATA_LEADER.because(
                "the metadata ring has no leader, so the schema and topology cannot" + " change"));
      }
    }
    problems.sort(Comparator.comparing(Problem::isCritical).reversed());
    return problems;
  }

  private void addCanaries(List<Problem> problems) {
    CanaryReport.Loss loss = canaries.report().loss();
    if (loss != null) {
      problems.add(
          Alert.CANARY_LOST.because(
              "a QUORUM read missed a write that a quorum had acknowledged; the"
                  + " replicas of the row are "
                  + String.join(", ", loss.replicas())));
    }
    if (canaries.report().isLate()) {
      problems.add(
          Alert.CANARY_LATE.because(
              "QUORUM requests through this node are failing or taking over a second"));
    }
  }

  private void addDownNodes(List<Problem> problems) {
    List<String> down =
        node.metadata().members().stream()
            .filter(info -> !node.isAlive(info.hostId()))
            .map(info -> info.internode().brief())
            .toList();
    if (down.isEmpty()) { // they may have returned since the last check
      problems.removeIf(each -> each.name().equals(Alert.QUORUM_AT_RISK.alert()));
    } else {
      problems.add(
          Alert.NODE_DOWN.because(
              String.join(", ", down)
                  + (down.size() == 1 ? " is down or unreachable" : " are down or unreachable")));
    }
  }

  private void addOldHints(List<Problem> problems) {
    ClusterMetadata metadata = node.metadata();
    long nowMillis = node.clock().wallMillis();
    for (Target target : parts.data().hints().stats().targets()) {
      long ageMillis = target.hints() == 0 ? 0 : nowMillis - target.oldestMillis();
      NodeInfo info = metadata.member(target.target());
      if (ageMillis > LAG_MILLIS && info != null && node.isAlive(info.hostId())) {
        problems.add(
            Alert.REPLICA_LAGS.because(
                info.internode().brief()
                    + " is up, but has not caught up with its hints for over two minutes"));
      }
      if (ageMillis > OLD_HINT_MILLIS) {
        problems.add(
            Alert.HINTS_WAITING.because(
                "this node has held hints for "
                    + (info == null ? target.target() : info.internode().brief())
                    + " for more than an hour"));
      }
    }
  }

  private void addGivenUpWrites(List<Problem> problems) {
    List<String> tables = new ArrayList<>();
    parts
        .data()
        .onlyCopies()
        .givenUp()
        .forEach((table, count) -> tables.add(count + " to " + table));
    if (!tables.isEmpty()) {
      problems.add(
          Alert.WRITES_GIVEN_UP.because(
              "writes from hints or logged batches were given up, and may be lost: "
                  + SomeNames.of(tables)));
    }
  }

  private void addWaitingPurge(List<Problem> problems) {
    ClusterMetadata metadata = node.metadata();
    RepairRounds rounds = metadata.repairRounds();
    long hours = TimeUnit.SECONDS.toHours(rounds.secondsOfHintWait());
    if (hours >= LONG_PURGE_WAIT_HOURS) {
      List<String> absent = RepairStatus.hosts(metadata, rounds.newest().absent());
      problems.add(
          Alert.PURGE_WAITS.because(
              (rounds.hintWait().isWaiting()
                      ? "all tables"
                      : "the tables with writes at ANY or logged batches")
                  + " have kept their new tombstones for "
                  + hours
                  + " hours, because "
                  + (absent.isEmpty() ? "a node" : SomeNames.of(absent))
                  + " may have undelivered hints or logged batches"));
    }
  }

  private void addLateRepair(List<Problem> problems) {
    String ahead = parts.repair().rounds().horizonProblem();
    if (ahead != null) {
      problems.add(Alert.HORIZON_AHEAD.because(ahead));
    }
    if (parts.repair().rounds().isLate()) {
      ClusterMetadata metadata = node.metadata();
      List<String> awaited =
          RepairStatus.hosts(metadata, metadata.repairRounds().newest().awaited());
      problems.add(
          Alert.REPAIR_LATE.because(
              "the replicas have not been compared for "
                  + TimeUnit.SECONDS.toHours(parts.repair().rounds().lagSeconds())
                  + " hours"
                  + (awaited.isEmpty() ? "" : "; waiting for " + String.join(", ", awaited))));
    }
  }

  /** Reports nodes that are down and lack writes for which no hints are left. */
  private void addMissedWrites(List<Problem> problems) {
    List<UUID> down =
        parts.data().lacking().all().stream()
            .filter(host -> !node.isAlive(host)) // a live node gets the writes soon
            .toList();
    List<String> lacking = RepairStatus.hosts(node.metadata(), down);
    if (!lacking.isEmpty()) {
      problems.add(
          Alert.HINTS_REFUSED.because(
              String.join(", ", lacking)
                  + (lacking.size() == 1 ? " has missed writes" : " have missed writes")
                  + " that no hints cover"));
    }
  }
}

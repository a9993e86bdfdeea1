package io.quorate.simulation;

import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Callback;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Placement;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftStatus;
import io.quorate.simulation.cluster.AgingRows;
import io.quorate.simulation.cluster.Chores;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.simulation.model.RowLives;
import io.quorate.sstable.compaction.Maintenance;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leads one cluster through a random sequence of episodes, while clients write and delete {@link
 * AgingRows}. Most episodes last until the purge horizon has passed their beginning. So each one
 * meets the old copies that the earlier ones have left: in hints, batch logs, commit logs,
 * registers, auto snapshots, and the files of former owners.
 *
 * <p>In most runs, another table gets a trickle of writes all the time. It keeps the current
 * segment of each commit log alive, with the records of rows that were flushed long ago.
 */
final class LongLife implements Actor {
  private static final int EPISODES = 6;
  private static final int OFF_SECONDS = 1_800;
  private static final String KEYSPACE = AgingRows.KEYSPACE;
  private static final String TRICKLE = "trickle";

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final Story story;
  private final AgingRows rows;
  private final String creation;

  private boolean isQuiet;
  private int factor;

  /** The kinds of episodes. */
  private enum Episode {
    /** A node is down or cut off until the horizon has passed its departure. */
    ABSENCE(4),
    /** The keyspace gets another number of replicas. */
    NEW_REPLICATION(2),
    /** The keyspace has fewer replicas until their tombstones are purged, and then three. */
    FEWER_REPLICAS(4),
    /** A node has other tokens until tombstones are purged, and then its old ones. */
    OTHER_TOKENS(1),
    /** A node joins or leaves. */
    OTHER_MEMBERS(1),
    /** A node loses its disk, and is replaced. */
    LOST_DISK(1),
    /** A replica misses writes. Then the table is truncated or dropped, and that is undone. */
    UNDO(4),
    /** Only the trickle goes on, until tombstones are purged. */
    QUIET_TIME(1),
    /** All nodes are switched off for half an hour. So Paxos registers and tombstones grow old. */
    SWITCHED_OFF(1),
    /** The operator deletes snapshots, a master key, a column and hints. */
    CHORES(2),
    /** One node or all nodes crash. */
    CRASH(2);

    private final int weight;

    Episode(int weight) {
      this.weight = weight;
    }

    static Episode any(Randomness random) {
      return RandomQuery.any(
          Stream.of(values())
              .flatMap(each -> Stream.generate(() -> each).limit(each.weight))
              .toList(),
          random);
    }
  }

  LongLife(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.story = run.story;
    this.rows = new AgingRows(cluster, run.batchCopies, run.stream("aging rows"));
    this.factor = run.recipe.replicas();
    // Without read repair, the checks between the episodes heal nothing.
    this.creation =
        "CREATE TABLE IF NOT EXISTS %s (k int PRIMARY KEY, v int) WITH read_repair = '%s'%s"
            .formatted(
                AgingRows.TABLE,
                run.has(Setting.NO_READ_REPAIR) ? "NONE" : "BLOCKING",
                compaction(run.stream("compaction")));
  }

  private static String compaction(Randomness random) {
    return switch (random.nextInt(6)) {
      case 0 ->
          " AND compaction = {'class': 'TimeWindowCompactionStrategy',"
              + " 'compaction_window_unit': 'MINUTES', 'compaction_window_size': 1}";
      case 1 ->
          " AND compaction = {'class': 'UnifiedCompactionStrategy',"
              + " 'only_purge_repaired_tombstones': false} AND gc_grace_seconds = "
              + (OFF_SECONDS - 300);
      default -> "";
    };
  }

  @Override
  public void create(Simulation run) {
    story.tell(creation);
    run.schema.create(KEYSPACE, List.of(creation));
    execute("CREATE KEYSPACE IF NOT EXISTS " + TRICKLE + " WITH replication = " + replication(3));
    execute("CREATE TABLE IF NOT EXISTS " + TRICKLE + ".t (k int PRIMARY KEY)");
  }

  @Override
  public void begin(Simulation run) {
    run.afterEachStep(host -> {
      RunningNode node = cluster.process(host);
      if (node != null) {
        node.parts().data().onlyCopies().watch(rows::givenUp);
      }
    });
    run.repeat(
        700,
        () -> {
          if (!isQuiet) {
            rows.send();
          }
        });
    // Three crashes during comparisons pause the rounds of a node.
    run.repeat(60_000, () -> cluster.serving().forEach(run.liveness::resumePausedWork));
    Randomness random = run.stream("trickle");
    if (random.nextInt(5) > 0) {
      run.repeat(2_000, () -> trickle(RandomQuery.any(cluster.hosts(), random)));
      // A real trickle is so dense that each flush meets a write. Only these writes matter.
      SimulatedHost busy = RandomQuery.any(cluster.hosts(), random);
      busy.disk()
          .onCreate(file -> {
            if (file.toString().contains(".sst")) {
              run.after(0, () -> trickle(busy));
            }
          });
    }
  }

  /** Writes a row of the other table through one of its replicas. */
  private void trickle(SimulatedHost host) {
    if (!cluster.serves(host)) {
      return;
    }
    UUID hostId = cluster.node(host).core().hostId();
    Placement placement = cluster.metadata(host).placement();
    IntStream.range(0, 20)
        .filter(key -> placement.holders(TRICKLE, KeyedTables.token(key)).contains(hostId))
        .mapToObj(key -> "INSERT INTO " + TRICKLE + ".t (k) VALUES (" + key + ")")
        .findFirst()
        .ifPresent(
            cql -> new CqlClient(cluster).attempt(host, cql, ConsistencyLevel.ONE, () -> {}));
  }

  @Override
  public void lead(Simulation run) {
    run.runSeconds(5);
    for (int number = 1; number <= EPISODES && story.violations().isEmpty(); number++) {
      if (run.has(Fault.EPISODES)) {
        run.faults.strikeIfSelected(Fault.EPISODES + ":" + number, this::liveThrough);
      }
    }
  }

  private void liveThrough(Randomness random) {
    Episode episode = Episode.any(random);
    story.tell("episode: " + episode);
    story.count("episodes_" + episode.name().toLowerCase(Locale.ROOT));
    SimulatedHost victim = RandomQuery.any(cluster.hosts(), random);
    switch (episode) {
      case ABSENCE -> beAbsent(victim, random);
      case NEW_REPLICATION -> alter(1 + (factor + random.nextInt(2)) % 3);
      case FEWER_REPLICAS -> {
        alter(3);
        burst(random);
        alter(1 + random.nextInt(3) / 2);
        burst(random);
        purge();
        alter(3);
      }
      case OTHER_TOKENS -> moveAndReturn(victim, random);
      case OTHER_MEMBERS -> changeMembers(victim);
      case LOST_DISK -> loseDisk(victim, random);
      case UNDO -> undo(victim, random);
      case QUIET_TIME -> {
        isQuiet = true;
        purge();
        isQuiet = false;
      }
      case SWITCHED_OFF -> switchOff(random);
      case CHORES -> doChores(victim, random);
      case CRASH -> crash(victim, random);
    }
    if (random.nextInt(3) == 0) {
      crash(RandomQuery.any(cluster.hosts(), random), random);
    }
    settle();
    if (random.nextInt(2) == 0) {
      List<RowLives.Operation> due = rows.lives.stored();
      rows.lives.check(due, scan()).forEach(story::violate);
    }
  }

  // ---- episodes ----

  private void beAbsent(SimulatedHost victim, Randomness random) {
    if (random.nextInt(4) == 0) {
      alter(1); // so a hint is the only copy of some writes
    }
    if (random.nextInt(3) == 0) {
      missWrites(victim, random);
    }
    story.count("absences");
    if (random.nextInt(4) == 0) {
      int seconds = 15 + random.nextInt(10);
      run.faults.network.isolate(victim, 1_000 * seconds, random);
      run.runSeconds(seconds);
      compact();
      return;
    }
    stop(victim, random);
    purge();
    if (random.nextInt(4) == 0) {
      crash(RandomQuery.any(cluster.serving(), random), random);
    }
    start(victim);
  }

  private void alter(int replicas) {
    if (replicas != factor) {
      factor = replicas;
      execute("ALTER KEYSPACE " + KEYSPACE + " WITH replication = " + replication(replicas));
      settle();
      run.runSeconds(2);
    }
  }

  private void moveAndReturn(SimulatedHost victim, Randomness random) {
    List<Long> tokens = info(victim).tokens();
    move(victim, List.of(random.nextLong()));
    purge();
    move(victim, tokens);
  }

  private void move(SimulatedHost host, List<Long> tokens) {
    story.tell(host.name() + " moves to " + tokens);
    NodeInfo node = info(host);
    change(Transition.Kind.MOVE, node.movedTo(node.rack(), tokens));
    settle();
  }

  private void changeMembers(SimulatedHost victim) {
    if (cluster.hosts().size() == 3) {
      run.faults.ownership.join();
    } else {
      story.tell(victim.name() + " leaves");
      NodeInfo node = info(victim);
      cluster.mayFail(victim);
      change(Transition.Kind.LEAVE, node);
      await(
          victim.name() + " does not leave",
          () -> cluster.metadata().isRemoved(node.hostId()) && !cluster.serves(victim));
      cluster.retire(victim);
    }
    settle();
  }

  private void loseDisk(SimulatedHost victim, Randomness random) {
    // The hints of the victim must not arrive before its disk is lost.
    run.faults.network.loseWrites(RandomQuery.any(cluster.hosts(), random), random);
    run.runSeconds(3);
    pauseClients();
    // No repair round copies these writes in time. Only the victim may have some of their parts.
    for (int i = 0; i < 10 && cluster.serves(victim); i++) {
      rows.sendBatch(victim);
    }
    pauseClients();
    rows.beforeLossOfDisk(victim);
    story.tell(victim.name() + " loses its disk");
    cluster.retire(victim);
    run.faults.network.endMissedWrites();
    isQuiet = false;
    start(cluster.addReplacement(victim));
    settle();
  }

  private void undo(SimulatedHost victim, Randomness random) {
    int mistake = random.nextInt(5);
    if (factor == 1 && random.nextInt(3) > 0) {
      alter(3);
    }
    // A TRUNCATE is refused while a node is down.
    boolean isDown = mistake != 0 && random.nextInt(2) == 0;
    if (isDown) {
      stop(victim, random);
    } else {
      run.faults.network.loseWrites(victim, random);
    }
    run.runSeconds(3);
    burst(random); // no repair round brings these writes in time
    // An undo with --replace discards all later writes, so the application stops for it.
    boolean replaces = random.nextInt(6) == 0;
    if (replaces) {
      pauseClients();
    }
    rows.setMayBeMissing(true);
    switch (mistake) {
      case 0 -> execute("TRUNCATE " + AgingRows.TABLE);
      case 1 -> execute("DROP TABLE IF EXISTS " + AgingRows.TABLE);
      default -> execute("DROP KEYSPACE IF EXISTS " + KEYSPACE);
    }
    run.faults.network.endMissedWrites();
    if (isDown) {
      start(victim);
    }
    settle();
    if (mistake > 1 && random.nextInt(4) > 0) {
      factor = RandomQuery.any(List.of(1, 1, 1, 2, 3), random);
      execute(
          "CREATE KEYSPACE IF NOT EXISTS %s WITH replication = %s"
              .formatted(KEYSPACE, replication(factor)));
    }
    if (cluster.metadata().keyspace(KEYSPACE) != null && random.nextInt(4) > 0) {
      execute(creation);
    }
    if (random.nextInt(3) == 0) {
      purge();
    }
    restoreAutoSnapshots(replaces ? PresentRows.REPLACE : PresentRows.KEEP);
    rows.setMayBeMissing(false);
    isQuiet = false;
  }

  /** A statement that was repeated may have left two snapshots. */
  private void restoreAutoSnapshots(PresentRows present) {
    for (String name : SimulatedRestore.autoSnapshots(cluster)) {
      if (!name.startsWith("altered-")) {
        story.tell("restoring " + name);
        restore(SimulatedRestore.ofUndo(name, false, present));
      }
    }
    settle();
    SimulatedRestore.clear(cluster, _ -> true);
  }

  /**
   * An undo waits half a minute for hints. After many lost messages, the next attempt to deliver
   * them comes later. The undo then fails and names the hints, so the operator waits and repeats
   * it.
   */
  private void restore(RestoreRequest undo) {
    try {
      SimulatedRestore.run(cluster, undo);
    } catch (IllegalStateException e) {
      if (!String.valueOf(e.getMessage()).contains("undelivered hints")) {
        throw e;
      }
      story.count("repeated_undos");
      await("hints remain", () -> cluster.hosts().stream().noneMatch(cluster::hasHints));
      SimulatedRestore.run(cluster, undo);
    }
  }

  private void crash(SimulatedHost victim, Randomness random) {
    List<SimulatedHost> victims = random.nextInt(2) == 0 ? cluster.serving() : List.of(victim);
    story.count("crashes");
    victims.forEach(host -> stop(host, random));
    run.runSeconds(1);
    victims.forEach(this::start);
  }

  private void switchOff(Randomness random) {
    // A table that purges by age is safe only if no replica lacks a write for its grace period.
    isQuiet = true;
    purge();
    awaitHintsAndBatches();
    story.count("absences");
    cluster.hosts().forEach(host -> stop(host, random));
    run.runSeconds(OFF_SECONDS);
    cluster.hosts().forEach(this::start);
    isQuiet = false;
    settle();
    run.runSeconds(7); // each node sweeps its registers after 5 s
    compact();
  }

  private void doChores(SimulatedHost host, Randomness random) {
    Chores chores = new Chores(cluster, host);
    chores.takeAndDeleteSnapshots(KEYSPACE);
    chores.replaceMasterKey(random);
    execute("ALTER TABLE " + AgingRows.TABLE + " ADD IF NOT EXISTS w int");
    execute("ALTER TABLE " + AgingRows.TABLE + " DROP IF EXISTS w");
    SimulatedRestore.clear(cluster, _ -> true);
    run.faults.network.loseWrites(RandomQuery.any(cluster.hosts(), random), random);
    run.runSeconds(3);
    pauseClients();
    rows.beforeLossOfHints(host);
    chores.truncateHints();
    run.faults.network.endMissedWrites();
    isQuiet = false;
  }

  // ---- their steps ----

  /** Sends many requests at a moment that matters. More requests at all times would cost more. */
  private void burst(Randomness random) {
    for (int i = 0; i < 20; i++) {
      run.after(random.nextInt(500), rows::send);
    }
    run.runSeconds(1);
  }

  private void pauseClients() {
    isQuiet = true;
    await("a request does not end", rows::isIdle);
  }

  private void missWrites(SimulatedHost victim, Randomness random) {
    run.faults.network.loseWrites(victim, random);
    run.runSeconds(3);
    run.faults.network.endMissedWrites();
  }

  private void stop(SimulatedHost host, Randomness random) {
    if (random.nextInt(2) == 0) {
      story.tell(host.name() + " loses power");
      host.crash();
    } else {
      story.tell(host.name() + " is killed");
      host.kill();
    }
  }

  private void start(SimulatedHost host) {
    story.tell(host.name() + " starts");
    cluster.start(host);
  }

  /** Waits until the horizon has passed the writes of the next seconds. Then all nodes compact. */
  private void purge() {
    long seconds = (SimulatedWorld.EPOCH_MICROS + run.world.elapsedNanos() / 1_000) / 1_000_000 + 4;
    boolean hasAbsence = !cluster.hosts().stream().allMatch(SimulatedHost::isUp);
    run.await(
        Simulation.SETTLE_SECONDS,
        () -> {
          RepairRounds rounds = cluster.metadata().repairRounds();
          // While a node is down, the purge may wait for its hints.
          return rounds.horizonSeconds() >= seconds
              && (hasAbsence
                  || Math.min(
                          rounds.hintWait().horizonSeconds(),
                          rounds.marked().hintWait().horizonSeconds())
                      >= seconds);
        },
        () ->
            "the horizon stands still: "
                + cluster.metadata().repairRounds()
                + run.liveness.waiting());
    compact();
  }

  private void compact() {
    story.tell("all nodes compact");
    for (SimulatedHost host : cluster.serving()) {
      TableMetadata table = cluster.metadata(host).table(KEYSPACE, "t");
      if (table != null) {
        Maintenance maintenance = cluster.node(host).engine().maintenance();
        run.awaitEnd("a compaction", then -> maintenance.compact(table.id(), Callback.ended(then)));
      }
    }
  }

  /** Waits until all nodes serve with the same metadata, and no range moves. */
  private void settle() {
    await(
        "the cluster does not settle",
        () ->
            cluster.hosts().stream().allMatch(cluster::serves)
                && cluster.hasOneEpoch()
                && run.faults.operator.isIdle()
                && cluster.hosts().stream().allMatch(this::seesAllNodes)
                && cluster.hosts().stream().allMatch(this::knowsOnlyLiveVoters));
  }

  private boolean seesAllNodes(SimulatedHost host) {
    return cluster.metadata(host).nodes().stream()
        .allMatch(node -> cluster.node(host).coordinator().isAlive(node.hostId()));
  }

  /** While a lost node still votes, the next fault may take the majority of the metadata ring. */
  private boolean knowsOnlyLiveVoters(SimulatedHost host) {
    RaftStatus status = cluster.node(host).raft().status();
    List<PeerId> members =
        cluster.metadata(host).members().stream().map(node -> new PeerId(node.raftName())).toList();
    return status.outgoingVoters().isEmpty()
        && status.voters().size() >= 3
        && members.containsAll(status.voters());
  }

  private void await(String violation, BooleanSupplier condition) {
    run.await(Simulation.SETTLE_SECONDS, condition, () -> violation + ": " + run.liveness.states());
  }

  private NodeInfo info(SimulatedHost host) {
    return Objects.requireNonNull(cluster.metadata().node(cluster.node(host).core().hostId()));
  }

  private void change(Transition.Kind kind, NodeInfo node) {
    new Registers(cluster, new History())
        .change(MetadataChange.BeginTransition.of(kind, node, false));
  }

  private String replication(int replicas) {
    return run.has(Setting.NETWORK_TOPOLOGY)
        ? "{'class': 'NetworkTopologyStrategy', 'datacenter1': " + replicas + "}"
        : "{'class': 'SimpleStrategy', 'replication_factor': " + replicas + "}";
  }

  private void execute(String cql) {
    story.tell(cql);
    run.clients.execute(cql, ConsistencyLevel.ALL);
    await("the nodes do not get the schema", cluster::hasOneEpoch);
  }

  // ---- checks ----

  private Map<Integer, Integer> scan() {
    story.count("scans_of_aging_rows");
    Map<Integer, Integer> values = new TreeMap<>();
    for (List<String> row : run.clients.execute(AgingRows.SCAN, ConsistencyLevel.ALL)) {
      values.put(Integer.valueOf(row.getFirst()), Integer.valueOf(row.getLast()));
    }
    return values;
  }

  @Override
  public boolean isIdle() {
    return rows.isIdle();
  }

  @Override
  public void check(Simulation run) {
    awaitHintsAndBatches();
    rows.lives.checkEnd(scan()).forEach(story::violate);
    long givenUp = story.counted("given_up_writes");
    // A late copy of a message stores a completed batch again. Its report excuses no loss.
    if (givenUp > 0 && cluster.settings().purgeWaitsForHints && !run.has(Fault.LATE_COPIES)) {
      story.violate("writes are given up although the purge waits for them: " + givenUp);
    }
    story.count("lived_seconds", run.world.elapsedNanos() / 1_000_000_000);
  }

  private void awaitHintsAndBatches() {
    await(
        "hints or batches remain",
        () ->
            cluster.hosts().stream().noneMatch(host -> cluster.hasHints(host) || hasBatches(host)));
  }

  private boolean hasBatches(SimulatedHost host) {
    BatchLog log = cluster.node(host).parts().data().batches();
    return run.<Boolean>resultAt(
            host, "a read of the batch log", then -> log.replay().hasBefore(Long.MAX_VALUE, then))
        || log.replay().hasIncomplete();
  }
}

package io.quorate.simulation;

import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.environment.simulated.SimulatedWorld.SimulationFailure;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.Replication;
import io.quorate.metadata.Transition;
import io.quorate.node.RunningNode;
import io.quorate.node.metadata.VoterPolicy;
import io.quorate.node.ownership.OwnershipPolicy;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.raft.RaftRole;
import io.quorate.raft.SafetyChecker;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.History.Kind;
import io.quorate.simulation.History.Outcome;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A simulation of a changing cluster of three to nine nodes, in one or three racks. Nodes join and
 * leave while clients write and read, the schema changes, the leadership of the metadata ring
 * moves, and faults are injected. Then the cluster heals and must work.
 *
 * <p>{@link MetadataChecker} checks the metadata after each step. At the end these checks follow:
 *
 * <ul>
 *   <li>No acknowledged QUORUM write is lost, and no QUORUM read was stale.
 *   <li>While no node dies for good, ONE and ALL find the writes of each other.
 *   <li>The replicas agree.
 *   <li>Each counter has all acknowledged increments, and none that was refused.
 *   <li>The history of the metadata register is linearizable.
 *   <li>All changes have been completed.
 * </ul>
 */
public final class ShapeSimulation {
  private static final int MIN_NODES = 3;
  private static final int SPARSE_NODES = 5;
  private static final int CLIENTS = 4;
  private static final int REGISTERS_PER_CLIENT = 12;
  private static final int REGISTERS = CLIENTS * REGISTERS_PER_CLIENT;
  private static final long WORK_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long LEADER_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * A node that leaves has up to a minute to transfer its hints, and another one may wait for it.
   */
  private static final long SETTLE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(240);

  private static final long CONVERGE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  /** The consistency levels whose replica sets always overlap. */
  private static final Set<ConsistencyLevel> STRONG =
      EnumSet.of(ConsistencyLevel.QUORUM, ConsistencyLevel.ALL);

  private final SimulatedWorld world;
  private final Story story;
  private final History history = new History();
  private final SimulatedCluster cluster;
  private final Registers registers;
  private final Counters counters;
  private final MetadataRegister metadataRegister;
  private final ConditionalRegisters conditional;
  private final MetadataChecker watch;
  private final SchemaClient schema;
  private final Operator operator;
  private final Faults faults;
  private final List<String> violations = new ArrayList<>();
  private final int nodes;
  private final int racks;

  /** One token per node and few replicas, so that many ownership changes do not overlap. */
  private final boolean isSparse;

  private final int replicationFactor;
  private final boolean hasWitness;

  /** Whether the number of replicas changes while clients work. */
  private final boolean altersReplication;

  /** True if nodes die for good. Their writes at ONE may then be lost. */
  private final boolean kills;

  private boolean working = true;
  private boolean isHealing;
  private int altered;
  private long leaderAfterNanos = -1;
  private long settledAfterNanos = -1;
  private long convergedAfterNanos = -1;

  /** The negative controls. The checkers must detect each of them. */
  public enum Control {
    NONE(Flaw.NONE, 0),
    NO_FENCE(Flaw.NO_FENCE, 1),
    COUNTS_OWNERS_BEFORE(Flaw.COUNTS_OWNERS_BEFORE, 1),
    COUNTS_OWNERS_AFTER(Flaw.COUNTS_OWNERS_AFTER, 1),
    FETCHES_NOTHING(Flaw.FETCHES_NOTHING, 3),
    /** Clients repeat increments of counters after a timeout. */
    REPEATS_INCREMENTS(Flaw.NONE, 0),
    /** Metadata are read without requesting the read index from the ring. */
    READS_OLD_METADATA(Flaw.NONE, 0);

    private final Flaw flaw;

    /** The replication factor; 0: random. With 1, no other replica can hide the error. */
    private final int copies;

    Control(Flaw flaw, int copies) {
      this.flaw = flaw;
      this.copies = copies;
    }
  }

  /**
   * The result of a run.
   *
   * @param violations descriptions of the failed checks; empty when all have passed
   * @param traceHash equal for two runs with the same seed
   * @param conditionalHistories the operations on each register of the conditional updates
   * @param shapes the number of completed ownership changes, by kind, and of metadata snapshots
   * @param leaderAfterMillis the time until the metadata ring had a leader after healing; -1: never
   * @param settledAfterMillis the time until all nodes served and no change was running; -1: never
   * @param convergedAfterMillis the further time until all hints were delivered; -1: never
   * @param story a log of the run, one line per event
   */
  public record Verdict(
      long seed,
      List<String> violations,
      long traceHash,
      long acknowledgedWrites,
      long unknownWrites,
      long reads,
      long metadataOperations,
      long conditionalUpdates,
      List<List<Linearizability.Operation>> conditionalHistories,
      long schemaChanges,
      SortedMap<String, Integer> shapes,
      long crashes,
      long cuts,
      long leaderAfterMillis,
      long settledAfterMillis,
      long convergedAfterMillis,
      List<String> story) {}

  private ShapeSimulation(long seed, Control control) {
    world = new SimulatedWorld(seed);
    story = new Story(world);
    isSparse = control == Control.NONE && world.random().nextInt(3) == 0;
    replicationFactor = control.copies > 0 ? control.copies : drawReplicationFactor();
    racks = control == Control.NONE && world.random().nextInt(3) == 0 ? 3 : 1;
    int fewest = isSparse ? SPARSE_NODES : Math.max(MIN_NODES, replicationFactor);
    nodes = fewest + world.random().nextInt(4);
    cluster = new SimulatedCluster(world, nodes);
    for (int i = 0; i < nodes; i++) {
      cluster.setRack(cluster.hosts().get(i), "rack" + (i % racks + 1));
      cluster.giveName(cluster.hosts().get(i));
    }
    hasWitness = world.random().nextInt(4) == 0;
    cluster.setSnapshotInterval(
        world.random().nextInt(2) == 0 ? 10_000 : 10 + world.random().nextInt(40));
    cluster.setVoterPolicy(
        new VoterPolicy(0, TimeUnit.SECONDS.toMillis(2 + world.random().nextInt(60))));
    cluster.setOwnershipPolicy(new OwnershipPolicy(1_000L << world.random().nextInt(3), 0));
    cluster.filterMessaging((host, messaging) ->
        control.flaw == Flaw.NONE
            ? messaging
            : new FlawedMessaging(messaging, cluster, host, control.flaw));
    registers = new Registers(cluster, history);
    counters = new Counters(cluster, control == Control.REPEATS_INCREMENTS);
    metadataRegister = new MetadataRegister(cluster, control != Control.READS_OLD_METADATA);
    conditional = new ConditionalRegisters(cluster);
    watch = new MetadataChecker(cluster);
    cluster.setTokensPerNode(isSparse ? 1 : 8);
    schema = new SchemaClient(cluster, isSparse ? replicationFactor : 3);
    int minNodes = Math.max(MIN_NODES, replicationFactor);
    kills = control != Control.NONE || world.random().nextInt(4) != 0;
    operator = new Operator(cluster, minNodes, racks, kills, story);
    faults = new Faults(cluster, 1_000 << world.random().nextInt(4), operator::isWanted, story);
    altersReplication = control == Control.NONE && world.random().nextInt(3) == 0;
  }

  private Replication replication(int factor) {
    return racks == 1
        ? new Replication.Simple(factor)
        : new Replication.NetworkTopology(new TreeMap<>(Map.of("datacenter1", factor)));
  }

  /** Changes the number of replicas of all rows at a random node, now and then. */
  private void alterReplication() {
    world.after(
        TimeUnit.MILLISECONDS.toNanos(1_000 + world.random().nextInt(8_000)),
        () -> {
          List<SimulatedHost> hosts = cluster.dataHosts();
          SimulatedHost host = hosts.get(world.random().nextInt(hosts.size()));
          int factor = 1 + world.random().nextInt(isSparse ? 2 : Math.max(3, replicationFactor));
          if (!working || isHealing) {
            return;
          }
          if (cluster.serves(host)) {
            story.tell("ALTER KEYSPACE: " + factor + " replicas");
            registers.attempt(
                host,
                new MetadataChange.AlterKeyspace(
                    Registers.KEYSPACE, replication(factor), true, SyncMode.DEFAULT),
                outcome -> altered += outcome == Outcome.OK ? 1 : 0);
          }
          alterReplication();
        });
  }

  private int drawReplicationFactor() {
    if (isSparse) {
      return 1 + world.random().nextInt(2);
    }
    return switch (world.random().nextInt(8)) {
      case 0 -> 1;
      case 1 -> 2;
      case 2, 3 -> 5;
      default -> 3;
    };
  }

  /** Runs the simulation with one seed. */
  public static Verdict run(long seed) {
    return run(seed, Control.NONE);
  }

  /** Runs the simulation with one seed and a negative control. */
  public static Verdict run(long seed, Control control) {
    return new ShapeSimulation(seed, control).run();
  }

  private Verdict run() {
    try {
      begin();
      disturb();
      heal();
      check();
    } catch (SimulationFailure | SafetyChecker.Violation | IllegalStateException e) {
      violations.add(String.valueOf(e.getMessage()));
    }
    violations.forEach(story::tell);
    return new Verdict(
        world.seed(),
        violations,
        world.traceHash(),
        history.count(Kind.WRITE, null, Outcome.OK),
        history.count(Kind.WRITE, null, Outcome.UNKNOWN),
        history.count(Kind.READ, null, Outcome.OK),
        metadataRegister.history().size(),
        conditional.applied(),
        conditional.histories(),
        schema.changes(),
        shapes(),
        faults.crashes(),
        faults.cuts(),
        millis(leaderAfterNanos),
        millis(settledAfterNanos),
        millis(convergedAfterNanos),
        story.lines());
  }

  private SortedMap<String, Integer> shapes() {
    SortedMap<String, Integer> shapes = new TreeMap<>(operator.done());
    shapes.putAll(watch.changes());
    shapes.put("REPLICATION_ALTERED", altered);
    shapes.put("SNAPSHOT_TAKEN", watch.snapshotsTaken());
    shapes.put("SNAPSHOT_INSTALLED", watch.snapshotsInstalled());
    shapes.values().removeIf(count -> count == 0);
    return shapes;
  }

  private static long millis(long nanos) {
    return nanos < 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  private void begin() {
    story.tell(
        nodes
            + " nodes in "
            + racks
            + " racks, "
            + replicationFactor
            + " replicas"
            + (isSparse ? ", a token a node" : ""));
    world.afterEachStep(watch::look);
    cluster.startAll();
    registers.create(replication(replicationFactor));
    registers.change(MetadataRegister.creation());
    registers.change(ConditionalRegisters.creation());
    registers.change(Counters.creation());
    if (hasWitness) {
      SimulatedHost witness = cluster.addHost();
      story.tell(witness.name() + " is a witness");
      cluster.makeWitness(witness);
      cluster.start(witness);
    }
  }

  /** Starts clients and faults. Some seeds have slow links, so that changes overtake requests. */
  private void disturb() {
    if (world.random().nextInt(3) == 0) {
      story.tell("links are slow");
      world.links().latency(TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(12));
    }
    world.links().unreliable(0.01, 0.01, 0.02);
    for (int client = 0; client < CLIENTS; client++) {
      new Client(client).work();
    }
    counters.work();
    metadataRegister.begin(3);
    conditional.begin(4);
    schema.begin();
    if (altersReplication) {
      alterReplication();
    }
    faults.begin();
    operator.begin();
    world.runFor(WORK_NANOS);
  }

  private void heal() {
    story.tell("everything heals");
    isHealing = true;
    faults.end();
    schema.end();
    operator.end();
    long begin = world.nowNanos();
    if (within(LEADER_LIMIT_NANOS, this::hasLeader)) {
      leaderAfterNanos = world.nowNanos() - begin;
    } else {
      violations.add("the metadata ring has no leader");
    }
    if (within(SETTLE_LIMIT_NANOS, () -> operator.isIdle() && allServe())) {
      settledAfterNanos = world.nowNanos() - begin;
    } else {
      violations.add("the cluster does not settle: " + states());
    }
    working = false;
    counters.end();
    metadataRegister.end();
    conditional.end();
    world.runFor(TimeUnit.SECONDS.toNanos(5));
  }

  private boolean within(long nanos, BooleanSupplier condition) {
    long until = world.nowNanos() + nanos;
    while (!condition.getAsBoolean()) {
      if (world.nowNanos() >= until) {
        return false;
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(100));
    }
    return true;
  }

  private boolean hasLeader() {
    for (SimulatedHost host : cluster.hosts()) {
      RunningNode node = cluster.process(host);
      if (node != null && node.raft().status().role() == RaftRole.LEADER) {
        return true;
      }
    }
    return false;
  }

  private boolean allServe() {
    return cluster.hosts().stream().filter(operator::isWanted).allMatch(cluster::serves);
  }

  private String states() {
    StringBuilder states = new StringBuilder();
    for (SimulatedHost host : cluster.hosts()) {
      RunningNode node = cluster.process(host);
      states.append(host.name()).append(' ').append(host.isUp() ? cluster.state(host) : "down");
      if (cluster.failure(host) != null) {
        states.append(", failed: ").append(cluster.failure(host));
      }
      if (node != null && node.state() == NodeState.NORMAL) {
        var metadata = node.coordinator().metadata();
        states.append(" at epoch ").append(metadata.epoch());
        for (Transition transition : metadata.transitions()) {
          states.append(", ").append(transition.describe()).append(' ').append(transition.step());
          states.append(", awaited ").append(transition.awaited());
          states.append(", receivers ").append(transition.receivers());
        }
        states.append(", newcomers ").append(metadata.newcomers().keySet());
        states.append(", behind ").append(metadata.missed().nodes());
      }
      states.append("; ");
    }
    return states.toString();
  }

  private void check() {
    if (settledAfterNanos >= 0) {
      long begin = world.nowNanos();
      if (within(CONVERGE_LIMIT_NANOS, this::hintsAreDelivered)) {
        convergedAfterNanos = world.nowNanos() - begin;
      } else {
        violations.add("hints are not delivered");
      }
      checkAcknowledged();
      checkAgreement();
      violations.addAll(counters.violations());
      checkMembers();
    }
    violations.addAll(history.anomalies(STRONG));
    checkOneWithAll();
    if (!metadataRegister.isLinearizable()) {
      violations.add("the metadata register is not linearisable: " + metadataRegister.history());
    }
    List<Linearizability.Operation> anomaly = conditional.anomaly();
    if (anomaly != null) {
      violations.add("a register of conditional updates is not linearisable: " + anomaly);
    }
  }

  /** Checks that ONE and ALL overlap, unless a replica was given up while it was down. */
  private void checkOneWithAll() {
    if (!kills && !watch.changes().containsKey("LEFT_WHILE_DOWN")) {
      Stream.concat(
              history.staleReads(ConsistencyLevel.ONE, ConsistencyLevel.ALL).stream(),
              history.staleReads(ConsistencyLevel.ALL, ConsistencyLevel.ONE).stream())
          .forEach(read -> violations.add("stale read, although R + W > N: " + read));
    }
  }

  /**
   * Checks that a read from all replicas returns every acknowledged write. It repairs the replicas.
   */
  private void checkAcknowledged() {
    Map<Integer, Long> acknowledged = history.acknowledged(STRONG);
    for (int register = 0; register < REGISTERS; register++) {
      long found = -1;
      for (int attempt = 0; attempt < 20 && found < 0; attempt++) {
        List<SimulatedHost> hosts = cluster.dataHosts();
        SimulatedHost host = hosts.get(attempt % hosts.size());
        found = readNow(host, register, ConsistencyLevel.ALL);
      }
      long written = acknowledged.getOrDefault(register, 0L);
      if (found < written) {
        violations.add(
            "acknowledged write lost: register "
                + register
                + " was written "
                + written
                + ", all replicas together have "
                + found);
      }
    }
  }

  /** Reads a register. Returns -1 when the read fails. */
  private long readNow(SimulatedHost host, int register, ConsistencyLevel level) {
    long[] found = {-2};
    registers.read(
        -1,
        host,
        register,
        level,
        operation -> found[0] = operation.outcome() == Outcome.OK ? operation.value() : -1);
    world.runUntil(() -> found[0] != -2, TimeUnit.SECONDS.toNanos(10));
    if (found[0] == -1) {
      world.runFor(TimeUnit.SECONDS.toNanos(1));
    }
    return found[0];
  }

  /** Returns whether no node has hints for current or former members of the cluster. */
  private boolean hintsAreDelivered() {
    return cluster.hosts().stream()
        .allMatch(host -> {
          ClusterMetadata metadata = cluster.node(host).coordinator().metadata();
          return cluster.node(host).parts().hints().stats().targets().stream()
              .map(HintStats.Target::target)
              .noneMatch(target -> metadata.member(target) != null || metadata.isRemoved(target));
        });
  }

  /** Checks the replicas with reads at ONE. This is sufficient after all rows were read at ALL. */
  private void checkAgreement() {
    for (int register = 0; register < REGISTERS; register++) {
      Set<Long> seen = new TreeSet<>(seenAt(register).values());
      if (seen.size() != 1 || seen.contains(-1L)) {
        violations.add("the replicas of register " + register + " differ: " + seenAt(register));
      }
    }
  }

  /** The result of a read at ONE for each host; -1 when it fails. */
  private SortedMap<String, Long> seenAt(int register) {
    SortedMap<String, Long> seen = new TreeMap<>();
    for (SimulatedHost host : cluster.dataHosts()) {
      seen.put(host.name(), readNow(host, register, ConsistencyLevel.ONE));
    }
    return seen;
  }

  /** Checks that every node takes part in the metadata ring and has the same metadata. */
  private void checkMembers() {
    boolean agreed =
        within(
            TimeUnit.SECONDS.toNanos(10),
            () ->
                cluster.hosts().stream()
                        .map(host -> cluster.node(host).coordinator().metadata().epoch())
                        .distinct()
                        .count()
                    == 1);
    if (!agreed) {
      violations.add("not all nodes have the latest metadata: " + states());
    }
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.node(host).raft().core() == null) {
        violations.add(host.name() + " has left the metadata ring");
      }
    }
  }

  /** Writes its own registers and reads those of all clients, each time at a random node. */
  private final class Client {
    private final int number;
    private final long[] written = new long[REGISTERS_PER_CLIENT];

    Client(int number) {
      this.number = number;
    }

    void work() {
      if (!working) {
        return;
      }
      List<SimulatedHost> hosts = cluster.dataHosts();
      SimulatedHost host = hosts.get(world.random().nextInt(hosts.size()));
      ConsistencyLevel level =
          switch (world.random().nextInt(10)) {
            case 0 -> ConsistencyLevel.ONE;
            case 1 -> ConsistencyLevel.ALL;
            default -> ConsistencyLevel.QUORUM;
          };
      if (world.random().nextInt(2) == 0) {
        int own = world.random().nextInt(REGISTERS_PER_CLIENT);
        int register = number * REGISTERS_PER_CLIENT + own;
        registers.write(number, host, register, ++written[own], level, operation -> pause());
      } else {
        int any = world.random().nextInt(REGISTERS);
        registers.read(number, host, any, level, operation -> pause());
      }
    }

    private void pause() {
      world.after(1 + world.random().nextInt(80_000_000), this::work);
    }
  }
}

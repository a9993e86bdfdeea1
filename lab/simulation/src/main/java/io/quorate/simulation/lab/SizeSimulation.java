package io.quorate.simulation.lab;

import com.sun.management.ThreadMXBean;
import io.quorate.admin.api.Json.Named;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Measures the costs of a node in a cluster of a given size. The cluster has one data centre with
 * three racks, and the default tokens and intervals of a server. The run has no random faults. It
 * goes through the phases of {@link Phase}, and then reads the rows that it has written.
 *
 * <p>Times and messages depend only on the seed. CPU time and memory are those of this JVM, divided
 * by the number of nodes. They include the simulator, and leave out sockets and system calls. A
 * simulated task takes no simulated time, so the times show only how long nodes wait for each
 * other.
 */
public final class SizeSimulation {
  /** The number of nodes that are started with the cluster. They vote in the metadata ring. */
  public static final int MIN_NODES = 5;

  private static final int ADDED_NODES = 10;
  private static final int RACKS = 3;
  private static final int ROWS = 200;
  private static final int TOKENS = 16;
  private static final int SNAPSHOT_ENTRIES = 10_000;

  /** The longest interval of an idle node: that of its canary, and of its load report. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** More than a node needs to create its files, and the voters to register it. */
  private static final long REGISTRATION_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** The conditions look at all nodes, so they are not checked after each event. */
  private static final long CHECK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The phases of a run, in their order. */
  public enum Phase {
    /** All nodes but the first voters start at once. The metadata contain them already. */
    START,
    /** The hourly repair round, of a table with a few rows. */
    REPAIR_ROUND,
    /** Nothing happens for ten seconds. */
    IDLE,
    /** A table is created. The phase ends when all nodes have it. */
    CREATE_TABLE,
    /** A node loses its power. The phase ends when all other nodes know that it is down. */
    NODE_FAILS,
    /** The node starts again. The phase ends when it serves, and all nodes know that it is up. */
    NODE_RETURNS,
    /** Ten new nodes start at once. The phase ends when they serve. */
    ADD_TEN_NODES
  }

  /**
   * The costs of a phase, including the idle work in that time. All numbers but the first and the
   * last are averages for one node.
   *
   * @param seconds the simulated duration
   * @param messages the messages that a node has sent
   * @param busiestMessages the messages of the node that has sent most
   */
  public record Costs(
      double seconds,
      @Named("cpu_ms") double cpuMillis,
      long allocatedBytes,
      double messages,
      long sentBytes,
      long busiestMessages) {}

  /**
   * The result of a run.
   *
   * @param violations empty if each phase has ended, and all rows were found
   * @param heapBytes the heap that an idle node uses, including its simulated disk
   */
  public record Measurement(List<String> violations, Map<Phase, Costs> costs, long heapBytes) {}

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final Registers registers;
  private final int nodes;
  private final Consumer<String> progress;
  private final Map<Phase, Costs> costs = new EnumMap<>(Phase.class);
  private long heapBytes;

  private SizeSimulation(long seed, int nodes, Consumer<String> progress) {
    this.world = new SimulatedWorld(seed);
    this.cluster = new SimulatedCluster(world, MIN_NODES);
    this.registers = new Registers(cluster, new History());
    this.nodes = nodes;
    this.progress = progress;
    cluster.settings().tokensPerNode = TOKENS;
    cluster.settings().canaryIntervalMillis = TimeUnit.NANOSECONDS.toMillis(IDLE_NANOS);
    cluster.settings().memtableMaxAgeMillis = TimeUnit.HOURS.toMillis(1);
    cluster.settings().areVotersTheSeeds = true;
  }

  /**
   * Runs a cluster.
   *
   * @param nodes at least {@link #MIN_NODES}
   * @param last the last phase to run: {@code IDLE} or a later one
   * @param progress gets a line when a phase begins
   */
  public static Measurement run(long seed, int nodes, Phase last, Consumer<String> progress) {
    return new SizeSimulation(seed, nodes, progress).run(last);
  }

  private Measurement run(Phase last) {
    try {
      long emptyHeapBytes = usedHeapBytes();
      register();
      measure(Phase.START);
      progress.accept("write rows, first repair round");
      writeRows();
      SimulatedHost first = cluster.hosts().getFirst();
      // A new cluster has two rounds in a row, and then one every hour.
      await(
          "no second repair round has begun",
          () -> rounds(first).compared() > 0 && !isRoundDone(first));
      measure(Phase.REPAIR_ROUND);
      world.runFor(SETTLE_NANOS);
      heapBytes = (usedHeapBytes() - emptyHeapBytes) / nodes;
      EnumSet.range(Phase.IDLE, last).forEach(this::measure);
      readRows();
      return new Measurement(List.of(), costs, heapBytes);
    } catch (Violation violation) {
      return new Measurement(List.of(String.valueOf(violation.getMessage())), costs, heapBytes);
    }
  }

  private void measure(Phase phase) {
    progress.accept(phase.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    Map<SimulatedHost, Long> sentBefore = new HashMap<>();
    cluster.hosts().forEach(host -> sentBefore.put(host, host.sentMessages()));
    long bytesBefore = world.links().sentBytes();
    long begunNanos = world.nowNanos();
    long cpuNanos = THREADS.getCurrentThreadCpuTime();
    long allocatedBytes = THREADS.getCurrentThreadAllocatedBytes();
    switch (phase) {
      case START -> awaitStart();
      case REPAIR_ROUND -> awaitAll("the repair round has not ended", this::isRoundDone);
      case IDLE -> world.runFor(IDLE_NANOS);
      case CREATE_TABLE -> createTable();
      case NODE_FAILS -> failNode();
      case NODE_RETURNS -> restartNode();
      case ADD_TEN_NODES -> addNodes();
    }
    LongSummaryStatistics sent =
        cluster.hosts().stream()
            .mapToLong(host -> host.sentMessages() - sentBefore.getOrDefault(host, 0L))
            .summaryStatistics();
    costs.put(
        phase,
        new Costs(
            (world.nowNanos() - begunNanos) / 1e9,
            (THREADS.getCurrentThreadCpuTime() - cpuNanos) / 1e6 / sent.getCount(),
            (THREADS.getCurrentThreadAllocatedBytes() - allocatedBytes) / sent.getCount(),
            sent.getAverage(),
            (world.links().sentBytes() - bytesBefore) / sent.getCount(),
            sent.getMax()));
  }

  private static long usedHeapBytes() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }

  // ---------------------------------------------------------------------------------------------
  // Phases

  /**
   * Starts the first voters, and registers the other nodes while they are paused. These get the
   * metadata as one snapshot. If they joined by themselves, each of 1,000 nodes would apply 1,000
   * changes, and that would take most of the run.
   */
  private void register() {
    progress.accept("register " + nodes + " nodes");
    for (int i = 0; i < MIN_NODES; i++) {
      cluster.settings(cluster.hosts().get(i)).rack = rack(i);
    }
    cluster.settings().metadataSnapshotEntries = SNAPSHOT_ENTRIES / 500;
    cluster.startAll();
    cluster.settings().metadataSnapshotEntries = SNAPSHOT_ENTRIES;
    long startNanos = world.nowNanos() + nodes * REGISTRATION_NANOS;
    while (cluster.hosts().size() < nodes) {
      SimulatedHost host = startNewNode();
      world.runUntil(() -> cluster.process(host) != null, TIMEOUT_NANOS);
      NodeInfo node = Objects.requireNonNull(cluster.process(host)).core().self();
      host.pause(startNanos - world.nowNanos());
      List<Long> tokens = Stream.generate(world.random()::nextLong).limit(TOKENS).toList();
      registers.change(new MetadataChange.RegisterNode(node.movedTo(node.rack(), tokens)));
    }
    world.runFor(startNanos - world.nowNanos());
  }

  private void awaitStart() {

    awaitAll("not all nodes serve", cluster::serves);
    List<UUID> hostIds = cluster.hosts().stream().map(this::hostId).toList();
    awaitAll(
        "not all nodes see each other",
        host -> hostIds.stream().allMatch(hostId -> isAlive(host, hostId)));
  }

  private SimulatedHost startNewNode() {
    SimulatedHost host = cluster.addHost();
    cluster.settings(host).rack = rack(cluster.hosts().size() - 1);
    cluster.start(host);
    return host;
  }

  private static String rack(int index) {
    return "rack" + (1 + index % RACKS);
  }

  private void createTable() {
    UUID id = world.random().nextUuid();
    registers.change(
        new MetadataChange.CreateTable(KeyedTables.of(id, Registers.KEYSPACE, "added"), false));
    awaitAll("not all nodes have the new table", host -> cluster.metadata(host).table(id) != null);
  }

  private void failNode() {
    SimulatedHost failing = cluster.hosts().getLast();
    UUID hostId = hostId(failing);
    failing.crash();
    awaitAll("not all nodes miss the dead node", host -> !host.isUp() || !isAlive(host, hostId));
  }

  private void restartNode() {
    SimulatedHost failed = cluster.hosts().getLast();
    cluster.start(failed);
    await("the restarted node does not serve", () -> cluster.serves(failed));
    UUID hostId = hostId(failed);
    awaitAll("not all nodes see the restarted node", host -> isAlive(host, hostId));
  }

  private void addNodes() {
    for (int i = 0; i < ADDED_NODES; i++) {
      startNewNode();
    }
    awaitAll("not all new nodes serve", cluster::serves);
  }

  // ---------------------------------------------------------------------------------------------
  // Rows

  private void writeRows() {
    registers.create(new Replication.NetworkTopology(new TreeMap<>(Map.of("datacenter1", RACKS))));
    List<Operation> writes = new ArrayList<>();
    for (int row = 0; row < ROWS; row++) {
      registers.write(row, anyHost(), row, row + 1, ConsistencyLevel.QUORUM, writes::add);
    }
    checkRows(writes);
  }

  private void readRows() {
    List<Operation> reads = new ArrayList<>();
    for (int row = 0; row < ROWS; row++) {
      registers.read(row, anyHost(), row, ConsistencyLevel.QUORUM, reads::add);
    }
    checkRows(reads);
  }

  private void checkRows(List<Operation> operations) {
    await("not all requests have ended", () -> operations.size() == ROWS);
    for (Operation operation : operations) {
      if (operation.outcome() != Outcome.OK || operation.value() != operation.register() + 1) {
        throw new Violation("a request has failed, or a row is lost: " + operation);
      }
    }
  }

  private SimulatedHost anyHost() {
    return cluster.hosts().get(world.random().nextInt(cluster.hosts().size()));
  }

  // ---------------------------------------------------------------------------------------------

  private boolean isRoundDone(SimulatedHost host) {
    return rounds(host).newest().step() == RepairRound.Step.DONE;
  }

  private RepairRounds rounds(SimulatedHost host) {
    return cluster.metadata(host).repairRounds();
  }

  private UUID hostId(SimulatedHost host) {
    return cluster.node(host).core().hostId();
  }

  private boolean isAlive(SimulatedHost observer, UUID hostId) {
    return cluster.node(observer).core().membership().isAlive(hostId);
  }

  private void awaitAll(String otherwise, Predicate<SimulatedHost> condition) {
    await(otherwise, () -> cluster.hosts().stream().allMatch(condition));
  }

  private void await(String otherwise, BooleanSupplier condition) {
    long deadlineNanos = world.nowNanos() + TIMEOUT_NANOS;
    while (!condition.getAsBoolean()) {
      if (world.nowNanos() > deadlineNanos) {
        throw new Violation(otherwise + " after five minutes");
      }
      world.runFor(CHECK_EVERY_NANOS);
    }
  }

  private static final class Violation extends RuntimeException {
    Violation(String message) {
      super(message);
    }
  }
}

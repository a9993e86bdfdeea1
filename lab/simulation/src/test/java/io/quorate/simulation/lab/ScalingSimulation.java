package io.quorate.simulation.lab;

import io.quorate.cql.QueryProcessor;
import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.environment.Callback;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.row.RowSizes;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Counts the work of each shard in a cluster of a given size. A cluster is as fast as its busiest
 * shard allows, so its <em>capacity</em> is the number of requests for each task of that shard. A
 * task is a request, a message, a timer, or a handover from another thread. Nothing is timed, so
 * the result is the same on any machine.
 *
 * <p>The cluster has three racks and three replicas, and its nodes choose their own tokens.
 * Requests are at QUORUM, and go to the right shard of a replica, as those of a shard-aware driver
 * do. On average, each shard has one request in flight, or two reads.
 */
final class ScalingSimulation {
  private static final int REPLICAS = 3;

  private static final int TOKENS = 16;
  private static final int KEYS_PER_SHARD = 48;

  /**
   * A read has few tasks. With a single one in flight, a shard would be so far from its capacity
   * that heartbeats were a fifth of the work of the Raft leader. {@link Counts#idleTasks} shows
   * their own cost.
   */
  private static final int READS_IN_FLIGHT = 2;

  /** In a shorter run, one burst of periodic messages would decide on the busiest shard. */
  private static final int READS_PER_KEY = 4 * READS_IN_FLIGHT;

  /** A request that asks every shard needs no large sample. */
  private static final int SEARCHES_PER_NODE = 4;

  private static final long MEMTABLE_BYTES = 256 << 20;
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** The requests, in the order in which they run. Each read finds one row. */
  enum Kind {
    WRITE("INSERT INTO s.rows (k, v) VALUES (?, ?)"),
    READ("SELECT v FROM s.rows WHERE k = ?"),
    COUNTER("UPDATE s.counters SET n = n + 1 WHERE k = ?"),
    CONDITIONAL("UPDATE s.rows SET w = 1 WHERE k = ? IF EXISTS"),
    INDEX("SELECT k FROM s.rows WHERE v = ?"),
    VIEW("SELECT k FROM s.by_v WHERE v = ?");

    private final String cql;

    Kind(String cql) {
      this.cql = cql;
    }

    /** Returns whether the request names a partition of a table. */
    boolean isByKey() {
      return this != INDEX && this != VIEW;
    }
  }

  /**
   * The work for one kind of request.
   *
   * @param capacity the requests for each task of the busiest shard
   * @param tasks the tasks of all shards for one request
   * @param messages the messages between nodes for one request
   */
  record Load(double capacity, double tasks, double messages) {}

  /**
   * @param shards of each node
   * @param flushedFiles the SSTables that one node writes when it flushes the rows
   * @param idleTasks the tasks of the busiest shard in a second without requests
   */
  record Counts(int nodes, int shards, Map<Kind, Load> loads, int flushedFiles, long idleTasks) {
    Load load(Kind kind) {
      return Objects.requireNonNull(loads.get(kind));
    }
  }

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, REPLICAS);
  private final Map<String, SimulatedHost> hosts = new HashMap<>();
  private final int nodes;
  private final int shards;
  private int sent;
  private int answered;

  private ScalingSimulation(int nodes, int shards) {
    this.nodes = nodes;
    this.shards = shards;
  }

  /**
   * Runs a cluster.
   *
   * @param nodes at least {@link #REPLICAS}
   * @throws IllegalStateException if a request fails
   */
  static Counts run(int nodes, int shards) {
    ScalingSimulation simulation = new ScalingSimulation(nodes, shards);
    simulation.startNodes();
    simulation.createTables();
    simulation.awaitRepairRounds();
    long[] keys = simulation.evenKeys();
    long idleTasks = simulation.idleTasks();
    Map<Kind, Load> loads = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      loads.put(kind, simulation.count(kind, keys));
    }
    return new Counts(nodes, shards, loads, simulation.flush(), idleTasks);
  }

  private void startNodes() {
    cluster.settings().tokensPerNode = TOKENS;
    cluster.settings().memtableBytes = MEMTABLE_BYTES;
    cluster.settings().memtableMaxAgeMillis = TimeUnit.HOURS.toMillis(1);
    cluster.settings().rowSizes = RowSizes.DEFAULT;
    cluster.settings().areVotersTheSeeds = true;
    for (int i = 0; i < nodes; i++) {
      SimulatedHost host = i < REPLICAS ? cluster.hosts().get(i) : cluster.addHost();
      hosts.put(host.name(), host);
      host.setShardCount(shards);
      cluster.settings(host).rack = "rack" + (1 + i % REPLICAS);
      cluster.start(host);
      if (i >= REPLICAS - 1) {
        await("a node has not joined", () -> cluster.serves(host));
      }
    }
    world.runFor(SETTLE_NANOS);
  }

  private void createTables() {
    for (String cql :
        List.of(
            "CREATE KEYSPACE s WITH replication ="
                + " {'class': 'NetworkTopologyStrategy', 'replication_factor': 3}",
            "CREATE TABLE s.rows (k bigint PRIMARY KEY, v bigint, w int)",
            "CREATE TABLE s.counters (k bigint PRIMARY KEY, n counter)",
            "CREATE INDEX ON s.rows (v)",
            "CREATE MATERIALIZED VIEW s.by_v AS SELECT v, k FROM s.rows"
                + " WHERE v IS NOT NULL AND k IS NOT NULL PRIMARY KEY (v, k)")) {
      answered = 0;
      send(cluster.hosts().getFirst(), 0, cql, BoundValues.NONE, () -> {});
      await("the schema was not changed", () -> answered == 1);
    }
  }

  /**
   * A new cluster has its first rounds at once, and then one an hour. They would distort the
   * counts.
   */
  private void awaitRepairRounds() {
    RepairRounds before;
    do {
      await(
          "a repair round has not ended",
          () -> rounds().compared() > 1 && rounds().newest().step() == RepairRound.Step.DONE);
      before = rounds();
      world.runFor(2 * SETTLE_NANOS);
    } while (!rounds().equals(before));
  }

  private RepairRounds rounds() {
    return cluster.metadata(cluster.hosts().getFirst()).repairRounds();
  }

  /**
   * Returns keys whose tokens are a stratified sample: one for each short part of the ring, and
   * each part of the lower bits. With random keys, chance would decide on the busiest shard.
   */
  private long[] evenKeys() {
    int parts = KEYS_PER_SHARD * nodes;
    long[] keys = new long[parts * shards];
    for (long key = 1, missing = keys.length; missing > 0; key++) {
      long token = Murmur3.token(bytes(key));
      int place =
          (int)
              (Math.unsignedMultiplyHigh(token, parts) * shards
                  + Math.unsignedMultiplyHigh(token << Shards.IGNORED_BITS, shards));
      if (keys[place] == 0) {
        keys[place] = key;
        missing--;
      }
    }
    Arrays.sort(keys); // a random order of the tokens
    return keys;
  }

  private static byte[] bytes(long key) {
    return ByteBuffer.allocate(Long.BYTES).putLong(key).array();
  }

  private long idleTasks() {
    long[] before = tasks();
    world.runFor(SETTLE_NANOS);
    return tasksSince(before).getMax() / TimeUnit.NANOSECONDS.toSeconds(SETTLE_NANOS);
  }

  private Load count(Kind kind, long[] keys) {
    world.runFor(SETTLE_NANOS);
    int requests =
        kind.isByKey()
            ? keys.length * (kind == Kind.READ ? READS_PER_KEY : 1)
            : SEARCHES_PER_NODE * nodes;
    long[] before = tasks();
    long messagesBefore = messages();
    sent = 0;
    answered = 0;
    Map<Shard, Integer> coordinated = new HashMap<>();
    int inFlight =
        kind.isByKey() ? nodes * shards * (kind == Kind.READ ? READS_IN_FLIGHT : 1) : nodes;
    for (int i = 0; i < inFlight; i++) {
      sendNext(kind, keys, requests, coordinated);
    }
    await("not all requests have ended", () -> answered == requests);
    LongSummaryStatistics tasks = tasksSince(before);
    return new Load(
        (double) requests / tasks.getMax(),
        (double) tasks.getSum() / requests,
        (double) (messages() - messagesBefore) / requests);
  }

  /** Sends a request to the replica that has had the fewest, and another one after its answer. */
  private void sendNext(Kind kind, long[] keys, int requests, Map<Shard, Integer> coordinated) {
    if (sent == requests) {
      return;
    }
    byte[] key = bytes(keys[sent++ % keys.length]);
    long token = Murmur3.token(key);
    int shard = Shards.ownerIndex(token, shards);
    SimulatedHost host =
        cluster.metadata(cluster.hosts().getFirst()).replicas("s", token).stream()
            .map(replica -> Objects.requireNonNull(hosts.get(replica.internode().host())))
            .min(
                Comparator.comparing(
                    each -> coordinated.getOrDefault(cluster.shard(each, shard), 0)))
            .orElseThrow();
    coordinated.merge(cluster.shard(host, shard), 1, Integer::sum);
    BoundValues values = BoundValues.of(kind == Kind.WRITE ? List.of(key, key) : List.of(key));
    send(host, shard, kind.cql, values, () -> sendNext(kind, keys, requests, coordinated));
  }

  private void send(SimulatedHost host, int shard, String cql, BoundValues values, Runnable then) {
    Request query = new Request.Query(cql, QueryParameters.of(ConsistencyLevel.QUORUM, values));
    ClientState client = new ClientState(new MemoryBudget(1 << 20).open(), null);
    ResponseReceiver receiver =
        response ->
            world.after(
                0,
                () -> {
                  if (response instanceof Response.Failure
                      || (response instanceof Response.Rows rows && rows.rowCount() != 1)) {
                    throw new IllegalStateException(cql + " has returned " + response);
                  }
                  answered++;
                  then.run();
                });
    QueryProcessor processor = cluster.node(host).queries().processor();
    cluster.shard(host, shard).execute(() -> processor.process(query, client, receiver));
  }

  private int flush() {
    SimulatedHost host = cluster.hosts().getFirst();
    UUID table = Objects.requireNonNull(cluster.metadata(host).table("s", "rows")).id();
    Set<Path> before = Set.copyOf(host.disk().files());
    AtomicBoolean hasEnded = new AtomicBoolean();
    cluster
        .node(host)
        .engine()
        .flush(
            table,
            Callback.of(
                _ -> hasEnded.set(true),
                failure -> {
                  throw new IllegalStateException("the flush has failed", failure);
                }));
    await("the flush has not ended", hasEnded::get);
    return (int)
        host.disk().files().stream()
            .filter(file -> !before.contains(file))
            .map(Path::toString)
            .filter(file -> file.contains(table.toString()) && file.endsWith(".sst"))
            .count();
  }

  private long[] tasks() {
    return cluster.hosts().stream().flatMapToLong(SimulatedHost::tasksOfShards).toArray();
  }

  private LongSummaryStatistics tasksSince(long[] before) {
    long[] now = tasks();
    return IntStream.range(0, now.length).mapToLong(i -> now[i] - before[i]).summaryStatistics();
  }

  private long messages() {
    return cluster.hosts().stream().mapToLong(SimulatedHost::sentMessages).sum();
  }

  private void await(String otherwise, BooleanSupplier condition) {
    if (!world.runUntil(condition, TIMEOUT_NANOS)) {
      throw new IllegalStateException(otherwise);
    }
  }
}

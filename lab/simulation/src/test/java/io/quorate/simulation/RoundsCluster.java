package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.ownership.Streaming;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.cluster.StalledFetches;
import io.quorate.simulation.model.History;
import io.quorate.sstable.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster with frequent repair rounds and no hints, for tests that tell one story. */
final class RoundsCluster {
  private static final String KEYSPACE = "ks";
  private static final int MAX_KEY = 10_000;

  final SimulatedWorld world = new SimulatedWorld(2);
  final SimulatedCluster cluster;
  final StalledFetches fetches = new StalledFetches(world);
  final LostMessages messages = new LostMessages();
  final SmallRows table;

  /** A node that the stories never stop. */
  final SimulatedHost first;

  private final Map<SimulatedHost, UUID> hostIds = new HashMap<>();

  RoundsCluster(int nodes, int tokensPerNode, int intervalSeconds) {
    cluster = new SimulatedCluster(world, nodes);
    first = cluster.hosts().getFirst();
    table = new SmallRows(cluster, new UUID(1, 1), KEYSPACE, "t", TableOptions.DEFAULT);
    cluster.settings().tokensPerNode = tokensPerNode;
    cluster.settings().repairIntervalMillis = TimeUnit.SECONDS.toMillis(intervalSeconds);
    cluster.settings().hintWindowMillis = 0;
    cluster.settings().purgeWaitsForHints = false;
    cluster.filterMessaging((host, messaging) -> messages.filter(host, fetches.filter(messaging)));
    cluster.startAll();
    cluster
        .hosts()
        .forEach(host -> hostIds.put(host, cluster.node(host).coordinator().localHostId()));
    Registers client = new Registers(cluster, new History());
    client.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(KEYSPACE, new Replication.Simple(3), true), false));
    client.change(new MetadataChange.CreateTable(table.table(), false));
    runRounds(3);
  }

  ClusterMetadata metadata() {
    return cluster.node(first).coordinator().metadata();
  }

  Set<UUID> holders(int key) {
    return metadata().placement().holders(KEYSPACE, KeyedTables.token(key));
  }

  /** Returns whether one of the first nodes of the cluster holds a row. */
  boolean holds(SimulatedHost host, int key) {
    return holders(key).contains(hostIds.get(host));
  }

  /** Returns whether one of the first nodes of the cluster is the first replica of a row. */
  boolean isFirstReplica(SimulatedHost host, int key) {
    UUID hostId = metadata().replicas(KEYSPACE, KeyedTables.token(key)).getFirst().hostId();
    return hostId.equals(hostIds.get(host));
  }

  /** Returns the least key that meets a condition. */
  int key(IntPredicate isWanted) {
    return IntStream.range(0, MAX_KEY).filter(isWanted).findFirst().orElseThrow();
  }

  void await(BooleanSupplier condition) {
    if (!world.runUntil(condition, TimeUnit.MINUTES.toNanos(5))) {
      throw new IllegalStateException(
          "waited in vain; the rounds are " + metadata().repairRounds());
    }
  }

  /** Runs until some further rounds have been compared. */
  void runRounds(int count) {
    long wanted = metadata().repairRounds().compared() + count;
    await(() -> metadata().repairRounds().compared() >= wanted);
  }

  /**
   * @param value 0 deletes the row
   */
  void write(SimulatedHost via, int key, long value, ConsistencyLevel level) {
    List<Boolean> answers = new ArrayList<>();
    long micros = cluster.node(via).coordinator().nextTimestampMicros();
    table.write(via, key, value, micros, level, answers::add);
    await(() -> !answers.isEmpty());
    if (!answers.getFirst()) {
      throw new IllegalStateException("the write of row " + key + " has failed");
    }
  }

  /**
   * Lets all nodes that are up purge as much as they may. They get further rows first. An idle node
   * can keep the last segment of its commit log, and with it the tombstones.
   */
  void compact() {
    for (int key = MAX_KEY; key < MAX_KEY + 100; key++) {
      write(first, key, 1, ConsistencyLevel.ONE);
    }
    world.runFor(TimeUnit.MILLISECONDS.toNanos(100));
    atEachNode(StorageEngine::flushAll);
    atEachNode((engine, done) -> engine.maintenance().compact(table.table().id(), done));
  }

  /** Purges the tombstones of deleted registers. Call {@link #compact} first. */
  void compactRegisters() {
    atEachNode((engine, done) -> engine.maintenance().compact(InternalTable.REGISTERS.id(), done));
  }

  private void atEachNode(BiConsumer<StorageEngine, Callback<Done, IOException>> work) {
    for (SimulatedHost host : cluster.hosts().stream().filter(cluster::serves).toList()) {
      List<Boolean> ended = new ArrayList<>();
      work.accept(cluster.node(host).engine(), Callback.ended(() -> ended.add(true)));
      await(() -> !ended.isEmpty());
    }
  }

  void restart(SimulatedHost host) {
    cluster.start(host);
    await(() -> cluster.serves(host));
  }

  void change(MetadataChange change) {
    new Registers(cluster, new History()).change(change);
  }

  /** Returns the progress of a node in each change of ownership for which it fetches rows. */
  Stream<Streaming.Progress> progress(SimulatedHost host) {
    return cluster.node(host).parts().ownership().transitions().progress().values().stream();
  }

  /** Returns the reasons why a node cannot fetch, as {@code nodetool cluster status} shows them. */
  String trouble(SimulatedHost host) {
    return progress(host)
        .map(Streaming.Progress::trouble)
        .filter(Objects::nonNull)
        .collect(Collectors.joining());
  }

  /** Damages each SSTable of a table, and returns when the node has noticed it. */
  void damage(SimulatedHost host, UUID tableId) throws IOException {
    flipBits(host, tableId);
    cluster.node(host).engine().maintenance().verify(tableId, Callback.ended(() -> {}));
    await(() -> isDamaged(host));
  }

  static void flipBits(SimulatedHost host, UUID tableId) throws IOException {
    for (Path file : host.disk().files()) {
      if (file.toString().matches(".*/tables/" + tableId + "/.*[.]sst")) {
        host.disk().flipBit(file, 8 * 20);
      }
    }
  }

  boolean isDamaged(SimulatedHost host) {
    return !cluster.node(host).engine().repairState().damagedTokens().isEmpty();
  }
}

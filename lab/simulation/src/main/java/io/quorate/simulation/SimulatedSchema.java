package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Creates the keyspaces and tables of the workloads, so that faults can choose among them. */
final class SimulatedSchema {
  private static final int BUSY_TABLES = 30;

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final List<String> keyspaces = new ArrayList<>();

  SimulatedSchema(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
  }

  List<String> keyspaces() {
    return keyspaces;
  }

  /** Returns the current tables of the workloads; none while no node serves. */
  List<TableMetadata> tables() {
    return cluster.metadata().keyspaces().stream()
        .filter(keyspace -> keyspaces.contains(keyspace.name()))
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .toList();
  }

  /** Returns the replicas in each data centre, given those in the first one. */
  SortedMap<String, Integer> factors(int factor) {
    SortedMap<String, Integer> factors = new TreeMap<>(Map.of("datacenter1", factor));
    if (run.has(Setting.TWO_DATACENTERS)) {
      factors.put(Setting.REMOTE, run.has(Setting.EQUAL_DATACENTERS) ? 3 : 2);
    }
    if (run.has(Setting.THREE_DATACENTERS)) {
      factors.put(Setting.THIRD, 1);
    }
    return factors;
  }

  Replication replication(int factor) {
    return run.has(Setting.NETWORK_TOPOLOGY)
        ? new Replication.NetworkTopology(factors(factor))
        : new Replication.Simple(factor);
  }

  /** Creates a keyspace unless it exists. */
  void createKeyspace(String name, boolean isDurable) {
    if (!keyspaces.contains(name)) {
      keyspaces.add(name);
      change(
          new MetadataChange.CreateKeyspace(
              new KeyspaceMetadata(name, replication(run.recipe.replicas()), isDurable), false));
    }
  }

  /** Tries to create a dropped keyspace again, and then runs a task. */
  void createAgain(String name, int factor, Runnable then) {
    KeyspaceMetadata keyspace = new KeyspaceMetadata(name, replication(factor), true);
    for (SimulatedHost via : cluster.serving().stream().limit(1).toList()) {
      new Registers(cluster, new History())
          .attempt(via, new MetadataChange.CreateKeyspace(keyspace, true), _ -> then.run());
    }
  }

  /** Creates a table and its keyspace unless they exist. */
  void create(TableMetadata table) {
    createKeyspace(table.keyspace(), true);
    change(new MetadataChange.CreateTable(table, true));
  }

  /** Creates a keyspace unless it exists, and executes statements. */
  void create(String keyspace, List<String> statements) {
    createKeyspace(keyspace, true);
    for (String statement : statements) {
      run.clients.execute(statement, ConsistencyLevel.ALL);
      awaitAgreement();
    }
  }

  /**
   * Creates tables that get writes while the clients work. Nothing reads them: they compete with
   * the checked tables for flushes, repairs, streams and backups.
   */
  void addBusyTables() {
    create(
        "many",
        IntStream.range(0, BUSY_TABLES)
            .mapToObj(i -> "CREATE TABLE IF NOT EXISTS many.t" + i + " (k int PRIMARY KEY)")
            .toList());
    Randomness random = run.stream("busy tables");
    run.repeat(
        200,
        () -> {
          String insert =
              "INSERT INTO many.t%d (k) VALUES (%d)"
                  .formatted(random.nextInt(BUSY_TABLES), random.nextInt(100));
          run.clients.attempt(insert, () -> {}, _ -> run.story.count("writes_to_many_tables", 1));
        });
  }

  void change(MetadataChange change) {
    new Registers(cluster, new History()).change(change);
    awaitAgreement();
  }

  private void awaitAgreement() {
    run.await(
        Simulation.PROGRESS_SECONDS, cluster::hasOneEpoch, () -> "the nodes do not get the schema");
  }

  /** After an earlier power loss, a node would lack the last table until it finds a leader. */
  void awaitDurable() {
    for (SimulatedHost host : cluster.hosts()) {
      run.awaitEnd("the sync of the schema", cluster.node(host).core().ring()::whenDurable);
    }
  }
}

package io.quorate.simulation;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.concurrent.TimeUnit;

/**
 * Creates, alters, truncates and drops keyspaces and tables at random nodes, without waiting for
 * earlier changes. It uses only a few names, so that changes conflict.
 */
final class SchemaClient implements Actor {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int NAMES = 3;

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final int mostReplicas;

  /**
   * Creates the client without starting it.
   *
   * @param mostReplicas the largest replication factor of a keyspace
   */
  SchemaClient(SimulatedCluster cluster, int mostReplicas) {
    this.cluster = cluster;
    this.mostReplicas = mostReplicas;
    this.world = cluster.world();
  }

  @Override
  public void begin(Simulation run) {
    // Changes of the replication would keep a cluster from settling.
    run.repeat(
        1_400,
        () -> {
          if (!run.faults.areOver() || !run.lackingWork(Workload.SCHEMA_CHANGES).isEmpty()) {
            work();
          }
        });
  }

  private void work() {
    SimulatedHost host = RandomQuery.any(cluster.dataHosts(), world.random());
    if (!cluster.serves(host)) {
      return;
    }

    String keyspace = "k" + world.random().nextInt(NAMES);
    String name = "t" + world.random().nextInt(NAMES);
    TableMetadata table = cluster.metadata(host).table(keyspace, name);
    switch (world.random().nextInt(8)) {
      case 0, 1 -> {
        KeyspaceMetadata created = new KeyspaceMetadata(keyspace, anyReplication(), true);
        change(host, new MetadataChange.CreateKeyspace(created, world.random().nextInt(2) == 0));
      }
      case 2 ->
          change(
              host,
              new MetadataChange.AlterKeyspace(
                  keyspace, anyReplication(), world.random().nextInt(2) == 0, SyncMode.DEFAULT));
      case 3, 4 -> change(host, new MetadataChange.CreateTable(table(keyspace, name), true));
      case 5 -> {
        if (table != null) {
          change(host, new MetadataChange.AlterTable(table, changed(table)));
        }
      }
      case 6 -> {
        if (table != null) {
          truncate(host, table);
        }
      }
      default ->
          change(
              host,
              world.random().nextInt(4) == 0
                  ? new MetadataChange.DropKeyspace(keyspace, true)
                  : new MetadataChange.DropTable(keyspace, name, true));
    }
  }

  private Replication anyReplication() {
    return new Replication.Simple(1 + world.random().nextInt(mostReplicas));
  }

  private TableMetadata table(String keyspace, String name) {
    return KeyedTables.of(world.random().nextUuid(), keyspace, name);
  }

  private static TableMetadata changed(TableMetadata table) {
    return table.withColumn("c" + table.nextColumnId(), Scalar.INT, ColumnMetadata.Kind.REGULAR);
  }

  private void change(SimulatedHost host, MetadataChange change) {
    cluster.propose(host, change, TIMEOUT_NANOS, counted());
  }

  private void truncate(SimulatedHost host, TableMetadata table) {
    RingCoordinator coordinator = cluster.node(host).coordinator();
    cluster.execute(
        host,
        () ->
            coordinator.truncate(
                table, Requester.NODE, cluster.deadline(TIMEOUT_NANOS), counted()));
  }

  /** Ignores a failure. Its outcome is visible in the metadata, which other checks compare. */
  private <T> Callback<T, RequestFailure> counted() {
    return Callback.of(outcome -> cluster.story().count("schema_changes"), failure -> {});
  }
}

package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A cluster with one table, whose backups go to a simulated bucket. */
final class BackupCluster extends SimulatedBackups {

  /**
   * @param prepare runs before the nodes start
   */
  BackupCluster(long seed, int nodes, int replicas, Consumer<SimulatedCluster> prepare) {
    super(new SimulatedCluster(new SimulatedWorld(seed), nodes));
    cluster.settings().backups = config(0);
    cluster.settings().ownershipPolicy = new OwnershipPolicy(3_000, 0);
    prepare.accept(cluster);
    cluster.startAll();
    change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(KEYSPACE, new Replication.Simple(replicas), true), false));
    change(new MetadataChange.CreateTable(table.table(), false));
    world.runFor(TimeUnit.SECONDS.toNanos(1));
  }

  /** Writes new rows at QUORUM, and flushes them to a file of each node. */
  void writeFile(int firstKey, int count) {
    SimulatedHost via = serving().getFirst();
    List<Boolean> answers = new ArrayList<>();
    for (int key = firstKey; key < firstKey + count; key++) {
      table.write(
          via,
          key,
          1,
          cluster.node(via).coordinator().nextTimestampMicros(),
          ConsistencyLevel.QUORUM,
          answers::add);
    }
    await(() -> answers.size() == count);
    if (answers.contains(false)) {
      throw new IllegalStateException("a write has failed");
    }
    serving().forEach(host -> cluster.node(host).engine().flushAll(Callback.ended(() -> {})));
    world.runFor(TimeUnit.SECONDS.toNanos(1));
  }
}

package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.model.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node that restarts while another replica is down purges tombstones that this
 * replica lacks, and deleted rows come back.
 */
class PurgeAtStartTest {
  private static final int KEY = 7;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  @Test
  @Tag("ci")
  void aRestartPurgesNoTombstoneThatAReplicaLacks() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    TableOptions options = KeyedTables.options(Map.of("class", "UnifiedCompactionStrategy"), 10);
    SmallRows rows = new SmallRows(cluster, new UUID(1, 1), "ks", "t", options);
    cluster.settings().hintWindowMillis = 0;
    cluster.startAll();
    Registers schema = new Registers(cluster, new History());
    schema.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("ks", new Replication.Simple(3), true), false));
    schema.change(new MetadataChange.CreateTable(rows.table(), false));
    world.runFor(MINUTE_NANOS);
    SimulatedHost first = cluster.hosts().getFirst();
    SimulatedHost absent = cluster.hosts().getLast();
    rows.write(first, KEY, 1, 1, ConsistencyLevel.ALL, ok -> assertThat(ok).isTrue());
    world.runFor(MINUTE_NANOS);

    absent.kill();
    world.runFor(MINUTE_NANOS);
    rows.write(first, KEY, 0, 2, ConsistencyLevel.QUORUM, ok -> assertThat(ok).isTrue());
    world.runFor(MINUTE_NANOS);
    for (SimulatedHost host : cluster.hosts().subList(0, 2)) {
      // The first restart empties the commit log. The second one finds an SSTable with only the
      // tombstone.
      for (int restart = 0; restart < 2; restart++) {
        cluster
            .node(host)
            .engine()
            .maintenance()
            .compact(rows.table().id(), Callback.ended(() -> {}));
        world.runFor(MINUTE_NANOS);
        host.kill();
        cluster.start(host);
        world.runFor(MINUTE_NANOS);
      }
    }
    cluster.start(absent);
    world.runFor(MINUTE_NANOS);

    List<Long> found = new ArrayList<>();
    rows.read(first, KEY, ConsistencyLevel.ALL, found::add);
    world.runFor(MINUTE_NANOS);
    assertThat(found).as("the value of the deleted row").containsExactly(0L);
  }
}

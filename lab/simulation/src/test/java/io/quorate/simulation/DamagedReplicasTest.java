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
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.model.History;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a slow node never restores the rows of a damaged file. */
class DamagedReplicasTest {
  private static final UUID TABLE = new UUID(1, 1);

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final SmallRows rows = new SmallRows(cluster, TABLE, "app", "t", TableOptions.DEFAULT);

  static PlantedMistake mistake() {
    return new PlantedMistake(
        "repair.A_REFILL_NEEDS_A_STILL_HORIZON",
        PlantedMistake.Trial.ofTest(
            () -> new DamagedReplicasTest().aRefillMayTakeLongerThanARound()),
        new Mutant.Edit(
            "node.repair.DamagedRows",
            "beforeMicros >= earlier.beforeMicros",
            "beforeMicros == earlier.beforeMicros"));
  }

  private void writeOneRow() {
    cluster.startAll();
    Registers schema = new Registers(cluster, new History());
    schema.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("app", new Replication.Simple(3), false), false));
    schema.change(new MetadataChange.CreateTable(rows.table(), false));
    world.runFor(TimeUnit.SECONDS.toNanos(40));
    SimulatedHost first = cluster.hosts().getFirst();
    rows.write(first, 1, 7, 1_800_000_000_000_000L, ConsistencyLevel.ALL, isDone -> {});
    world.runFor(TimeUnit.SECONDS.toNanos(2));
    cluster.hosts().forEach(host -> cluster.node(host).engine().flushAll(Callback.ended(() -> {})));
    world.runFor(TimeUnit.SECONDS.toNanos(2));
  }

  /** Damages the row on some nodes, and returns the refills that follow. */
  private List<StorageTask> refillsAfterDamageOf(List<SimulatedHost> victims) throws IOException {
    for (SimulatedHost victim : victims) {
      for (Path file : victim.disk().files()) {
        if (file.toString().matches(".*/tables/" + TABLE + "/.*[.]sst")) {
          victim.disk().flipBit(file, 80);
        }
      }
      cluster.node(victim).engine().maintenance().verify(TABLE, Callback.ended(() -> {}));
    }
    world.runFor(TimeUnit.SECONDS.toNanos(60));
    return victims.stream()
        .flatMap(victim -> cluster.node(victim).tasks().stream())
        .filter(work -> work.kind() == StorageTask.Kind.REFILL)
        .toList();
  }

  @Test
  @Tag("ci")
  void aRefillMayTakeLongerThanARound() throws IOException {
    cluster.settings().repairIntervalMillis = 1_000;
    cluster.settings().purgeWaitsForHints =
        false; // so the horizon moves while the rounds leave the node out
    writeOneRow();
    SimulatedHost victim = cluster.hosts().getLast();
    victim.slowSyncs(TimeUnit.SECONDS.toNanos(1));

    assertThat(refillsAfterDamageOf(List.of(victim)))
        .extracting(StorageTask::state)
        .containsExactly(StorageTask.State.DONE);
    assertThat(rows.stored(1).values()).containsExactly(7L, 7L, 7L);
  }
}

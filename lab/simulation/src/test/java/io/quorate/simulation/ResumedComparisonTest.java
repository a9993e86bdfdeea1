package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.model.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a node that restarts often never completes a long comparison. */
class ResumedComparisonTest {
  private static final int ROWS = 1_000;
  private static final Path PROGRESS = Path.of("/data/COMPARISON");

  @Test
  @Tag("ci")
  void aComparisonContinuesAfterARestart() throws IOException {
    long fromTheStart = new Run().bytesComparedAfterRestart(false);
    long resumed = new Run().bytesComparedAfterRestart(true);

    assertThat(resumed).isPositive().isLessThan(fromTheStart * 3 / 4);
  }

  /** The third node misses all writes. The first node is killed while it repairs them. */
  private static final class Run {
    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
    private final SimulatedHost first = cluster.hosts().getFirst();
    private final SimulatedHost third = cluster.hosts().getLast();
    private final SmallRows table =
        new SmallRows(cluster, new UUID(1, 1), "ks", "t", TableOptions.DEFAULT);

    long bytesComparedAfterRestart(boolean keepsProgress) throws IOException {
      missWrites();
      cluster.start(third);
      await(() -> cluster.node(first).coordinator().readRepairs() > ROWS / 5);
      first.kill();
      if (!keepsProgress) {
        first.disk().delete(PROGRESS);
      }
      cluster.start(first);
      await(() -> cluster.serves(first));
      await(() -> step() == RepairRound.Step.DONE);

      int[] right = {0};
      for (int row = 0; row < ROWS; row++) {
        table.read(third, row, ConsistencyLevel.ONE, value -> right[0] += value == 1 ? 1 : 0);
      }
      await(() -> right[0] == ROWS);
      return cluster.node(first).parts().repair().rounds().counters().comparedBytes();
    }

    private void missWrites() {
      cluster.settings().hintWindowMillis = 0;
      cluster.settings().repairIntervalMillis = 60_000;
      cluster.startAll();
      Registers metadata = new Registers(cluster, new History());
      metadata.change(
          new MetadataChange.CreateKeyspace(
              new KeyspaceMetadata("ks", new Replication.Simple(3), true), false));
      metadata.change(new MetadataChange.CreateTable(table.table(), false));
      world.runFor(TimeUnit.SECONDS.toNanos(30));
      third.kill();
      world.runFor(TimeUnit.SECONDS.toNanos(15));
      int[] written = {0};
      for (int row = 0; row < ROWS; row++) {
        long micros = cluster.node(first).coordinator().nextTimestampMicros();
        int expected = row + 1;
        table.write(first, row, 1, micros, ConsistencyLevel.QUORUM, ok -> written[0] += ok ? 1 : 0);
        await(() -> written[0] == expected);
      }
    }

    private RepairRound.Step step() {
      return cluster.node(first).coordinator().metadata().repairRounds().newest().step();
    }

    private void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, TimeUnit.MINUTES.toNanos(5))).isTrue();
    }
  }
}

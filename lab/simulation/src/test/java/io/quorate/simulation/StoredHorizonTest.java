package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a node restarts with an older horizon than it has purged by. It then applies old
 * hints and batches, and deleted rows come back.
 */
class StoredHorizonTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  @Tag("ci")
  void aNodeThatHasPurgedATombstoneRestartsWithThatHorizon(int index) {
    RoundsCluster nodes = new RoundsCluster(3, 2, 6);
    SimulatedHost victim = nodes.cluster.hosts().get(index);
    nodes.write(victim, 1, 0, ConsistencyLevel.ALL);
    long deletedSeconds = nodes.cluster.wallSeconds(victim);
    BooleanSupplier isPassed =
        () -> nodes.cluster.metadata(victim).repairRounds().horizonSeconds() > deletedSeconds;
    nodes.await(isPassed);
    nodes.world.runFor(100_000);
    List<Boolean> ended = new ArrayList<>();
    nodes
        .cluster
        .node(victim)
        .engine()
        .maintenance()
        .compact(nodes.table.table().id(), Callback.ended(() -> ended.add(true)));
    nodes.await(() -> !ended.isEmpty());

    nodes.cluster.hosts().forEach(SimulatedHost::crash);
    nodes.restart(victim);

    assertThat(nodes.table.hasTombstone(1) || isPassed.getAsBoolean())
        .as("the node has the tombstone, or the horizon that has passed it")
        .isTrue();
  }
}

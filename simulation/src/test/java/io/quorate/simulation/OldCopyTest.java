package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.state.NodeState;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, deleted rows come back when an operator restores the disk image of a node. */
class OldCopyTest {
  private static void run(SimulatedWorld world, int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void aNodeWithAnOldCopyOfItsDataDoesNotServe() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 4);
    cluster.setRepairInterval(6_000);
    cluster.startAll();
    new Registers(cluster, new History()).create(3);
    run(world, 40);
    SimulatedHost node = cluster.hosts().getLast(); // it does not vote
    node.kill();
    SimulatedFileSystem copy = new SimulatedFileSystem(world.random(), "copy");
    copy.copy(node.disk());
    cluster.start(node);
    run(world, 60);
    assertThat(cluster.serves(node)).as("with its present data").isTrue();

    node.kill();
    node.disk().copy(copy);
    cluster.mayFail(node);
    cluster.start(node);
    run(world, 60);
    assertThat(cluster.state(node)).isEqualTo(NodeState.STOPPED);
  }
}

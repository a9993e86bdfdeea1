package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.identity.StoredRefusal;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, deleted rows come back when an operator restores the disk image of a node. */
class OldCopyTest {
  private static void run(SimulatedWorld world, int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  @Tag("ci")
  void aNodeWithAnOldCopyOfItsDataDoesNotServe() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 4);
    cluster.settings().repairIntervalMillis = 6_000;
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void aCursorFromAfterTheCopiesNeverBecomesValidAgain(boolean restarts) {
    FeedCluster nodes = new FeedCluster();
    List<SimulatedHost> hosts = nodes.cluster.hosts();
    nodes.catchUp(nodes.c);
    byte[] earlier = nodes.cursor;
    Runnable rollBack = copyDisks(nodes);
    if (restarts) {
      hosts.forEach(SimulatedHost::kill);
      nodes.start(nodes.a, nodes.b, nodes.c);
    }
    nodes.run(30_000);
    nodes.catchUp(nodes.c);

    rollBack.run();
    nodes.execute(nodes.a, "UPDATE ks.t SET v = 1 WHERE k = 1");
    nodes.run(60_000);

    assertThat(nodes.page(nodes.c)).startsWith(Response.Failure.INVALID_CURSOR);
    nodes.cursor = earlier;
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).containsEntry(1, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aCursorThatHasPassedALostChangeIsInvalidAtOnce(int emptyPages) {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    deliver(nodes, 1);
    Runnable rollBack = copyDisks(nodes);
    deliver(nodes, 2);
    for (int page = 0; page < emptyPages; page++) {
      nodes.catchUp(nodes.c);
    }
    rollBack.run();
    assertThat(nodes.page(nodes.c)).startsWith(Response.Failure.INVALID_CURSOR);
  }

  @ParameterizedTest
  @ValueSource(strings = {"group", "periodic"})
  @Tag("ci")
  void aPowerLossOfAllNodesKeepsTheCursor(String sync) {
    FeedCluster nodes = new FeedCluster();
    nodes.execute(nodes.a, "ALTER KEYSPACE ks WITH commitlog_sync = '" + sync + "'");
    nodes.catchUp(nodes.c);
    for (int k = 0; k < 3; k++) {
      deliver(nodes, k);
      nodes.cluster.hosts().forEach(SimulatedHost::crash);
      nodes.start(nodes.a, nodes.b, nodes.c);
    }
    nodes.catchUp(nodes.c);
  }

  private static void deliver(FeedCluster nodes, int k) {
    nodes.execute(nodes.a, "UPDATE ks.t SET v = 1 WHERE k = " + k);
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).containsEntry(k, 1);
  }

  /** Copies the disks of the running nodes. The result restarts all nodes on these copies. */
  private static Runnable copyDisks(FeedCluster nodes) {
    List<SimulatedHost> hosts = nodes.cluster.hosts();
    Map<SimulatedHost, SimulatedFileSystem> copies = new HashMap<>();
    for (SimulatedHost host : hosts) {
      copies.put(host, new SimulatedFileSystem(nodes.world.random(), "copy"));
      copies.get(host).copy(host.disk());
    }
    return () -> {
      hosts.forEach(SimulatedHost::kill);
      hosts.forEach(host -> host.disk().copy(copies.get(host)));
      hosts.forEach(host -> StoryCluster.touch(host, StoredRefusal.ALL_BACK_FILE));
      nodes.start(nodes.a, nodes.b, nodes.c);
    };
  }
}

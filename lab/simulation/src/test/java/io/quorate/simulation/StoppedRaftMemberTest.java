package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, nobody restarts a node that needs it, or an alert names the wrong cause. */
class StoppedRaftMemberTest {
  private final StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(3, "");

  private String get(SimulatedHost host, String path) {
    return AdminRequests.send(nodes.world, host, "GET " + path, 30);
  }

  @Test
  @Tag("ci")
  void oneErrorOfTheDiskMakesTheNodeAskForARestart() {
    nodes.last.disk().fail(Operation.SYNC, ".raft");
    nodes.ask(
        nodes.first,
        QueryParameters.of(ConsistencyLevel.ONE),
        "CREATE TABLE k.u (k int PRIMARY KEY)");
    nodes.await(() -> nodes.cluster.node(nodes.last).raft().status().failure() != null);
    nodes.last.disk().heal();
    nodes.runFor(30);

    assertThat(get(nodes.last, "/health/live")).contains("not live", "metadata ring has failed");
    assertThat(get(nodes.first, "/v1/overview"))
        .contains("10.0.0.3 has dropped out of the metadata ring", "STOPPED_RAFT")
        .doesNotContain("hangs", "STALLED_DISK");

    nodes.last.kill();
    nodes.start(nodes.last);
    nodes.runFor(60);
    assertThat(get(nodes.last, "/health/live").strip()).isEqualTo("live");
    assertThat(get(nodes.first, "/v1/overview")).doesNotContain("dropped out");
  }

  @Test
  void aFullDiskNeedsNoRestart() {
    nodes.last.disk().capacity(0);
    nodes.ask(
        nodes.first,
        QueryParameters.of(ConsistencyLevel.ONE),
        "CREATE TABLE k.u (k int PRIMARY KEY)");
    nodes.await(() -> nodes.cluster.node(nodes.last).raft().status().failure() != null);

    assertThat(get(nodes.last, "/health/live").strip()).isEqualTo("live");
  }
}

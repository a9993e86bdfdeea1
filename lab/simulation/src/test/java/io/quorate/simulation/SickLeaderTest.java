package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.raft.RaftRole;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this fails, a node with bad links gets no metadata, or the leader changes for ever. */
@Tag("soak")
class SickLeaderTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 4);

  /** The first three nodes vote. The fourth one hears only one of them. */
  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "2, false", "0, true", "1, true", "2, true"})
  void theVoterThatReachesAllNodesLeadsInTheEnd(int voter, boolean isCutBothWays) {
    cluster.startAll();
    List<SimulatedHost> hosts = cluster.hosts();
    String last = hosts.getLast().name();
    SimulatedHost fit = hosts.get(voter);
    for (SimulatedHost other : hosts.subList(0, 3)) {
      if (other != fit) {
        world.links().cutOneWay(other.name(), last);
        if (isCutBothWays) {
          world.links().cutOneWay(last, other.name());
        }
      }
    }

    world.runFor(TimeUnit.SECONDS.toNanos(90));

    assertThat(leads(fit)).isTrue();
    assertThat(world.runUntil(() -> !leads(fit), TimeUnit.SECONDS.toNanos(60))).isFalse();
  }

  private boolean leads(SimulatedHost host) {
    return cluster.node(host).raft().status().role() == RaftRole.LEADER;
  }
}

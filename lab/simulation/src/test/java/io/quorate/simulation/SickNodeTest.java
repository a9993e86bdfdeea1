package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.RunningNode;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Problem;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this fails, a sick node keeps leading, or an operator has to search for it. */
class SickNodeTest {
  private final RegionsCluster regions = new RegionsCluster(2, 1);
  private final SimulatedCluster cluster = regions.cluster;
  private final List<ProblemWatch> watches =
      cluster.hosts().stream().map(host -> newWatch(cluster.node(host))).toList();

  @Test
  void aSickLeaderIsNamedByAllNodesAndGivesWay() {
    SimulatedHost sick = leader();
    NodeInfo info = node(sick).self();
    regions.world.links().delay(sick.name(), TimeUnit.MILLISECONDS.toNanos(100));

    assertThat(problemsAfter(10)).as("it may pass").isEmpty();
    assertThat(cluster.hosts()).allMatch(host -> "SLOW_NODE".equals(node(host).troubleOf(info)));
    assertThat(problemsAfter(10))
        .hasSize(3)
        .allMatch(what -> what.startsWith(sick.name() + " has a slow network"))
        .anyMatch(what -> what.matches(".*round trip takes 20. ms"));
    assertThat(leader()).isNotEqualTo(sick);

    regions.world.links().delay(sick.name(), 0);
    assertThat(problemsAfter(30)).isEmpty();
    assertThat(cluster.hosts()).noneMatch(host -> node(host).internode().peers().isSick(info));
  }

  @Test
  void bothEndsNameTheDeadDirectionOfALink() {
    regions.world.links().cutOneWay("10.0.0.1", "10.0.0.2");

    assertThat(problemsAfter(10)).isEmpty();
    assertThat(problemsAfter(10))
        .hasSize(2)
        .containsOnly("messages from 10.0.0.1 do not reach 10.0.0.2, although both nodes are up");
  }

  private NodeCore node(SimulatedHost host) {
    return cluster.node(host).core();
  }

  private SimulatedHost leader() {
    return cluster.hosts().stream()
        .filter(host -> node(host).ring().isLeader())
        .findAny()
        .orElseThrow();
  }

  private List<String> problemsAfter(int seconds) {
    regions.runSeconds(seconds - 1);
    for (int i = 0; i < watches.size(); i++) {
      cluster.shard(cluster.hosts().get(i), 0).execute(watches.get(i)::check);
    }
    regions.runSeconds(1);
    return watches.stream()
        .flatMap(watch -> watch.ofThisNode().stream())
        .map(Problem::what)
        .toList();
  }

  /** Returns a watch that finds only the problems from now on, and only when the test looks. */
  static ProblemWatch newWatch(RunningNode node) {
    return new ProblemWatch(node.parts(), AdminFeature.of(node.parts()).problems().canaries());
  }
}

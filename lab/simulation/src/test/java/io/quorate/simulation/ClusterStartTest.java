package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.raft.RaftRole;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a new cluster does not start. */
class ClusterStartTest {
  @Test
  void threeNodesStartAndAgree() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    cluster.startAll();
    assertThat(world.elapsedNanos()).isLessThan(TimeUnit.SECONDS.toNanos(10));
    world.runFor(TimeUnit.SECONDS.toNanos(2));
    cluster
        .hosts()
        .forEach(
            host -> assertThat(cluster.node(host).coordinator().metadata().nodes()).hasSize(3));
  }

  /** If this breaks, a new cluster refuses a statement that all of its nodes support. */
  @Test
  void aNewNodeIsReadyOnlyWhenItsClusterHasAVersion() {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(1), 1);
    SimulatedHost host = cluster.hosts().getFirst();
    cluster.settings(host).isAlone = true;
    host.slowDisk(100);
    cluster.startAll();
    assertThat(cluster.node(host).coordinator().metadata().version())
        .isEqualTo(ClusterVersion.LATEST);
  }

  /** If this breaks, a container for a test is ready some seconds later than it could be. */
  @Test
  void aNodeThatIsAloneWaitsForNobody() {
    SimulatedWorld world = new SimulatedWorld(3);
    SimulatedCluster cluster = new SimulatedCluster(world, 1);
    cluster.settings(cluster.hosts().getFirst()).isAlone = true;
    cluster.startAll();
    assertThat(world.elapsedNanos()).isLessThan(TimeUnit.MILLISECONDS.toNanos(400));
  }

  /** Such a node would take part in no decision, and miss all writes of the others. */
  @Test
  void aNodeOfALargerClusterCannotBeAlone() {
    SimulatedWorld world = new SimulatedWorld(4);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    cluster.startAll();
    world.runFor(TimeUnit.SECONDS.toNanos(2));
    SimulatedHost host = cluster.hosts().getFirst();
    host.crash();
    cluster.settings(host).isAlone = true;
    cluster.mayFail(host);
    cluster.start(host);
    assertThat(world.runUntil(() -> !host.isUp(), TimeUnit.SECONDS.toNanos(10))).isTrue();
    assertThat(cluster.failure(host)).contains("this node's cluster has 3 nodes");
  }

  /**
   * Two nodes could not distinguish the first start of a ring from the loss of the third node's
   * disk.
   */
  @Test
  void theMetadataRingStartsWhenAllConfiguredVotersAreUp() {
    SimulatedWorld world = new SimulatedWorld(2);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    SimulatedHost late = cluster.hosts().get(2);
    cluster.start(cluster.hosts().get(0));
    cluster.start(cluster.hosts().get(1));
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(cluster.hosts()).noneMatch(cluster::serves);
    assertThat(problems(cluster))
        .singleElement()
        .asString()
        .contains("needs an answer from [10.0.0.3:7000]");
    cluster.start(late);
    assertThat(world.runUntil(() -> allServe(cluster), TimeUnit.SECONDS.toNanos(10))).isTrue();
    assertThat(problems(cluster)).isEmpty();
    late.crash();
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    cluster.hosts().get(0).crash();
    cluster.start(cluster.hosts().get(0));
    assertThat(world.runUntil(() -> leads(cluster), TimeUnit.SECONDS.toNanos(20)))
        .as("two are enough from then on")
        .isTrue();
  }

  /** Nodes that have voted must continue, and the other ones must still become members. */
  @Test
  @Tag("soak")
  void aClusterStartsAfterAPowerLossDuringItsFirstStart() {
    for (long seed = 1; seed <= 40; seed++) {
      SimulatedWorld world = new SimulatedWorld(seed);
      SimulatedCluster cluster = new SimulatedCluster(world, seed % 2 == 0 ? 3 : 5);
      for (SimulatedHost host : cluster.hosts()) {
        cluster.start(host);
        world.runFor(TimeUnit.MILLISECONDS.toNanos(world.random().nextInt(100)));
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(world.random().nextInt(1_500)));
      for (SimulatedHost host : cluster.hosts()) {
        if (world.random().nextInt(3) > 0) {
          host.crash();
        }
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(world.random().nextInt(1_000)));
      cluster.hosts().stream().filter(host -> !host.isUp()).forEach(cluster::start);
      assertThat(world.runUntil(() -> allServe(cluster), TimeUnit.SECONDS.toNanos(60)))
          .as("seed %d", seed)
          .isTrue();
    }
  }

  private static List<String> problems(SimulatedCluster cluster) {
    return AdminFeature.problemsOf(
        Objects.requireNonNull(cluster.process(cluster.hosts().getFirst())).parts());
  }

  private static boolean allServe(SimulatedCluster cluster) {
    return cluster.hosts().stream().allMatch(cluster::serves);
  }

  private static boolean leads(SimulatedCluster cluster) {
    return cluster.hosts().stream()
        .filter(cluster::serves)
        .anyMatch(host -> cluster.node(host).raft().status().role() == RaftRole.LEADER);
  }
}

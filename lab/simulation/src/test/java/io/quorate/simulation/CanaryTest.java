package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.admin.canary.CanaryReport;
import io.quorate.admin.canary.CanaryReport.Result;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes write and read rows to test the cluster. If this breaks, nobody learns that acknowledged
 * writes are lost before an application misses them, or operators get false alarms.
 */
class CanaryTest {
  /** All 256 rows of a node are written within 15 seconds. */
  private static final long INTERVAL_MILLIS = 50;

  private static SimulatedCluster start(long seed, int nodes) {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(seed), nodes);
    cluster.settings().canaryIntervalMillis = INTERVAL_MILLIS;
    cluster.startAll();
    return cluster;
  }

  private static void runFor(SimulatedCluster cluster, int seconds) {
    cluster.world().runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  private static long count(SimulatedCluster cluster, Result result) {
    return cluster.hosts().stream()
        .mapToLong(host ->
            AdminFeature.of(cluster.node(host).parts())
                .problems()
                .canaries()
                .report()
                .count(result))
        .sum();
  }

  private static void assertNoLoss(SimulatedCluster cluster) {
    for (SimulatedHost host : cluster.hosts()) {
      CanaryReport report =
          AdminFeature.of(cluster.node(host).parts()).problems().canaries().report();
      assertThat(report.loss()).as("seed %d, %s", cluster.world().seed(), host.name()).isNull();
    }
  }

  @Test
  @Tag("soak")
  void aClusterOfAnySizeIsTested() {
    for (int nodes : List.of(1, 2, 5)) {
      SimulatedCluster cluster = start(nodes, nodes);
      runFor(cluster, 20);
      assertThat(count(cluster, Result.OK)).as("%d nodes", nodes).isGreaterThan(256L * nodes);
      assertThat(count(cluster, Result.LATE)).isZero();
      assertNoLoss(cluster);
    }
  }

  @Test
  @Tag("seeded")
  @Tag("soak")
  void thereIsNoFalseAlarmWhenNodesFailAndJoin() {
    for (long seed : Seeds.of(5)) {
      SimulatedCluster cluster = start(seed, 3);
      SimulatedWorld world = cluster.world();
      runFor(cluster, 15);
      world.links().unreliable(0.02, 0.02, 0.02);
      SimulatedHost crashed = cluster.hosts().get(world.random().nextInt(3));
      crashed.crash();
      runFor(cluster, 5);
      cluster.start(crashed);
      SimulatedHost joining = cluster.addHost();
      cluster.start(joining);
      SimulatedHost cutOff = cluster.hosts().get(world.random().nextInt(3));
      world.links().partition(List.of(cutOff.name()), namesWithout(cluster, cutOff));
      runFor(cluster, 5);
      world.links().heal();
      world.links().unreliable(0, 0, 0);
      boolean serve =
          world.runUntil(
              () -> cluster.hosts().stream().allMatch(cluster::serves),
              TimeUnit.SECONDS.toNanos(120));
      assertThat(serve).as("seed %d", seed).isTrue();
      cluster.hosts().forEach(SimulatedHost::crash);
      cluster.hosts().forEach(cluster::start);
      runFor(cluster, 30);
      assertNoLoss(cluster);
      assertThat(count(cluster, Result.OK)).isPositive();
      assertThat(cluster.hosts())
          .allMatch(
              host -> cluster.node(host).parts().data().hints().stats().stored() == 0,
              "keeps no hints");
    }
  }

  private static List<String> namesWithout(SimulatedCluster cluster, SimulatedHost host) {
    return cluster.hosts().stream()
        .map(SimulatedHost::name)
        .filter(name -> !name.equals(host.name()))
        .toList();
  }

  /** The negative control: two of three disks lose writes that they had acknowledged. */
  @Test
  @Tag("soak")
  void lostAndOldRowsAreReported() {
    CanaryReport.Loss loss = null;
    for (long seed = 1; seed <= 40 && loss == null; seed++) {
      loss = lossAfterLyingDisks(seed);
    }
    assertThat(loss)
        .isNotNull()
        .extracting(CanaryReport.Loss::replicas)
        .isEqualTo(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
  }

  private static CanaryReport.@Nullable Loss lossAfterLyingDisks(long seed) {
    SimulatedCluster cluster = start(seed, 3);
    List<SimulatedHost> liars = cluster.hosts().subList(1, 3);
    liars.forEach(host -> host.disk().lieAboutSyncs("commitlog"));
    runFor(cluster, 18);
    assertNoLoss(cluster);
    liars.forEach(SimulatedHost::crash);
    liars.forEach(cluster::start);
    boolean serves =
        cluster
            .world()
            .runUntil(() -> liars.stream().allMatch(cluster::serves), TimeUnit.SECONDS.toNanos(60));
    assertThat(serves).isTrue();
    runFor(cluster, 20);
    CanaryReport report =
        AdminFeature.of(cluster.node(cluster.hosts().getFirst()).parts())
            .problems()
            .canaries()
            .report();
    assertThat(report.count(Result.LOST) + report.count(Result.STALE) > 0)
        .isEqualTo(report.loss() != null);
    return report.loss();
  }

  @Test
  @Tag("ci")
  void slowReplicasAreReportedUntilTheyAreFastAgain() {
    SimulatedCluster cluster = start(1, 3);
    CanaryReport report =
        AdminFeature.of(cluster.node(cluster.hosts().getFirst()).parts())
            .problems()
            .canaries()
            .report();
    runFor(cluster, 5);
    assertThat(report.isLate()).isFalse();
    cluster
        .world()
        .links()
        .latency(TimeUnit.MILLISECONDS.toNanos(600), TimeUnit.SECONDS.toNanos(1));
    runFor(cluster, 15);
    assertThat(report.isLate()).isTrue();
    cluster.world().links().latency(100_000, 500_000);
    runFor(cluster, 10);
    assertThat(report.isLate()).isFalse();
  }
}

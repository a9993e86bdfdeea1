package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster is upgraded node by node. If this breaks, a node with the old build receives data that
 * it cannot read, or such a node joins an upgraded cluster.
 */
class RollingUpgradeTest {
  private static final int OLD = ClusterVersion.LAST_RELEASE;
  private static final int NEW = ClusterVersion.LATEST;

  private final SimulatedWorld world = new SimulatedWorld(11);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final Registers registers = new Registers(cluster, new History());

  private void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.SECONDS.toNanos(120))).as(what).isTrue();
  }

  private ClusterMetadata metadata(SimulatedHost host) {
    return cluster.node(host).coordinator().metadata();
  }

  private Outcome write(SimulatedHost at, int register) {
    List<Outcome> heard = new ArrayList<>();
    registers.write(
        0, at, register, 1, ConsistencyLevel.QUORUM, operation -> heard.add(operation.outcome()));
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  @Test
  @Tag("ci")
  void aFeatureStaysOffAndNodesCanGoBackUntilTheUpgradeIsFinalized() {
    cluster.hosts().forEach(host -> cluster.settings(host).clusterVersion = OLD);
    cluster.startAll();
    registers.create(3);
    for (int build : List.of(NEW, OLD, NEW)) {
      for (SimulatedHost host : cluster.hosts()) {
        if (build == NEW) {
          assertThat(finalizeUpgrade())
              .as("while one is old")
              .isInstanceOf(ChangeOutcome.Invalid.class);
        }
        host.crash();
        cluster.settings(host).clusterVersion = build;
        cluster.start(host);
        await("it is back", () -> cluster.serves(host));
        world.runFor(TimeUnit.SECONDS.toNanos(10));
        assertThat(write(host, 1)).isEqualTo(Outcome.OK);
        assertThat(metadata(host).version()).isEqualTo(OLD);
      }
    }

    long before =
        cluster.node(cluster.hosts().getLast()).core().ring().raft().status().commitIndex();
    assertThat(finalizeUpgrade()).isInstanceOf(ChangeOutcome.Applied.class);
    await(
        "all know it",
        () -> cluster.hosts().stream().allMatch(host -> metadata(host).version() == NEW));
    await(
        "snapshots replace the commands",
        () ->
            cluster.hosts().stream()
                .allMatch(host ->
                    cluster.node(host).core().ring().raft().status().snapshotIndex() > before));
  }

  private ChangeOutcome finalizeUpgrade() {
    SimulatedHost host = cluster.hosts().getFirst();
    List<ChangeOutcome> heard = new ArrayList<>();
    long deadline = cluster.clock(host).nanos() + TimeUnit.SECONDS.toNanos(10);
    cluster
        .shard(host, 0)
        .execute(() ->
            cluster
                .node(host)
                .core()
                .ring()
                .change(
                    new MetadataChange.RaiseVersion(NEW),
                    deadline,
                    Callback.of(heard::add, failure -> {})));
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  @Test
  void aNodeWithAnOlderBuildIsRefused() {
    cluster.hosts().forEach(host -> cluster.settings(host).clusterVersion = NEW);
    cluster.startAll();
    registers.create(3);
    await("the features are on", () -> metadata(cluster.hosts().getFirst()).version() == NEW);
    SimulatedHost late = cluster.addHost();
    cluster.settings(late).clusterVersion = OLD;
    cluster.mayFail(late);
    cluster.start(late);
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(cluster.serves(late)).isFalse();
    assertThat(metadata(cluster.hosts().getFirst()).members()).hasSize(3);

    // A node cannot return to the old build, either.
    SimulatedHost back = cluster.hosts().get(2);
    back.crash();
    cluster.settings(back).clusterVersion = OLD;
    cluster.mayFail(back);
    cluster.start(back);
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(cluster.serves(back)).isFalse();
    assertThat(write(cluster.hosts().getFirst(), 1)).isEqualTo(Outcome.OK);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 400})
  void aClusterOfAnEarlierReleaseIsRaisedWhileANodeIsDown(int version) {
    startAt(version);
    cluster.hosts().forEach(SimulatedHost::crash);
    List<SimulatedHost> first = cluster.hosts().subList(0, 2);
    first.forEach(host -> restart(host, NEW));

    await("they serve", () -> first.stream().allMatch(cluster::serves));
    assertThat(first).allMatch(host -> metadata(host).version() == NEW);
    assertThat(write(first.getFirst(), 1)).isEqualTo(Outcome.OK);

    SimulatedHost late = cluster.hosts().getLast();
    restart(late, NEW);
    await("the last one serves", () -> cluster.serves(late));
    assertThat(metadata(late).members()).allMatch(node -> node.clusterVersion() == NEW);
  }

  @Test
  void anUpgradeToTheLastReleaseIsFinalizedOnceAllNodesHaveIt() {
    startAt(400);
    List<SimulatedHost> hosts = cluster.hosts();
    restart(hosts.get(0), OLD);
    await("it has registered", () -> versions(hosts.get(2)).contains(OLD));
    restart(hosts.get(1), NEW);
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(cluster.serves(hosts.get(1))).as("beside two releases").isFalse();
    assertThat(versions(hosts.get(2))).containsExactlyInAnyOrder(400, OLD, NEW);

    restart(hosts.get(2), OLD);
    await("all serve", () -> hosts.stream().allMatch(cluster::serves));
    assertThat(metadata(hosts.get(1)).version()).isEqualTo(OLD);
  }

  private List<Integer> versions(SimulatedHost at) {
    return metadata(at).members().stream().map(NodeInfo::clusterVersion).toList();
  }

  private void startAt(int version) {
    cluster.hosts().forEach(host -> cluster.settings(host).clusterVersion = version);
    cluster.startAll();
    registers.create(3);
  }

  private void restart(SimulatedHost host, int version) {
    if (host.isUp()) {
      host.crash();
    }
    cluster.settings(host).clusterVersion = version;
    cluster.start(host);
  }
}

package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.config.VoterPolicy;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.state.NodeState;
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

/**
 * Two of three voters of the metadata ring are lost. If this breaks, data requests fail, too; or
 * the schema can never change again; or the voters were not really lost, and there are two
 * clusters.
 */
class MajorityLostTest {
  private final SimulatedWorld world = new SimulatedWorld(5);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final Registers registers = new Registers(cluster, new History());
  private final List<SimulatedHost> lost = new ArrayList<>();

  /** Five nodes with three voters. */
  private void start() {
    cluster.settings().voterPolicy = new VoterPolicy(3, 600_000);
    cluster.startAll();
    registers.create(3);
    for (int i = 0; i < 2; i++) {
      SimulatedHost host = cluster.addHost();
      cluster.start(host);
      await("it has joined", () -> cluster.serves(host));
    }
  }

  private void loseTwoVoters() {
    lost.addAll(cluster.hosts().subList(0, 2));
    lost.forEach(SimulatedHost::crash);
  }

  private SimulatedHost survivor() {
    return cluster.hosts().get(3);
  }

  private void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.SECONDS.toNanos(300))).as(what).isTrue();
  }

  private String recoverAt(SimulatedHost host) {
    List<String> heard = new ArrayList<>();
    cluster
        .shard(host, 0)
        .execute(() ->
            cluster
                .node(host)
                .parts()
                .metadataRing()
                .recovery()
                .recover(outcome ->
                    heard.add(
                        outcome instanceof MetadataRecovery.Refused refused
                            ? refused.why()
                            : outcome instanceof MetadataRecovery.Started ? "done" : "unknown")));
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  private Outcome change(SimulatedHost at, MetadataChange change) {
    List<Outcome> heard = new ArrayList<>();
    registers.attempt(at, change, heard::add);
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  private static MetadataChange anything() {
    return new MetadataChange.DropKeyspace("not there", true);
  }

  private Outcome write(SimulatedHost at, int register, ConsistencyLevel level) {
    List<Outcome> heard = new ArrayList<>();
    registers.write(0, at, register, 1, level, operation -> heard.add(operation.outcome()));
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  private Outcome read(SimulatedHost at, int register) {
    List<Outcome> heard = new ArrayList<>();
    registers.read(
        0, at, register, ConsistencyLevel.ONE, operation -> heard.add(operation.outcome()));
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  @Test
  void dataRequestsWorkWithoutAMetadataQuorumAlsoAfterARestart() {
    start();
    loseTwoVoters();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(change(survivor(), anything())).isNotEqualTo(Outcome.OK);
    for (int register = 0; register < 20; register++) {
      assertThat(write(survivor(), register, ConsistencyLevel.ONE)).isEqualTo(Outcome.OK);
    }
    SimulatedHost restarted = cluster.hosts().get(4);
    restarted.crash();
    cluster.start(restarted);
    await("it serves, for it knows what it owns", () -> cluster.serves(restarted));
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    for (int register = 0; register < 20; register++) {
      assertThat(read(restarted, register)).isEqualTo(Outcome.OK);
    }
  }

  @Test
  @Tag("ci")
  void aNewRingStartsFromSurvivorsWithNewAddresses() {
    start();
    loseTwoVoters();
    List<SimulatedHost> moved = cluster.hosts().subList(2, 5);
    for (SimulatedHost host : moved) {
      host.kill();
      String address = cluster.freshAddress();
      cluster.move(host, address, address);
    }
    moved.forEach(cluster::start);
    world.runFor(TimeUnit.SECONDS.toNanos(30));

    assertThat(recoverAt(survivor())).isEqualTo("done");
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    moved.forEach(host -> assertThat(change(host, anything())).isEqualTo(Outcome.OK));
  }

  @Test
  @Tag("ci")
  void aNewRingStartsOnSlowDisks() {
    start();
    loseTwoVoters();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    cluster.hosts().forEach(host -> host.slowSyncs(TimeUnit.SECONDS.toNanos(10)));

    assertThat(recoverAt(survivor())).isEqualTo("done");
  }

  @Test
  @Tag("ci")
  void aNewRingStartsFromTheSurvivorsAndExcludesLostVoters() {
    start();
    assertThat(recoverAt(survivor())).contains("follows the leader");
    loseTwoVoters();
    // Recovery is refused until the loss is certain.
    assertThat(recoverAt(survivor())).isNotEqualTo("done");
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(change(survivor(), anything())).isNotEqualTo(Outcome.OK);
    assertThat(recoverAt(survivor())).isEqualTo("done");
    world.runFor(TimeUnit.SECONDS.toNanos(10));
    assertThat(change(survivor(), anything())).isEqualTo(Outcome.OK);
    for (SimulatedHost host : cluster.hosts().subList(2, 5)) {
      assertThat(cluster.node(host).raft().status().ring().number()).isEqualTo(1);
    }
    // By now, the two other survivors are voters, too.
    assertThat(cluster.node(survivor()).raft().status().voters()).hasSize(3);
    assertThat(recoverAt(survivor())).contains("follows the leader");

    for (SimulatedHost host : lost) {
      cluster.mayFail(host);
      cluster.start(host);
    }
    world.runFor(TimeUnit.SECONDS.toNanos(20));
    for (SimulatedHost host : lost) {
      assertThat(cluster.serves(host)).as("it serves nothing of another history").isFalse();
      assertThat(cluster.state(host))
          .isIn(NodeState.DECOMMISSIONED, NodeState.STOPPED, NodeState.DRAINING);
    }
    assertThat(change(survivor(), anything())).isEqualTo(Outcome.OK);
    // Both dead nodes are removed together, because each removal would wait for the other node.
    List<NodeInfo> dead =
        cluster.node(survivor()).coordinator().metadata().nodes().stream()
            .filter(
                node -> lost.stream().anyMatch(host -> host.name().equals(node.internode().host())))
            .toList();
    assertThat(dead).hasSize(lost.size());
    assertThat(change(survivor(), MetadataChange.BeginTransition.removal(dead, true, true)))
        .isEqualTo(Outcome.OK);
    await(
        "they are out",
        () -> {
          ClusterMetadata metadata = cluster.node(survivor()).coordinator().metadata();
          return dead.stream().allMatch(node -> metadata.isRemoved(node.hostId()));
        });
  }

  @Test
  void recoveryIsRefusedWhenOneOfThreeVotersIsLost() {
    start();
    cluster.hosts().getFirst().crash();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(recoverAt(survivor())).contains("follows the leader");
    assertThat(change(survivor(), anything())).isEqualTo(Outcome.OK);
  }

  @Test
  void recoveryIsRefusedWhenAVoterIsOnlyPartitioned() {
    start();
    loseTwoVoters();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    SimulatedHost back = lost.getFirst();
    cluster.start(back);
    world.runFor(TimeUnit.SECONDS.toNanos(3));
    assertThat(recoverAt(survivor())).contains("follows the leader");
  }
}

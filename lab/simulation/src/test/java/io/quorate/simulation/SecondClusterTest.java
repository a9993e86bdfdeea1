package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.identity.StoredRefusal;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.Response;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, nodes that have lost their disks serve an empty cluster, or harm the real one.
 */
class SecondClusterTest {
  private static final Path PERMIT = Path.of("/data/new-cluster");

  /** Returns two data centres of three nodes. The first one has the seeds. */
  private static StoryCluster twoDatacenters() {
    StoryCluster nodes = new StoryCluster(3, each -> each.settings().areVotersTheSeeds = true);
    for (int i = 0; i < 3; i++) {
      SimulatedHost added = nodes.cluster.addHost();
      nodes.cluster.setDatacenter(added, "datacenter2");
      nodes.start(added);
    }
    nodes.run(
        "CREATE KEYSPACE k WITH replication ="
            + " {'class': 'NetworkTopologyStrategy', 'datacenter1': 3, 'datacenter2': 3}");
    nodes.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    nodes.runFor(30);
    nodes.insert(nodes.first, ALL, 0, 200);
    return nodes;
  }

  private static List<SimulatedHost> wipe(StoryCluster nodes, int count) {
    List<SimulatedHost> lost = List.copyOf(nodes.cluster.hosts().subList(0, count));
    for (SimulatedHost host : lost) {
      host.kill();
      host.disk().exchange();
      nodes.cluster.mayFail(host);
    }
    return lost;
  }

  private static List<String> names(List<SimulatedHost> hosts) {
    return hosts.stream().map(SimulatedHost::name).toList();
  }

  /** Recovers the metadata ring, and removes the lost nodes. */
  private static void recoverWithout(
      StoryCluster nodes, SimulatedHost survivor, List<String> lost) {
    List<MetadataRecovery.Outcome> outcomes = new ArrayList<>();
    nodes.cluster.node(survivor).parts().metadataRing().recovery().recover(outcomes::add);
    nodes.await(() -> !outcomes.isEmpty());
    assertThat(outcomes.getFirst()).isInstanceOf(MetadataRecovery.Started.class);
    nodes.runFor(30);
    String removal = "POST /v1/removenode?force=true&accept_data_loss=true&node=";
    assertThat(AdminRequests.send(nodes.world, survivor, removal + String.join(",", lost), 30))
        .doesNotContain("error");
  }

  /** The second half follows "When a data centre has lost its disks" in the guide. */
  @Test
  @Tag("ci")
  void emptySeedsWaitForTheOtherDatacenterAndGetItsRows() {
    StoryCluster nodes = twoDatacenters();
    SimulatedHost survivor = nodes.cluster.hosts().getLast();
    List<SimulatedHost> lost = wipe(nodes, 3);
    nodes.runFor(60);

    lost.forEach(nodes.cluster::start);
    nodes.runFor(60);

    assertThat(lost).noneMatch(nodes.cluster::serves);
    assertThat(lost)
        .filteredOn(SimulatedHost::isUp)
        .allSatisfy(host ->
            assertThat(nodes.problems(host))
                .anyMatch(it -> it.matches("10.0.0.[456] belongs to a cluster that exists.*")));

    lost.forEach(SimulatedHost::kill);
    nodes.runFor(60);
    recoverWithout(nodes, survivor, names(lost));
    nodes.await(() -> nodes.cluster.metadata().members().size() == 3);
    for (SimulatedHost host : lost) {
      host.disk().exchange();
      nodes.cluster.setSeeds(host, survivor.name());
      nodes.cluster.start(host);
    }
    nodes.await(() -> lost.stream().allMatch(nodes.cluster::serves));

    Response rows = nodes.run(nodes.first, LOCAL_QUORUM, "SELECT k FROM k.t");
    assertThat(((Response.Rows) rows).rowCount()).isEqualTo(200);
    assertThat(nodes.cluster.metadata().members()).hasSize(6);
  }

  /** Follows the guide for Kubernetes, where the empty pods keep running and keep their seeds. */
  @Test
  @Tag("ci")
  void theFirstPodsWaitForTheOthersAndJoinThem() {
    StoryCluster nodes =
        new StoryCluster(
            3,
            cluster -> {
              cluster.useHostNames();
              cluster.settings().areVotersTheSeeds = true;
              cluster.hosts().forEach(cluster::giveName);
            });
    for (int i = 0; i < 2; i++) {
      SimulatedHost added = nodes.cluster.addHost();
      nodes.cluster.giveName(added);
      nodes.start(added);
    }
    nodes.withTable(4, "").insert(nodes.first, ALL, 0, 50);
    List<String> hostIds =
        nodes.cluster.hosts().subList(0, 3).stream()
            .map(host -> nodes.cluster.node(host).core().hostId().toString())
            .toList();
    List<SimulatedHost> lost = wipe(nodes, 3);
    lost.forEach(nodes.cluster::start);
    nodes.runFor(60);
    assertThat(lost).noneMatch(nodes.cluster::serves);

    recoverWithout(nodes, nodes.cluster.hosts().getLast(), hostIds);
    nodes.runFor(60);
    lost.stream().filter(host -> !host.isUp()).forEach(nodes.cluster::start);
    nodes.await(() -> lost.stream().allMatch(nodes.cluster::serves));

    assertThat(nodes.values()).isEqualTo(50);
    assertThat(nodes.cluster.metadata().members()).hasSize(5);
  }

  @Test
  @Tag("ci")
  void oneSeedThatHasMetAMemberHoldsTheOthersBack() {
    StoryCluster nodes = twoDatacenters();
    List<SimulatedHost> lost = wipe(nodes, 3);
    nodes.world.links().partition(names(lost.subList(1, 3)), names(nodes.cluster.serving()));

    nodes.cluster.start(lost.getFirst());
    nodes.runFor(5);
    lost.subList(1, 3).forEach(nodes.cluster::start);
    nodes.runFor(60);

    assertThat(lost).noneMatch(nodes.cluster::serves);
  }

  /** The link is back after the seeds have decided, and before their cluster has an ID. */
  @Test
  @Tag("ci")
  void theFirstLeaderOfASecondClusterDoesNotLeadTheRealOne() {
    for (int syncMillis = 100; syncMillis <= 400; syncMillis += 100) {
      letSecondClusterForm(syncMillis);
    }
  }

  private static void letSecondClusterForm(int syncMillis) {
    StoryCluster nodes = twoDatacenters();
    UUID real = nodes.cluster.metadata().clusterId();
    List<SimulatedHost> lost = wipe(nodes, 3);
    List<SimulatedHost> survivors = nodes.cluster.serving();
    nodes.runFor(10);
    nodes.world.links().partition(names(lost), names(survivors));
    lost.forEach(host -> host.slowSyncs(syncMillis * 1_000_000L));
    lost.forEach(nodes.cluster::start);
    nodes.await(() ->
        lost.stream()
            .map(nodes.cluster::process)
            .allMatch(node -> node != null && node.raft().status().role() == RaftRole.FOLLOWER));

    nodes.world.links().heal();

    for (int tenth = 0; tenth < 150; tenth++) {
      nodes.world.runFor(100_000_000);
      for (SimulatedHost host : survivors) {
        RaftStatus raft = nodes.cluster.node(host).raft().status();
        assertThat(raft.failure()).isNull();
        assertThat(raft.leader()).as("the survivors are no majority").isNull();
        assertThat(nodes.cluster.metadata(host).clusterId()).isEqualTo(real);
      }
    }
  }

  @Test
  @Tag("ci")
  void twoClustersThatMeetLaterBothRaiseAnAlertAndGoOn() {
    StoryCluster nodes = twoDatacenters();
    List<SimulatedHost> lost = wipe(nodes, 3);
    nodes.world.links().partition(names(lost), names(nodes.cluster.serving()));
    lost.forEach(nodes.cluster::start);
    nodes.await(() -> lost.stream().allMatch(nodes.cluster::serves));

    nodes.world.links().heal();
    nodes.runFor(20);

    for (SimulatedHost host : nodes.cluster.hosts()) {
      assertThat(nodes.cluster.serves(host)).isTrue();
      assertThat(nodes.problems(host)).anyMatch(it -> it.contains("another cluster"));
    }
  }

  /** Returns a cluster that has grown from its first node. */
  private static StoryCluster grownCluster() {
    StoryCluster nodes = new StoryCluster(1, each -> each.settings().areVotersTheSeeds = true);
    nodes.start(nodes.cluster.addHost());
    nodes.start(nodes.cluster.addHost());
    nodes.withTable(3, "").insert(nodes.first, ALL, 0, 10);
    return nodes;
  }

  /** Returns such a cluster, whose first node now serves an empty one. The others are down. */
  private static StoryCluster withWipedFirstNode(boolean hasPermit) {
    StoryCluster nodes = grownCluster();
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    wipe(nodes, 1);
    if (hasPermit) {
      nodes.cluster.settings().permitFile = PERMIT;
      StoryCluster.touch(nodes.first, "new-cluster");
    }
    nodes.start(nodes.first);
    return nodes;
  }

  @Test
  void aLoneFirstNodeStopsForGoodWhenItsOldClusterCalls() {
    StoryCluster nodes = withWipedFirstNode(false);
    List<SimulatedHost> others = nodes.cluster.hosts().subList(1, 3);

    others.forEach(nodes::start);
    nodes.runFor(3);

    assertThat(nodes.cluster.state(nodes.first)).isEqualTo(NodeState.STOPPED);
    assertThat(others.stream().flatMap(host -> nodes.problems(host).stream()))
        .contains("10.0.0.1 belongs to another cluster with the same name");
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    assertThat(nodes.refusalOf(nodes.first))
        .contains("expects a member of another cluster", "move /data away", "original-is-off");

    others.forEach(nodes::start);
    nodes.first.disk().exchange();
    assertThat(nodes.refusalOf(nodes.first)).contains("replace_node: 10.0.0.1");
  }

  @Test
  void aLoneFirstNodeKeepsItsNewClusterWithConsent() {
    StoryCluster nodes = withWipedFirstNode(false);
    nodes.withTable(1, "").insert(nodes.first, ALL, 0, 3);
    nodes.start(nodes.cluster.hosts().getLast());
    nodes.runFor(3);
    nodes.cluster.hosts().forEach(SimulatedHost::kill);

    StoryCluster.touch(nodes.first, StoredRefusal.CONSENT_FILE);
    nodes.start(nodes.first);
    nodes.first.kill();
    nodes.start(nodes.first);

    assertThat(nodes.values()).isEqualTo(3);
  }

  @Test
  void aClusterOfTheDefaultNameDoesNotStopASingleNodeWithTables() {
    StoryCluster nodes =
        new StoryCluster(
            1,
            cluster -> {
              cluster.settings().areVotersTheSeeds = true;
              cluster.settings().clusterName = NodeConfig.DEFAULT_CLUSTER_NAME;
            });
    nodes.start(nodes.cluster.addHost());
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    wipe(nodes, 1);
    nodes.start(nodes.first);
    nodes.withTable(1, "").insert(nodes.first, ALL, 0, 3);

    nodes.start(nodes.cluster.hosts().getLast());
    nodes.runFor(10);

    assertThat(nodes.cluster.serves(nodes.first)).isTrue();
    assertThat(nodes.problems(nodes.first)).anyMatch(it -> it.contains("another cluster"));
  }

  @Test
  void aClusterThatWasFormedWithAPermitIsNoGuess() {
    StoryCluster nodes = withWipedFirstNode(true);

    nodes.start(nodes.cluster.hosts().getLast());
    nodes.runFor(10);

    assertThat(nodes.cluster.serves(nodes.first)).isTrue();
    assertThat(nodes.problems(nodes.first)).anyMatch(it -> it.contains("another cluster"));
  }

  @Test
  void aLoneFirstNodeAtAnotherAddressIsFoundAsTheSeed() {
    StoryCluster nodes = grownCluster();
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    SimulatedHost empty = nodes.cluster.addHost();
    nodes.cluster.setVoterAndSeeds(empty, empty.name(), empty.name());
    nodes.start(empty);

    nodes.cluster.setSeeds(nodes.cluster.hosts().get(1), empty.name());
    nodes.start(nodes.cluster.hosts().get(1));
    nodes.runFor(3);

    assertThat(nodes.cluster.state(empty)).isEqualTo(NodeState.STOPPED);
  }

  @Test
  void aWrongSeedDoesNotStopAnEstablishedSingleNode() {
    StoryCluster nodes = grownCluster();
    SimulatedHost single = nodes.cluster.addHost();
    nodes.cluster.setVoterAndSeeds(single, single.name(), single.name());
    nodes.start(single);
    single.kill();
    nodes.start(single);

    nodes.first.kill();
    nodes.cluster.setSeeds(nodes.first, single.name());
    nodes.start(nodes.first);
    nodes.runFor(10);

    assertThat(nodes.cluster.serves(single)).isTrue();
    assertThat(nodes.problems(single)).anyMatch(it -> it.contains("another cluster"));
  }

  @Test
  void aJoiningNodeThatWasStartedAloneBeforeDoesNotStopItsSeed() {
    StoryCluster nodes = new StoryCluster(1, _ -> {});
    SimulatedHost added = nodes.cluster.addHost();
    nodes.cluster.setVoterAndSeeds(added, added.name(), added.name());
    nodes.start(added);
    added.kill();

    nodes.cluster.setSeeds(added, nodes.first.name());
    nodes.start(added);
    nodes.runFor(10);

    assertThat(nodes.cluster.hosts()).allMatch(nodes.cluster::serves);
    assertThat(nodes.problems(added)).anyMatch(it -> it.contains("another cluster"));
  }

  /** While the node joins, its metadata have one member, as those of a lone first node do. */
  @Test
  void aNodeThatJoinsASingleNodeIsNotStoppedByTheFormerClusterOfItsAddress() {
    StoryCluster nodes = grownCluster();
    SimulatedHost single = nodes.cluster.addHost();
    nodes.cluster.setVoterAndSeeds(single, single.name(), single.name());
    nodes.start(single);
    nodes.run(single, ALL, "CREATE KEYSPACE other" + StoryCluster.replication(2));
    nodes.run(single, ALL, "CREATE TABLE other.t (k int PRIMARY KEY)");
    single.slowSyncs(300_000_000);

    SimulatedHost reused = nodes.cluster.hosts().get(2);
    reused.kill();
    reused.disk().exchange();
    nodes.cluster.mayFail(reused);
    nodes.cluster.setVoterAndSeeds(reused, single.name(), single.name());
    nodes.cluster.start(reused);
    nodes.await(() -> nodes.cluster.serves(reused) || nodes.cluster.failure(reused) != null);

    assertThat(nodes.cluster.failure(reused)).isNull();
    assertThat(nodes.cluster.metadata(single).members()).hasSize(2);
  }

  @Test
  void serversWhoseDisksAreNotMountedWaitForAPermit() {
    StoryCluster nodes =
        new StoryCluster(
            3,
            cluster -> {
              cluster.settings().permitFile = PERMIT;
              cluster.hosts().forEach(host -> StoryCluster.touch(host, "new-cluster"));
            });
    assertThat(nodes.cluster.hosts()).noneMatch(host -> host.disk().exists(PERMIT));

    List<SimulatedHost> rebooted = wipe(nodes, 3);
    nodes.runFor(1); // a last message of an old process would prove that a cluster exists
    rebooted.forEach(nodes.cluster::start);
    nodes.runFor(60);
    assertThat(nodes.cluster.serving()).isEmpty();
    assertThat(nodes.problems(nodes.first))
        .anyMatch(it -> it.contains("Mount its disk") && it.endsWith("/data/new-cluster"));

    nodes.cluster.hosts().forEach(host -> StoryCluster.touch(host, "new-cluster"));
    nodes.await(() -> nodes.cluster.serving().size() == 3);
    assertThat(nodes.problems(nodes.first)).isEmpty();
  }
}

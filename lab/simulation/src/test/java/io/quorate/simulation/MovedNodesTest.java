package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.identity.StoredRefusal;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.raft.PeerId;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, nodes that get other addresses are counted twice, or are cut off. */
class MovedNodesTest {
  private static final int ROWS = 30;

  private static StoryCluster start(int count) {
    return new StoryCluster(count, _ -> {}).withTable(Math.min(3, count), "");
  }

  private static void move(StoryCluster nodes, SimulatedHost host, String address) {
    host.kill();
    nodes.cluster.move(host, address, address);
  }

  private static void startAll(StoryCluster nodes) {
    nodes.cluster.hosts().stream().filter(host -> !host.isUp()).forEach(nodes.cluster::start);
    nodes.await(() -> nodes.cluster.hosts().stream().allMatch(nodes.cluster::serves));
  }

  private static void assertReadsSeeWrites(
      StoryCluster nodes, SimulatedHost writer, SimulatedHost reader) {
    for (int k = 0; k < ROWS; k++) {
      nodes.run(writer, ConsistencyLevel.QUORUM, "INSERT INTO k.t (k, v) VALUES (" + k + ", 1)");
      Response rows =
          nodes.run(reader, ConsistencyLevel.QUORUM, "SELECT v FROM k.t WHERE k = " + k);
      assertThat(((Response.Rows) rows).rowCount()).as("row %d", k).isEqualTo(1);
    }
  }

  private static void assertAllAreRegistered(StoryCluster nodes) {
    nodes.runFor(5);
    nodes.run("CREATE TABLE k.later (k int PRIMARY KEY)");
    assertThat(nodes.cluster.metadata().members())
        .extracting(NodeInfo::address)
        .containsExactlyInAnyOrderElementsOf(
            nodes.cluster.hosts().stream()
                .map(host -> nodes.cluster.node(host).core().self().address())
                .toList());
  }

  @Test
  void twoNodesSwapTheirAddresses() {
    StoryCluster nodes = start(3);
    SimulatedHost second = nodes.cluster.hosts().get(1);
    move(nodes, second, nodes.last.name());
    move(nodes, nodes.last, second.name());
    startAll(nodes);

    assertReadsSeeWrites(nodes, second, nodes.last);
    assertAllAreRegistered(nodes);
  }

  /** Docker gives a container the lowest free address, which may be that of a stopped one. */
  @Test
  @Tag("ci")
  void anEmptyNodeAtTheAddressOfAStoppedOneTakesItsOwnPlace() {
    StoryCluster nodes =
        new StoryCluster(5, cluster -> cluster.hosts().forEach(cluster::giveName)).withTable(3, "");
    SimulatedHost stopped = nodes.cluster.hosts().get(3);
    NodeInfo kept = nodes.cluster.node(stopped).core().self();
    NodeInfo lost = nodes.cluster.node(nodes.last).core().self();
    move(nodes, stopped, nodes.cluster.freshAddress());
    move(nodes, nodes.last, stopped.name());
    nodes.last.disk().exchange();
    nodes.cluster.start(nodes.last);
    nodes.runFor(30);
    startAll(nodes);

    assertThat(nodes.cluster.metadata().isRemoved(lost.hostId())).isTrue();
    assertThat(nodes.cluster.metadata().node(kept.hostId())).isNotNull();
    assertAllAreRegistered(nodes);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 6})
  @Tag("ci")
  void allNodesGetNewAddresses(int count) {
    StoryCluster nodes = start(count);
    nodes.cluster.hosts().forEach(host -> move(nodes, host, nodes.cluster.freshAddress()));
    startAll(nodes);

    assertReadsSeeWrites(nodes, nodes.first, nodes.last);
    assertAllAreRegistered(nodes);
    assertThat(nodes.cluster.node(nodes.first).core().raftNames().labelledStatus().voters())
        .allMatch(voter -> voter.name().startsWith("10.1."));
  }

  @Test
  void requestsFindMovedNodesWithoutTheMetadataRing() {
    StoryCluster nodes = start(3);
    nodes.cluster.filterMessaging(
        (_, real) -> new MessageTap(real, (_, bytes) -> MessageTap.isOfRaft(bytes)));
    nodes.cluster.hosts().forEach(host -> move(nodes, host, nodes.cluster.freshAddress()));
    startAll(nodes);

    assertReadsSeeWrites(nodes, nodes.first, nodes.last);
    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  void aNodeIsFoundWhileItsNameLeadsToAnotherOne() {
    StoryCluster nodes = start(3);
    nodes.last.kill();
    nodes.cluster.move(nodes.last, nodes.cluster.freshAddress(), "pod");
    nodes.world.links().setRecord("pod", nodes.first.name());
    startAll(nodes);

    assertReadsSeeWrites(nodes, nodes.first, nodes.last);
    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  void nodesMeetAgainAfterACutAndARestartWhileDnsIsDown() {
    StoryCluster nodes = new StoryCluster(3, SimulatedCluster::useHostNames).withTable(3, "");
    nodes.world.links().setDnsDown(true);
    nodes.world.links().partition(List.of(nodes.first.name()), List.of("10.0.0.2", "10.0.0.3"));
    nodes.runFor(10);
    nodes.world.links().heal();
    nodes.runFor(3);
    assertReadsSeeWrites(nodes, nodes.first, nodes.last);

    nodes.last.kill();
    nodes.runFor(10);
    nodes.start(nodes.last);
    nodes.runFor(3);
    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  void halfDeadConnectionsAreReplaced() {
    StoryCluster nodes = start(3);
    nodes
        .world
        .links()
        .forgetConnections(nodes.first, nodes.last, Messaging.Traffic.REQUESTS, () -> {});
    nodes.failure(ConsistencyLevel.ALL, "SELECT * FROM k.t");
    nodes.runFor(22);

    assertThat(nodes.values()).isZero();
  }

  @Test
  void aLearnerAtTheAddressOfAVoterDoesNotGetItsVote() {
    StoryCluster nodes = start(4);
    List<SimulatedHost> hosts = nodes.cluster.hosts();
    hosts.subList(1, 3).forEach(SimulatedHost::kill);
    move(nodes, hosts.get(1), nodes.cluster.freshAddress());
    move(nodes, nodes.last, hosts.get(1).name());
    nodes.start(nodes.last);
    nodes.runFor(20);

    assertThat(nodes.cluster.node(nodes.first).raft().status().leader()).isNull();
  }

  @Test
  void aNewNodeJoinsAtTheFirstAddressOfAVoter() {
    StoryCluster nodes = start(3);
    move(nodes, nodes.last, nodes.cluster.freshAddress());
    SimulatedHost added = nodes.cluster.addHost();
    nodes.cluster.move(added, nodes.last.name(), nodes.last.name());
    nodes.start(nodes.last);
    nodes.start(added);

    assertAllAreRegistered(nodes);
    assertThat(nodes.cluster.metadata().members())
        .extracting(NodeInfo::raftName)
        .doesNotHaveDuplicates();
  }

  /** Without the refusal, both sides have a quorum, and the metadata log forks. */
  @Test
  void aCopyIsRefusedWhileItsOriginalRunsBehindAPartition() {
    StoryCluster nodes = start(3);
    nodes.world.links().partition(List.of("10.0.0.2", "10.0.0.3"), List.of("10.0.0.1", "10.0.0.4"));
    SimulatedHost copy = nodes.cluster.addHost();
    copy.disk().copy(nodes.last.disk());
    nodes.cluster.mayFail(copy);
    nodes.cluster.start(copy);
    nodes.runFor(20);

    nodes.failure(ConsistencyLevel.QUORUM, "INSERT INTO k.t (k, v) VALUES (1, 1)");
    assertThat(nodes.cluster.failure(copy)).contains("is a copy", "10.0.0.3:7000");
    nodes.world.links().heal();
    nodes.runFor(20);
    nodes.run("CREATE TABLE k.later (k int PRIMARY KEY)");
    assertThat(AdminFeature.problemsOf(nodes.cluster.node(nodes.first).parts())).isEmpty();
  }

  /** Copies a disk, and claims that its original is off. */
  static void copyWithConsent(SimulatedHost original, SimulatedHost copy) {
    copy.disk().copy(original.disk());
    StoryCluster.touch(copy, StoredRefusal.CONSENT_FILE);
  }

  private static SimulatedHost startCopy(StoryCluster nodes, SimulatedHost original) {
    SimulatedHost copy = nodes.cluster.addHost();
    copyWithConsent(original, copy);
    nodes.cluster.mayFail(copy);
    nodes.cluster.start(copy);
    nodes.await(() -> nodes.cluster.serves(copy) || nodes.cluster.failure(copy) != null);
    return copy;
  }

  @Test
  void aCopyOfARunningNodeIsRefused() {
    StoryCluster nodes = start(3);
    SimulatedHost copy = startCopy(nodes, nodes.last);

    assertThat(nodes.cluster.failure(copy)).contains("another process runs");
    nodes.runFor(30);
    assertReadsSeeWrites(nodes, nodes.last, nodes.first);
  }

  @Test
  void theOldMachineOfAMovedDiskIsRefused() {
    StoryCluster nodes = start(3);
    nodes.last.kill();
    SimulatedHost copy = startCopy(nodes, nodes.last);
    nodes.world.links().cut(copy.name(), nodes.last.name());
    nodes.cluster.mayFail(nodes.last);
    nodes.cluster.start(nodes.last);
    nodes.runFor(30);

    assertThat(nodes.cluster.failure(nodes.last)).contains("another process runs");
    assertReadsSeeWrites(nodes, copy, nodes.first);
  }

  @Test
  void aNodeThatWasCutOffStopsWhenItsCopyHasTakenOver() {
    StoryCluster nodes = start(3);
    List<String> others = List.of("10.0.0.1", "10.0.0.2", "10.0.0.4");
    nodes.world.links().partition(List.of(nodes.last.name()), others);
    SimulatedHost copy = startCopy(nodes, nodes.last);
    nodes.runFor(10);
    nodes.world.links().heal();
    nodes.runFor(30);

    assertThat(nodes.cluster.state(nodes.last)).isEqualTo(NodeState.STOPPED);
    copy.kill();
    nodes.runFor(10);
    nodes.start(copy); // the stopped process has not taken over meanwhile
    assertReadsSeeWrites(nodes, copy, nodes.first);
  }

  @Test
  void theFirstNodeFormsNoSecondClusterRightAfterItHasLostItsDisk() {
    StoryCluster nodes = start(1);
    nodes.start(nodes.cluster.addHost());
    nodes.start(nodes.cluster.addHost());
    nodes.runFor(10);
    nodes.first.kill();
    nodes.first.disk().exchange();
    nodes.cluster.mayFail(nodes.first);
    nodes.cluster.start(nodes.first);
    nodes.runFor(30);

    assertThat(nodes.cluster.failure(nodes.first)).contains("replace_node");
  }

  /** Returns the metadata in the middle of a replacement at the same address, which cannot end. */
  private static ClusterMetadata stallReplacement(StoryCluster nodes) {
    nodes.last.kill();
    nodes.cluster.replaceDisk(nodes.last);
    nodes.cluster.filterMessaging(
        (_, real) -> new MessageTap(real, (_, bytes) -> bytes.getByte(0) == MessageTap.REQUEST));
    nodes.cluster.start(nodes.last);
    nodes.await(() -> nodes.cluster.metadata().isChanging());
    nodes.runFor(10);
    assertThat(nodes.cluster.serves(nodes.last)).isFalse();
    return nodes.cluster.metadata();
  }

  @Test
  void aReplacementVotesBeforeItHasItsRows() {
    StoryCluster nodes = start(3);
    UUID replacement = stallReplacement(nodes).joiningNodes().firstKey();

    assertThat(nodes.cluster.node(nodes.first).raft().status().voters())
        .hasSize(3)
        .contains(new PeerId(replacement.toString()));
  }

  @Test
  void aReplacementHasItsOwnRaftName() {
    assertThat(stallReplacement(start(3)).members())
        .extracting(NodeInfo::raftName)
        .doesNotHaveDuplicates();
  }

  @Test
  void aNodeOfAnotherClusterWithTheSameNameStaysOut() {
    StoryCluster nodes = start(3);
    StoryCluster others = start(4);
    SimulatedHost stranger = startCopy(nodes, others.last);
    nodes.runFor(10);

    assertThat(nodes.cluster.metadata(stranger).clusterId())
        .isNotEqualTo(nodes.cluster.metadata(nodes.first).clusterId());
    assertThat(nodes.cluster.node(nodes.first).core().membership().members()).hasSize(3);
    assertThat(nodes.cluster.node(stranger).core().membership().members()).hasSize(1);
  }
}

package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.model.History.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes come back after their removal, at another port, or during an election. If this breaks, a
 * removed node serves stale rows, or schema changes fail although a majority is up.
 */
class ReturningNodesTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private OwnershipRun run;

  private List<SimulatedHost> start(int nodes) {
    run = new OwnershipRun(1, Math.min(nodes, 3), nodes, Flaw.NONE);
    run.cluster.hosts().forEach(run.cluster::mayFail);
    return List.copyOf(run.cluster.hosts());
  }

  private Outcome change(SimulatedHost at, MetadataChange change) {
    List<Outcome> heard = new ArrayList<>();
    run.registers.attempt(at, change, heard::add);
    run.await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  /** Removes the last of four nodes while it is down. Then only the first one stays up. */
  private SimulatedHost removeAndLoseTheMajority() {
    List<SimulatedHost> hosts = start(4);
    NodeInfo last = run.metadata().node(run.cluster.node(hosts.get(3)).core().hostId());
    hosts.get(3).crash();
    change(hosts.get(0), MetadataChange.BeginTransition.removal(List.of(last), false, false));
    run.await("it is removed", () -> run.metadata().isRemoved(last.hostId()));
    hosts.subList(1, 3).forEach(SimulatedHost::crash);
    run.world.runFor(5 * SECOND);
    return hosts.get(3);
  }

  @Test
  void aRemovedNodeNeverServesIfItReachesAnyOtherNode() {
    SimulatedHost removed = removeAndLoseTheMajority();
    run.cluster.start(removed);

    assertThat(run.world.runUntil(() -> run.cluster.serves(removed), 10 * SECOND)).isFalse();
    assertThat(run.cluster.failure(removed)).contains("was removed from the cluster");
  }

  @Test
  void aRemovedNodeThatWasCutOffStopsWithoutTheMetadataRing() {
    SimulatedHost removed = removeAndLoseTheMajority();
    run.world.links().cut(removed.name(), run.cluster.hosts().getFirst().name());
    run.cluster.start(removed);
    run.await("it takes itself for the last survivor", () -> run.cluster.serves(removed));

    run.world.links().heal();
    run.await("it stops", 10, () -> !run.cluster.serves(removed));
  }

  @Test
  void aWrongReportOfARemovalStopsNoNode() {
    List<SimulatedHost> hosts = start(3);
    SimulatedHost victim = hosts.get(2);
    run.cluster
        .node(hosts.get(0))
        .core()
        .membership()
        .forget(run.cluster.node(victim).core().hostId());
    restart(victim, 7000);

    assertThat(run.cluster.serves(victim)).isTrue();
  }

  @Test
  void onlyAMemberCanReportARemoval() {
    List<SimulatedHost> hosts = start(3);
    NodeInfo member = run.cluster.node(hosts.get(0)).core().self();
    SimulatedHost victim = hosts.get(2);
    hosts.subList(0, 2).forEach(SimulatedHost::crash);

    reportRemoval(member.hostId(), new NodeAddress(new UUID(1, 1), member.internode()), victim);
    reportRemoval(member.hostId(), NodeAddress.anyAt(new Endpoint("10.9.9.9", 7000)), victim);
    assertThat(run.cluster.serves(victim)).isTrue();

    reportRemoval(member.hostId(), member.address(), victim);
    assertThat(run.cluster.serves(victim)).isFalse();
  }

  /** Forges a message; see GossipCodec. */
  private void reportRemoval(UUID sender, NodeAddress from, SimulatedHost victim) {
    NodeCore node = run.cluster.node(victim).core();
    UUID target = node.hostId();
    ByteBuffer message = ByteBuffer.allocate(40).put(new byte[] {1, 8});
    message.putLong(sender.getMostSignificantBits()).putLong(sender.getLeastSignificantBits());
    message.put(new byte[] {1, 1});
    message.putLong(target.getMostSignificantBits()).putLong(target.getLeastSignificantBits());
    CRC32C checksum = new CRC32C();
    checksum.update(message.array(), 0, message.position());
    node.membership().receive(from, message.putInt((int) checksum.getValue()).array());
    run.world.runFor(20 * SECOND);
  }

  private void restart(SimulatedHost host, int port) {
    host.kill();
    run.cluster.settings(host).internodePort = port;
    run.cluster.start(host);
    run.world.runFor(10 * SECOND);
  }

  @Test
  @Tag("soak")
  void allVotersChangeTheirPortsAndChangeThemBack() {
    List<SimulatedHost> hosts = start(3);
    for (int port : new int[] {7001, 7000}) {
      for (SimulatedHost host : hosts) {
        restart(host, port);
        assertThat(run.cluster.node(host).raft().status().leader()).as(host.name()).isNotNull();
      }
    }
    hosts.getFirst().crash();
    assertThat(run.canChangeMetadata()).isTrue();
  }

  @Test
  void aChangeWaitsForASlowElectionButAMinorityRefusesItAtOnce() {
    List<SimulatedHost> hosts = new ArrayList<>(start(3));
    SimulatedHost leader = run.leader();
    hosts.remove(leader);
    hosts.forEach(host -> host.slowSyncs(3 * SECOND));
    leader.crash();
    run.world.runFor(4 * SECOND);
    assertThat(run.cluster.node(hosts.get(0)).raft().status().leader()).isNull();
    assertThat(changeWithinAMinute(hosts.get(0))).isInstanceOf(ChangeOutcome.class);

    hosts.get(1).crash();
    run.world.runFor(15 * SECOND);
    long before = run.world.nowNanos();
    assertThat(changeWithinAMinute(hosts.get(0))).asString().contains("has no leader");
    assertThat(run.world.nowNanos() - before).isLessThan(SECOND / 10);
  }

  private Object changeWithinAMinute(SimulatedHost at) {
    List<Object> heard = new ArrayList<>();
    run.cluster
        .node(at)
        .core()
        .ring()
        .change(
            new MetadataChange.DropKeyspace("not there", true),
            run.cluster.clock(at).nanos() + 60 * SECOND,
            Callback.of(heard::add, failure -> heard.add(failure.message())));
    run.await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }
}

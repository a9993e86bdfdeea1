package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * A client is told that its conditional update is applied, and its next read does not show it: this
 * must not happen, although the replicas apply an update after the client has its answer. Here they
 * do not even hear that the update was chosen.
 */
class ReadsAfterUpdatesTest {
  private static final long UPDATED = 5;
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(15);
  private PaxosReplicas nodes;
  private Peer proposer;
  private List<Peer> others;

  ReadsAfterUpdatesTest() throws IOException {
    begin(new PaxosReplicas(3, new Replication.Simple(3)));
  }

  private void begin(PaxosReplicas begun) {
    nodes = begun;
    NodeInfo first =
        nodes.peer(1).ring.metadata().replicas("ks", SimulatedReplicas.token(1)).getFirst();
    proposer = nodes.peers.stream().filter(peer -> peer.info.equals(first)).toList().getFirst();
    others = nodes.peers.stream().filter(peer -> peer != proposer).toList();
    nodes.alteration =
        (from, to, request) -> request instanceof PaxosRequest.Commit ? null : request;
  }

  private RecordingCallback<SerialStatement.Outcome, RequestFailure> update(
      ConsistencyLevel level) {
    return update(proposer, level);
  }

  private RecordingCallback<SerialStatement.Outcome, RequestFailure> update(
      Peer coordinator, ConsistencyLevel level) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    coordinator.onShard(() ->
        coordinator.coordinator.decide(
            new UUID(1, 1),
            false,
            new SwapStatement(1, 0, UPDATED),
            ConsistencyLevel.SERIAL,
            new RequestContext(level, coordinator.deadline()),
            outcome));
    nodes.run(SHORT_NANOS);
    return outcome;
  }

  private void updateAndLoseProposer() {
    assertThat(update(ConsistencyLevel.QUORUM).value().applied()).isTrue();
    proposer.host.crash();
    nodes.dead.add(proposer.info.hostId());
  }

  private long read(Peer peer, ConsistencyLevel level) {
    RecordingCallback<ReadResult, RequestFailure> rows = peer.read(1, level);
    nodes.world.runUntil(() -> !rows.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
    return SwapStatement.value(rows.value().fragment());
  }

  @Test
  void aReadOfTheOtherReplicasShowsTheUpdate() {
    updateAndLoseProposer();
    assertThat(read(others.get(0), ConsistencyLevel.QUORUM)).isEqualTo(UPDATED);
    assertThat(read(others.get(1), ConsistencyLevel.QUORUM)).isEqualTo(UPDATED);
  }

  @Test
  void soDoesAReadOfATokenRange() {
    updateAndLoseProposer();
    RecordingCallback<RangeRows, RequestFailure> rows =
        others.get(0).readAll(ConsistencyLevel.QUORUM);
    nodes.world.runUntil(() -> !rows.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(SwapStatement.value(rows.value().partitions().getFirst().fragment()))
        .isEqualTo(UPDATED);
  }

  /** A node with an error, or an attacker, may ask for such a range. */
  @Test
  void aRangeThatEndsBeforeItsBeginIsEmpty() {
    updateAndLoseProposer();
    Peer peer = others.get(0);
    RecordingCallback<RangeRows, ReplicaRefusal> rows = new RecordingCallback<>();
    RangeCommand range =
        LocalReplica.rangeCommand(
            SimulatedReplicas.TABLE_ID,
            RangePosition.startOf(SimulatedReplicas.token(1)),
            SimulatedReplicas.token(1) - 1,
            ReadLimits.all(0),
            10);
    peer.onShard(() -> peer.local.readRange(range, AwaitedUpdates.ALL, rows));
    nodes.run(SHORT_NANOS);
    assertThat(rows.value().partitions()).isEmpty();
  }

  /** Then the replicas have to find the accepted update on their disks. */
  @Test
  void soDoesAReadAfterARestart() throws IOException {
    updateAndLoseProposer();
    for (Peer other : others) {
      other.crashAndStart();
    }
    Peer restarted = nodes.peers.stream().filter(peer -> peer != proposer).toList().getFirst();
    assertThat(read(restarted, ConsistencyLevel.QUORUM)).isEqualTo(UPDATED);
  }

  /** A read at ONE promises nothing, so it must not wait for a proposer that is gone. */
  @Test
  void aReadAtOneDoesNotWait() {
    updateAndLoseProposer();
    RecordingCallback<ReadResult, RequestFailure> rows =
        others.get(0).read(1, ConsistencyLevel.ONE);
    nodes.run(SHORT_NANOS);
    assertThat(SwapStatement.value(rows.value().fragment())).isZero();
  }

  /** Later reads may ask one replica only, so each must have the update in its rows. */
  @Test
  void anUpdateAtAllIsAnsweredWhenAllReplicasHaveIt() {
    assertThat(update(ConsistencyLevel.ALL).isOpen()).isTrue();
  }

  private void beginInTwoDatacenters() throws IOException {
    Replication three = new Replication.NetworkTopology(new TreeMap<>(Map.of("dc0", 3, "dc1", 3)));
    begin(new PaxosReplicas(1, 6, three, node -> "dc" + node % 2));
  }

  private static boolean isIn(Peer peer, Peer other) {
    return peer.info.datacenter().equals(other.info.datacenter());
  }

  /** All replicas decide on the update, so it can stay open until the link is back. */
  @Test
  void aReadAtLocalQuorumGoesOnWhileDatacentersAreCutOff() throws IOException {
    beginInTwoDatacenters();
    assertThat(update(ConsistencyLevel.QUORUM).value().applied()).isTrue();
    for (Peer here : nodes.peers) {
      for (Peer there : nodes.peers) {
        if (!isIn(here, there)) {
          nodes.world.links().cutOneWay(here.host.name(), there.host.name());
        }
      }
    }
    proposer.host.crash();
    nodes.dead.add(proposer.info.hostId());
    Peer reader = others.stream().filter(peer -> isIn(peer, proposer)).toList().getFirst();
    RecordingCallback<ReadResult, RequestFailure> rows =
        reader.read(1, ConsistencyLevel.LOCAL_QUORUM);
    nodes.run(SHORT_NANOS);
    assertThat(rows.isOpen()).isFalse();
  }

  @Test
  void anUpdateAtLocalQuorumIsAnsweredWhenSuchReadsShowIt() throws IOException {
    beginInTwoDatacenters();
    assertThat(update(ConsistencyLevel.LOCAL_QUORUM).isOpen()).isTrue();
    beginInTwoDatacenters();
    assertThat(update(ConsistencyLevel.QUORUM).isOpen()).isFalse();
  }

  /** The proposer may be in another data centre than the client and its next reads. */
  @Test
  void theDatacenterOfTheClientIsTheLocalOne() throws IOException {
    for (boolean isThere : new boolean[] {true, false}) {
      beginInTwoDatacenters();
      nodes.alteration =
          (from, to, request) ->
              request instanceof PaxosRequest.Commit && !isIn(to, proposer) ? null : request;
      Peer coordinator =
          others.stream().filter(peer -> isIn(peer, proposer) != isThere).toList().getFirst();
      assertThat(update(coordinator, ConsistencyLevel.LOCAL_QUORUM).isOpen()).isEqualTo(isThere);
    }
  }
}

package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Updates whose proposer fails. The client has a time-out, and never asks again. All the same the
 * update must be completed or dropped soon, and not when somebody uses the row a week later.
 */
class OpenProposalsTest {
  private static final ReadLimits ALL = ReadLimits.all(1_800_000_000L);

  /** Returns the value that a replica has itself. */
  private static long value(PaxosReplicas nodes, Peer peer) {
    RecordingCallback<ReadResult, ReplicaRefusal> rows = new RecordingCallback<>();
    ReadCommand read =
        new ReadCommand(
            SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(1), SimulatedReplicas.key(1), ALL);
    peer.onShard(() -> peer.local.read(read, rows));
    nodes.world.runUntil(() -> !rows.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
    return SwapStatement.value(rows.value().fragment());
  }

  private static void failsAfter(long micros, boolean othersRestart) throws IOException {
    PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));
    NodeInfo first =
        nodes.peer(1).ring.metadata().replicas("ks", SimulatedReplicas.token(1)).getFirst();
    List<Peer> others = nodes.peers.stream().filter(peer -> !peer.info.equals(first)).toList();
    Peer proposer = nodes.peers.stream().filter(peer -> !others.contains(peer)).toList().getFirst();
    proposer.onShard(() ->
        proposer.coordinator.decide(
            new UUID(1, 1),
            false,
            new SwapStatement(1, 0, 5),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, proposer.deadline()),
            new RecordingCallback<>()));
    nodes.run(TimeUnit.MICROSECONDS.toNanos(micros));
    proposer.host.crash();
    nodes.dead.add(first.hostId());
    if (othersRestart) {
      nodes.run(TimeUnit.MILLISECONDS.toNanos(5));
      for (Peer other : others) {
        other.crashAndStart();
      }
    }
    nodes.run(TimeUnit.SECONDS.toNanos(15));
    List<Peer> left = nodes.peers.stream().filter(peer -> peer != proposer).toList();
    long value = value(nodes, left.get(0));
    String when = "the proposer fails after " + micros + " µs";
    assertThat(value(nodes, left.get(1))).as(when).isEqualTo(value);
    RecordingCallback<ReadResult, RequestFailure> read =
        left.get(0).read(1, ConsistencyLevel.SERIAL);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(SwapStatement.value(read.value().fragment())).as(when).isEqualTo(value);
  }

  @Test
  void theOtherReplicasCompleteTheUpdateOfAFailedProposer() throws IOException {
    for (long micros = 0; micros < 8_000; micros += 100) {
      failsAfter(micros, false);
    }
  }

  /** Then it is not in their memory that an update is open. */
  @Test
  @Tag("soak")
  void alsoAfterTheyHaveRestarted() throws IOException {
    for (long micros = 0; micros < 8_000; micros += 200) {
      failsAfter(micros, true);
    }
  }
}

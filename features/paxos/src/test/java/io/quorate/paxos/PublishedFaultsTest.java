package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Faults of conditional updates that were published for other systems. */
class PublishedFaultsTest {
  /** The time after which a client gives up. Nobody settles the update so early. */
  private static final long CLIENT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));

  PublishedFaultsTest() throws IOException {}

  /** Adds 1 to the value of a row, again and again, until a number of updates is confirmed. */
  private final class Adder implements Callback<Outcome, RequestFailure> {
    private final Peer peer;
    private UUID id = new UUID(0, 0);
    private long seen;
    private int left = 20;

    Adder(Peer peer) {
      this.peer = peer;
    }

    void begin() {
      id = nodes.world.random().nextUuid();
      send();
    }

    private void send() {
      peer.onShard(() ->
          peer.coordinator.decide(
              id,
              true,
              new SwapStatement(1, seen, seen + 1),
              ConsistencyLevel.SERIAL,
              new RequestContext(ConsistencyLevel.QUORUM, peer.deadline()),
              this));
    }

    @Override
    public void succeeded(Outcome outcome) {
      if (outcome.applied()) {
        seen++;
        left--;
      } else {
        seen = SwapStatement.value(outcome.rows().fragment());
      }
      if (left > 0) {
        begin();
      }
    }

    /** The outcome is unknown. The same identifier makes the next attempt safe. */
    @Override
    public void failed(RequestFailure failure) {
      send();
    }
  }

  /** ScyllaDB issue 7116: clients of several nodes update one row, and some updates disappear. */
  @Test
  void anAcknowledgedUpdateIsNotLost() {
    List<Adder> adders = new ArrayList<>();
    nodes.peers.forEach(peer -> adders.add(new Adder(peer)));
    adders.forEach(Adder::begin);
    for (int i = 0; adders.stream().anyMatch(adder -> adder.left > 0); i++) {
      // The nodes disagree about who is alive, so several of them propose at once.
      nodes.dead.clear();
      nodes.dead.add(nodes.peers.get(i % 3).info.hostId());
      nodes.run(TimeUnit.MILLISECONDS.toNanos(2));
      assertThat(i).as("rounds").isLessThan(100_000);
    }
    nodes.dead.clear();
    assertThat(read(nodes.peer(1))).isEqualTo(60);
  }

  private long read(Peer peer) {
    RecordingCallback<ReadResult, RequestFailure> rows = peer.read(1, ConsistencyLevel.SERIAL);
    nodes.world.runUntil(() -> !rows.isOpen(), 2 * SimulatedReplicas.TIMEOUT_NANOS);
    return SwapStatement.value(rows.value().fragment());
  }

  private void cutOff(Peer missing) {
    for (Peer other : nodes.peers) {
      if (other != missing) {
        nodes.world.links().cut(missing.host.name(), other.host.name());
      }
    }
    nodes.dead.add(missing.info.hostId());
  }

  /** Reads by way of one node while another one cannot be reached. */
  private long readWithout(Peer missing, Peer reader) {
    cutOff(missing);
    long value = read(reader);
    nodes.dead.clear();
    nodes.world.links().heal();
    return value;
  }

  /**
   * CASSANDRA-12126: an update times out, and a read does not show it. A later read with another
   * majority does, or the other way round.
   */
  @Test
  void aSerialReadDoesNotGoBackInTimeAndAFailedUpdateDoesNotAppearLater() throws IOException {
    List<Long> found = new ArrayList<>();
    for (long micros = 0; micros < 4_000; micros += 100) {
      nodes = new PaxosReplicas(3, new Replication.Simple(3));
      NodeInfo first =
          nodes.peer(1).ring.metadata().replicas("ks", SimulatedReplicas.token(1)).getFirst();
      Peer proposer = nodes.peers.stream().filter(peer -> peer.info.equals(first)).toList().get(0);
      List<Peer> others = nodes.peers.stream().filter(peer -> peer != proposer).toList();
      proposer.onShard(() ->
          proposer.coordinator.decide(
              new UUID(1, 1),
              false,
              new SwapStatement(1, 0, 1),
              ConsistencyLevel.SERIAL,
              new RequestContext(ConsistencyLevel.QUORUM, nodes.world.nowNanos() + CLIENT_NANOS),
              new RecordingCallback<>()));
      nodes.run(TimeUnit.MICROSECONDS.toNanos(micros));
      cutOff(proposer);
      nodes.run(2 * CLIENT_NANOS);
      long value = readWithout(proposer, others.get(0));
      assertThat(readWithout(others.get(0), others.get(1))).as("%d µs", micros).isEqualTo(value);
      assertThat(readWithout(others.get(1), proposer)).as("%d µs", micros).isEqualTo(value);
      found.add(value);
    }
    assertThat(found).as("some updates are interrupted early enough").contains(0L, 1L);
  }
}

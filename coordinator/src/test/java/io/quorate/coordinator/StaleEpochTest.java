package io.quorate.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a former owner accepts a write, which later reads miss, or answers a read with
 * old data.
 */
class StaleEpochTest {
  private static final int KEY = 7;
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** All rows move from node 1 to node 2. Node 3 coordinates. */
  private final SimulatedReplicas nodes = new SimulatedReplicas(3, in("dc1"));

  private final ClusterMetadata moved = nodes.replicate(in("dc2"));

  StaleEpochTest() throws IOException {}

  private static Replication in(String datacenter) {
    return new Replication.NetworkTopology(new TreeMap<>(Map.of(datacenter, 1)));
  }

  @Test
  void aCoordinatorThatIsBehindWritesToTheNewOwner() {
    nodes.peer(1).ring.adopt(moved);
    nodes.peer(2).ring.adopt(moved);
    RecordingCallback<Done, RequestFailure> write = nodes.peer(3).write(KEY, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(write.isOpen()).as("the coordinator waits for the metadata").isTrue();
    nodes.peer(3).ring.adopt(moved);
    nodes.run(MOMENT_NANOS);
    write.value();
    assertThat(nodes.peer(1).has(KEY)).as("the old owner took it").isFalse();
    assertThat(nodes.peer(2).has(KEY)).as("the new owner has it").isTrue();
    assertThat(nodes.peer(3).hinted).as("nor does it get it later").isEmpty();
  }

  @Test
  void aCoordinatorThatIsBehindReadsFromTheNewOwner() {
    nodes.peer(1).ring.adopt(moved);
    nodes.peer(2).ring.adopt(moved);
    RecordingCallback<Done, RequestFailure> write = nodes.peer(2).write(KEY, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    write.value();
    RecordingCallback<ReadResult, RequestFailure> read =
        nodes.peer(3).read(KEY, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(read.isOpen()).as("not answered by the old owner, which has nothing").isTrue();
    nodes.peer(3).ring.adopt(moved);
    nodes.run(MOMENT_NANOS);
    assertThat(SimulatedReplicas.hasRows(read.value().fragment())).isTrue();
  }

  @Test
  void aCoordinatorThatCannotCatchUpFailsInTime() {
    nodes.peer(1).ring.adopt(moved);
    nodes.peer(2).ring.adopt(moved);
    RecordingCallback<Done, RequestFailure> write = nodes.peer(3).write(KEY, ConsistencyLevel.ONE);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    assertThat(write.failure().details()).isInstanceOf(ErrorDetails.WriteFailure.class);
    nodes.peer(3).ring.adopt(moved);
    nodes.run(MOMENT_NANOS);
    assertThat(nodes.peer(1).has(KEY)).isFalse();
    assertThat(nodes.peer(2).has(KEY)).as("it is not done behind the client's back").isFalse();
  }

  @Test
  void aReplicaThatIsBehindCatchesUpBeforeAWrite() {
    nodes.peer(3).ring.adopt(moved);
    RecordingCallback<Done, RequestFailure> write = nodes.peer(3).write(KEY, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(write.isOpen()).isTrue();
    assertThat(nodes.peer(2).has(KEY)).as("it does not know that it owns the row").isFalse();
    nodes.peer(2).ring.adopt(moved);
    nodes.run(MOMENT_NANOS);
    write.value();
    assertThat(nodes.peer(2).has(KEY)).isTrue();
  }

  @Test
  void aReplicaThatCannotCatchUpTimesOutAndGetsAHint() {
    nodes.peer(3).ring.adopt(moved);
    RecordingCallback<Done, RequestFailure> write = nodes.peer(3).write(KEY, ConsistencyLevel.ONE);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    assertThat(write.failure().details()).isInstanceOf(ErrorDetails.WriteTimeout.class);
    assertThat(nodes.peer(3).hinted).containsExactly(nodes.peer(2).info.hostId());
    nodes.peer(2).ring.adopt(moved);
    nodes.run(MOMENT_NANOS);
    assertThat(nodes.peer(2).has(KEY)).as("what has timed out is not done late").isFalse();
  }

  @Test
  void aRangeThatIsOnlyPartlyOwnedIsRefused() throws IOException {
    SimulatedReplicas ring = new SimulatedReplicas(3, new Replication.Simple(3));
    ClusterMetadata single = ring.replicate(new Replication.Simple(1));
    Peer first = ring.peer(1);
    Peer second = ring.peer(2);
    Peer stale = ring.peer(3);
    first.ring.adopt(single);
    second.ring.adopt(single);
    int ofFirst = ring.keyOf(first, 0);
    int ofSecond = ring.keyOf(second, 0);
    RecordingCallback<Done, RequestFailure> one = first.write(ofFirst, ConsistencyLevel.ONE);
    RecordingCallback<Done, RequestFailure> other = first.write(ofSecond, ConsistencyLevel.ONE);
    ring.run(MOMENT_NANOS);
    one.value();
    other.value();
    assertThat(first.has(ofSecond)).isFalse();

    // At TWO, one of the contacted nodes always owns only a part of the range.
    RecordingCallback<Coordinator.RangeRows, RequestFailure> range =
        stale.readAll(ConsistencyLevel.TWO);
    ring.run(MOMENT_NANOS);
    assertThat(range.isOpen()).as("refused, and waiting to catch up").isTrue();
    stale.ring.adopt(single);
    ring.run(MOMENT_NANOS);
    assertThat(range.failure().details())
        .as("two replicas do not exist any more")
        .isInstanceOf(ErrorDetails.Unavailable.class);

    RecordingCallback<Coordinator.RangeRows, RequestFailure> all =
        stale.readAll(ConsistencyLevel.ONE);
    ring.run(MOMENT_NANOS);
    assertThat(all.value().partitions()).hasSize(2);
  }

  /** The write cannot reach its quorum after the refusal, so it must not wait for its deadline. */
  @Test
  void aRefusedWriteIsPlannedAgainWhileAnotherReplicaIsDown() throws IOException {
    SimulatedReplicas ring = new SimulatedReplicas(3, new Replication.Simple(3));
    Peer coordinator = ring.peer(1);
    Peer ahead = ring.peer(2);
    ring.dead.add(ring.peer(3).info.hostId());
    ring.replicate(new Replication.Simple(2));
    ahead.ring.adopt(ring.replicate(new Replication.Simple(3)));
    RecordingCallback<Done, RequestFailure> write = coordinator.write(KEY, ConsistencyLevel.QUORUM);
    ring.run(MOMENT_NANOS);
    assertThat(ahead.has(KEY)).as("it refuses the old epoch").isFalse();
    coordinator.ring.adopt(ring.metadata());
    ring.run(MOMENT_NANOS);
    write.value();
    assertThat(ahead.has(KEY)).isTrue();
    assertThat(coordinator.hinted).contains(ring.peer(3).info.hostId());
  }

  /** Drivers repeat a write that was "unavailable", even if it must not take effect twice. */
  @Test
  void aWriteThatOneReplicaHasTakenIsNotUnavailable() throws IOException {
    SimulatedReplicas ring = new SimulatedReplicas(3, new Replication.Simple(3));
    Peer coordinator = ring.peer(1);
    ring.replicate(new Replication.Simple(2));
    List<Peer> others = List.of(ring.peer(2), ring.peer(3));
    others.forEach(peer -> peer.ring.adopt(ring.metadata()));
    RecordingCallback<Done, RequestFailure> write = coordinator.write(KEY, ConsistencyLevel.QUORUM);
    ring.run(MOMENT_NANOS);
    assertThat(write.isOpen()).as("refused, and waiting to catch up").isTrue();
    assertThat(coordinator.has(KEY)).isTrue();
    others.forEach(peer -> ring.dead.add(peer.info.hostId()));
    coordinator.ring.adopt(ring.metadata());
    ring.run(MOMENT_NANOS);
    assertThat(write.failure().details()).isInstanceOf(ErrorDetails.WriteFailure.class);
    assertThat(write.failure().hasNoEffect()).isFalse();
  }
}

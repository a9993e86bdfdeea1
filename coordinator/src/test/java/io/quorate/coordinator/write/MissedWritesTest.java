package io.quorate.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.LeavingOwner;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a replica misses an acknowledged write and gets no hint. Reads at ONE do not see
 * the write until another read repairs it.
 */
class MissedWritesTest {
  private static final int KEY = 7;
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer first = nodes.peer(1);
  private final Peer second = nodes.peer(2);
  private final Peer third = nodes.peer(3);

  MissedWritesTest() throws IOException {}

  private static void breakDisk(Peer peer) {
    peer.host.disk().fail(Operation.WRITE, "commitlog");
  }

  @Test
  void aWriteRefusedByTheLocalReplicaBecomesAHint() throws IOException {
    breakDisk(first);
    first.host.disk().fail(Operation.WRITE, "tables"); // or the refused write would be flushed
    RecordingCallback<Done, RequestFailure> write = first.write(KEY, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    write.value();
    assertThat(first.hinted).containsExactly(first.info.hostId());

    byte[] hint = first.hints.getFirst();
    first.host.disk().heal();
    Peer restarted = first.crashAndStart();
    assertThat(restarted.has(KEY)).as("its disk took nothing").isFalse();
    List<Boolean> acknowledged = restarted.deliver(hint, restarted);
    nodes.run(MOMENT_NANOS);
    assertThat(acknowledged).containsExactly(true);
    assertThat(restarted.flushAndStart().has(KEY)).isTrue();
  }

  /**
   * One replica refuses because the metadata of this node are outdated, and another one does not
   * answer.
   */
  @Test
  void aStaleReplicaGetsAHintWhenTheWriteTimesOut() {
    nodes.change(new MetadataChange.TruncateTable(SimulatedReplicas.TABLE_ID));
    second.truncateOnly();
    third.host.pause(2 * SimulatedReplicas.TIMEOUT_NANOS);
    RecordingCallback<Done, RequestFailure> write = first.write(KEY, ConsistencyLevel.QUORUM);
    second.ring.adopt(nodes.metadata());
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    assertThat(write.failure().details()).isInstanceOf(ErrorDetails.WriteTimeout.class);
    assertThat(first.has(KEY)).isTrue();
    assertThat(first.hinted).containsExactlyInAnyOrder(second.info.hostId(), third.info.hostId());
  }

  @Test
  void aWriteRefusedByAllReplicasLeavesNoHints() {
    nodes.peers.forEach(MissedWritesTest::breakDisk);
    RecordingCallback<Done, RequestFailure> write = first.write(KEY, ConsistencyLevel.ONE);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS + MOMENT_NANOS);
    assertThat(write.failure().details()).isInstanceOf(ErrorDetails.WriteFailure.class);
    assertThat(first.hinted).isEmpty();
  }

  @Test
  void atAnyAHintReplacesAReplicaThatRefuses() {
    nodes.peers.forEach(MissedWritesTest::breakDisk);
    RecordingCallback<Done, RequestFailure> write = first.write(KEY, ConsistencyLevel.ANY);
    nodes.run(MOMENT_NANOS);
    write.value();
    assertThat(first.hinted).hasSize(3);
  }

  /** While ownership changes, the old and the new owners need the write. */
  @Test
  void duringAnOwnershipChangeTheLocalReplicaGetsAHintToo() throws IOException {
    LeavingOwner row = new LeavingOwner();
    row.isAnnouncedToAll();
    breakDisk(row.second);
    RecordingCallback<Done, RequestFailure> write =
        row.second.write(LeavingOwner.KEY, ConsistencyLevel.QUORUM);
    row.nodes.run(MOMENT_NANOS);
    write.value();
    assertThat(row.second.hinted).containsExactly(row.second.info.hostId());
  }
}

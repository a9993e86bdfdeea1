package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, reads at QUORUM fail because of one node with a bad disk, although two replicas
 * are intact. The node lacks rows, and cannot store the repair.
 */
class RefusedRepairTest {
  private static final int ROWS = 20;
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer victim = nodes.peer(3);

  RefusedRepairTest() throws IOException {}

  @BeforeEach
  void readsSucceedWhenAnOutdatedReplicaCannotBeRepaired() {
    nodes.dead.add(victim.info.hostId());
    for (int key = 0; key < ROWS; key++) {
      RecordingCallback<Done, RequestFailure> write =
          nodes.peer(1).write(key, ConsistencyLevel.QUORUM);
      nodes.run(MOMENT_NANOS);
      write.value();
    }
    nodes.dead.clear();
    victim.host.disk().fail(Operation.WRITE, "commitlog");
  }

  @Test
  void aPartitionReadUsesOtherReplicas() {
    for (Peer coordinator : nodes.peers) {
      for (int key = 0; key < ROWS; key++) {
        RecordingCallback<ReadResult, RequestFailure> read =
            coordinator.read(key, ConsistencyLevel.QUORUM);
        nodes.run(MOMENT_NANOS);
        assertThat(read.value().liveRows()).isOne();
      }
    }
  }

  @Test
  void aRangeReadUsesOtherReplicas() {
    for (Peer coordinator : nodes.peers) {
      RecordingCallback<RangeRows, RequestFailure> range =
          coordinator.readAll(ConsistencyLevel.QUORUM);
      nodes.run(MOMENT_NANOS);
      assertThat(range.value().partitions()).hasSize(ROWS);
    }
  }

  /**
   * This must be the first read of the cluster. The node keeps a refused repair in its memtable, so
   * it would return the same row as the coordinator to a second read.
   */
  @Test
  void aPartitionReadFailsWithoutOtherReplicas() {
    nodes.dead.add(nodes.peer(2).info.hostId());
    RecordingCallback<ReadResult, RequestFailure> read =
        nodes.peer(1).read(1, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    assertThat(read.failure().details()).isInstanceOf(ErrorDetails.ReadFailure.class);
  }

  @Test
  void aRangeReadFailsWithoutOtherReplicas() {
    nodes.dead.add(nodes.peer(2).info.hostId());
    RecordingCallback<RangeRows, RequestFailure> range =
        nodes.peer(1).readAll(ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    assertThat(range.failure().details()).isInstanceOf(ErrorDetails.ReadFailure.class);
  }
}

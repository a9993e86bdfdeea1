package io.quorate.coordinator.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.environment.Clock;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.VectorCommand;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.index.VectorMeasure;
import io.quorate.sstable.index.VectorSpace;
import io.quorate.sstable.index.WantedRows;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the vector searches that clients have given up pile up on a busy replica. */
class ReplicaSearchTest {
  private static final VectorSpace SPACE = new VectorSpace(1, 2, VectorMeasure.EUCLIDEAN);

  private record VectorIndex(VectorSpace vectors) implements SecondaryIndex {
    @Override
    public String signature() {
      return vectors.signature();
    }

    @Override
    public boolean isOfPartitions() {
      return false;
    }

    @Override
    public void terms(byte[] key, int keyOffset, int keyLength, RowReader row, Terms out) {}
  }

  private record StoppedClock(long nanos, long wallMicros) implements Clock {}

  /** The index answers in time. The rows are read at a time relative to the deadline. */
  private static RecordingCallback<Neighbours, ReplicaRefusal> search(long lateNanos)
      throws IOException {
    SimulatedReplicas nodes = new SimulatedReplicas(1, new Replication.Simple(1));
    Peer peer = nodes.peer(1);
    peer.useIndexes(List.of(new VectorIndex(SPACE)));
    WantedRows all = new WantedRows(List.of(TokenRange.ALL), null);
    VectorCommand command =
        new VectorCommand(SimulatedReplicas.TABLE_ID, SPACE, new float[] {1, 2}, all, 1);
    RecordingCallback<Neighbours, ReplicaRefusal> answer = new RecordingCallback<>();
    peer.onShard(() ->
        new ReplicaSearch(
                peer.local,
                new StoppedClock(peer.deadline() + lateNanos, 0),
                peer.environment.shards().currentOrFirst(),
                new VectorRequest(command, 0, AwaitedUpdates.NONE),
                peer.deadline(),
                answer)
            .start());
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    return answer;
  }

  @Test
  void noRowsAreReadAfterTheDeadline() throws IOException {
    assertThat(search(-1).value().isAbandoned()).isFalse();
    assertThat(search(1).failure().why()).isEqualTo("the search has timed out");
  }
}

package io.quorate.coordinator.read;

import static io.quorate.coordinator.SimulatedReplicas.TIMEOUT_NANOS;
import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ErrorDetails;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** If this breaks, a scan times out where a read by key succeeds, or reports another error. */
class LateReplicasTest {
  private final SimulatedReplicas nodes =
      new SimulatedReplicas(1, 5, new Replication.Simple(5), node -> "dc1");
  private final Peer reader = nodes.peer(1);

  LateReplicasTest() throws IOException {}

  /** For some pairs, the replica that replaces a late one is late too. */
  @Test
  void aScanAtQuorumSucceedsWithAnyTwoLateReplicasOfFive() {
    nodes.put(1, nodes.peers.toArray(Peer[]::new));
    for (int one = 2; one <= 5; one++) {
      for (int other = one + 1; other <= 5; other++) {
        nodes.peers.forEach(peer -> peer.latenessNanos = 0);
        nodes.peer(one).latenessNanos = 2 * TIMEOUT_NANOS;
        nodes.peer(other).latenessNanos = 2 * TIMEOUT_NANOS;
        var scan = reader.readAll(QUORUM);
        nodes.world.runUntil(() -> !scan.isOpen(), 2 * TIMEOUT_NANOS);
        assertThat(scan.value().partitions()).hasSize(1);
      }
    }
  }

  /** The late replica answers in time, but its repair takes as long again. */
  @Test
  void aLateRepairCountsAsAMissingAnswer() {
    nodes.put(1, reader);
    nodes.peer(2).latenessNanos = TIMEOUT_NANOS * 3 / 4;
    var read = reader.read(1, ALL);
    var scan = reader.readAll(ALL);
    nodes.run(2 * TIMEOUT_NANOS);
    assertThat(scan.failure().details())
        .isEqualTo(read.failure().details())
        .isEqualTo(new ErrorDetails.ReadTimeout(ALL, 4, 5, true));
  }
}

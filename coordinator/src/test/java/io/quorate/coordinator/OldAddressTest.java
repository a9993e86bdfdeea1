package io.quorate.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Node 2 has got the old address of node 3, as in Kubernetes. If this breaks, a write is
 * acknowledged although too few replicas have it.
 */
class OldAddressTest {
  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));

  OldAddressTest() throws IOException {}

  @Test
  void twoAnswersOfOneNodeAreNotTwoReplicas() {
    Peer coordinator = nodes.peer(1);
    Peer gone = nodes.peer(3);
    gone.host.crash();
    nodes.world.links().setRecord(gone.host.name(), nodes.peer(2).host.name());
    RecordingCallback<Done, RequestFailure> all = coordinator.write(1, ConsistencyLevel.ALL);
    RecordingCallback<Done, RequestFailure> most = coordinator.write(2, ConsistencyLevel.QUORUM);
    nodes.run(2 * SimulatedReplicas.TIMEOUT_NANOS);

    assertThat(all.failure().details()).isInstanceOf(ErrorDetails.WriteTimeout.class);
    assertThat(most.value()).isEqualTo(Done.DONE);
    assertThat(coordinator.hinted).containsExactly(gone.info.hostId(), gone.info.hostId());
  }
}

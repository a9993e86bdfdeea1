package io.quorate.coordinator.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LateResponseTest {
  private static final long LATENCY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));

  LateResponseTest() throws IOException {}

  /**
   * A coordinator restarts while a replica answers one of its writes. The answer must not count for
   * a write of its new life, which that replica never gets.
   */
  @Test
  void anAnswerToAnEarlierLifeOfTheCoordinatorDoesNotCount() throws IOException {
    nodes.world.links().latency(LATENCY_NANOS, LATENCY_NANOS);
    Peer coordinator = nodes.peer(1);
    Peer replica = nodes.peer(3);
    coordinator.write(1, ConsistencyLevel.ALL);
    nodes.run(LATENCY_NANOS + LATENCY_NANOS / 2);
    assertThat(replica.has(1)).isTrue();

    Peer restarted = coordinator.crashAndStart();
    nodes.world.links().cutOneWay(coordinator.host.name(), replica.host.name());
    RecordingCallback<Done, RequestFailure> write = restarted.write(2, ConsistencyLevel.ALL);
    nodes.run(2 * SimulatedReplicas.TIMEOUT_NANOS);

    assertThat(replica.has(2)).isFalse();
    assertThat(write.failure().details()).isInstanceOf(ErrorDetails.WriteTimeout.class);
  }
}

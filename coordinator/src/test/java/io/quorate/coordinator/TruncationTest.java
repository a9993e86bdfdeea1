package io.quorate.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.BatchLogTest;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, a late hint, batch or write from before a TRUNCATE brings back rows. */
class TruncationTest {
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** Longer than the timeout of a delivery. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(6);

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(1));
  private final Peer first = nodes.peer(1);
  private final Peer second = nodes.peer(2);
  private final Peer third = nodes.peer(3);
  private final int key = nodes.keyOf(second, 0);

  TruncationTest() throws IOException {}

  private void truncate(Peer... who) {
    nodes.change(new MetadataChange.TruncateTable(SimulatedReplicas.TABLE_ID));
    List.of(who).forEach(Peer::adoptTruncation);
  }

  private List<Boolean> deliver(byte[] hint) {
    List<Boolean> acknowledged = first.deliver(hint, second);
    nodes.run(TIMEOUT_NANOS);
    return acknowledged;
  }

  @Test
  void aHintOlderThanTheTruncationIsDropped() {
    byte[] before = first.hint(key);
    truncate(first, second, third);
    assertThat(deliver(before)).containsExactly(true);
    assertThat(second.has(key)).isFalse();
    assertThat(deliver(first.hint(key))).containsExactly(true);
    assertThat(second.has(key)).isTrue();
  }

  /** The sender of the hint may not know of the TRUNCATE yet. */
  @Test
  void theTargetRefusesAHintOlderThanTheTruncation() {
    byte[] before = first.hint(key);
    truncate(second);
    assertThat(deliver(before)).containsExactly(false);
    assertThat(second.has(key)).isFalse();
    first.adoptTruncation();
    assertThat(deliver(before)).containsExactly(true);
    assertThat(second.has(key)).isFalse();
  }

  @Test
  void aBatchOlderThanTheTruncationIsNotCompleted() throws IOException {
    nodes.world.links().cutOneWay("n1", "n2");
    nodes.world.links().cutOneWay("n1", "n3");
    int other = nodes.keyOf(third, 0);
    RecordingCallback<Done, RequestFailure> batch =
        first.writeBatch(ConsistencyLevel.ONE, key, other);
    nodes.run(MOMENT_NANOS);
    assertThat(first.loggedBatches()).isEqualTo(1);
    assertThat(batch.isOpen()).isTrue();
    truncate(first, second, third);
    Peer restarted = first.crashAndStart();
    nodes.world.links().heal();
    BatchLogTest.startReplay(restarted);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(restarted.loggedBatches()).as("it is done with").isZero();
    assertThat(second.has(key)).isFalse();
    assertThat(third.has(other)).isFalse();
  }

  /**
   * The write is planned again, and then belongs to the time after the TRUNCATE. The client sees no
   * error.
   */
  @Test
  void aCoordinatorThatMissedTheTruncationPlansItsWriteAgain() {
    truncate(second);
    RecordingCallback<Done, RequestFailure> write = first.write(key, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(write.isOpen()).isTrue();
    assertThat(second.has(key)).isFalse();
    first.adoptTruncation();
    nodes.run(MOMENT_NANOS);
    write.value();
    assertThat(second.has(key)).isTrue();
  }

  /** The node removes the rows before it publishes the epoch. */
  @Test
  void aWriteDuringTheTruncationIsPlannedAgain() {
    int own = nodes.keyOf(first, 0);
    nodes.change(new MetadataChange.TruncateTable(SimulatedReplicas.TABLE_ID));
    first.truncateOnly();
    RecordingCallback<Done, RequestFailure> write = first.write(own, ConsistencyLevel.ONE);
    RecordingCallback<Done, RequestFailure> remote = third.write(own, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(write.isOpen()).isTrue();
    assertThat(remote.isOpen()).isTrue();
    nodes.peers.forEach(peer -> peer.ring.adopt(nodes.metadata()));
    nodes.run(MOMENT_NANOS);
    write.value();
    remote.value();
  }
}

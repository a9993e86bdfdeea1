package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a local read that takes longer gets no answer, or fails although another replica
 * could answer.
 */
class LocalReadTest {
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final SimulatedReplicas nodes = new SimulatedReplicas(2, new Replication.Simple(2));
  private Peer reader = nodes.peer(1);
  private final Peer other = nodes.peer(2);
  private final int near = nodes.keyOf(reader, reader.firstShard());
  private final int far = nodes.keyOf(reader, reader.secondShard());

  LocalReadTest() throws IOException {
    nodes.put(near, reader);
    nodes.put(far, reader);
  }

  private boolean sees(int key) {
    RecordingCallback<ReadResult, RequestFailure> read = reader.read(key, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    return SimulatedReplicas.hasRows(read.value().fragment());
  }

  @Test
  void aReadFromMemoryIsAnsweredBeforeTheCallReturns() {
    List<Boolean> answered = new ArrayList<>();
    reader.onShard(() -> {
      RecordingCallback<ReadResult, RequestFailure> read = new RecordingCallback<>();
      reader.read(near, ConsistencyLevel.ONE, read);
      answered.add(SimulatedReplicas.hasRows(read.value().fragment()));
    });
    nodes.run(MOMENT_NANOS);
    assertThat(answered).containsExactly(true);
  }

  @Test
  void aReadOfAnotherShardIsAwaited() {
    assertThat(sees(far)).isTrue();
  }

  @Test
  void aReadFromDiskIsAwaited() throws IOException {
    reader = reader.flushAndStart();
    assertThat(sees(near)).isTrue();
    assertThat(sees(far)).isTrue();
  }

  @Test
  void anotherReplicaIsAskedWhenTheDiskIsSlow() throws IOException {
    nodes.put(near, other);
    reader = reader.flushAndStart();
    reader.host.disk().disablePageCache();
    reader.host.slowDisk(1_000_000);
    assertThat(sees(near)).isTrue();
  }

  @Test
  void aHungDiskIsAwaitedUntilTheDeadline() throws IOException {
    reader = reader.flushAndStart();
    reader.host.disk().disablePageCache();
    reader.host.slowDisk(1_000_000);
    nodes.dead.add(other.info.hostId());
    RecordingCallback<ReadResult, RequestFailure> read = reader.read(near, ConsistencyLevel.ONE);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS - MOMENT_NANOS);
    assertThat(read.isOpen()).isTrue();
    nodes.run(2 * MOMENT_NANOS);
    assertThat(read.failure())
        .isEqualTo(RequestFailure.readTimeout(ConsistencyLevel.ONE, 0, 1, false));
  }

  @Test
  void anotherReplicaIsAskedWhenTheLocalOneRefuses() {
    nodes.put(near, other);
    nodes.put(far, other);
    reader.loseTable();
    assertThat(sees(near)).isTrue();
    assertThat(sees(far)).isTrue();
  }

  @Test
  void aReadFailsWhenNoReplicaCanReplaceARefusal() {
    reader.loseTable();
    nodes.dead.add(other.info.hostId());
    for (int key : List.of(near, far)) {
      RecordingCallback<ReadResult, RequestFailure> read = reader.read(key, ConsistencyLevel.ONE);
      nodes.run(MOMENT_NANOS);
      assertThat(read.failure())
          .isEqualTo(
              RequestFailure.readFailure(
                  ConsistencyLevel.ONE,
                  0,
                  1,
                  1,
                  false,
                  "there is no table " + SimulatedReplicas.TABLE_ID));
    }
  }

  @Test
  void aReplannedReadAsksTheLocalReplicaAgain() {
    reader.loseTable();
    nodes.dead.add(other.info.hostId());
    nodes.change(MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, other.info, true));
    RecordingCallback<ReadResult, RequestFailure> read = new RecordingCallback<>();
    reader.onShard(() -> {
      reader.read(far, ConsistencyLevel.ONE, read);
      reader.ring.adopt(nodes.metadata());
    });
    nodes.run(MOMENT_NANOS);
    assertThat(read.failure().details()).isInstanceOf(ErrorDetails.ReadFailure.class);
  }
}

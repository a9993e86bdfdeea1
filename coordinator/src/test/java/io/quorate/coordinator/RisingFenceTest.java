package io.quorate.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.protocol.ConsistencyLevel;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, requests time out when a backup raises the fence, or a read repair carries later
 * rows into the backup.
 */
class RisingFenceTest {
  private static final long MOMENT_NANOS = LeavingOwner.MOMENT_NANOS;
  private static final ConsistencyLevel QUORUM = ConsistencyLevel.QUORUM;

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer first = nodes.peer(1);
  private final Peer second = nodes.peer(2);
  private final Peer third = nodes.peer(3);

  RisingFenceTest() throws IOException {}

  /** Returns metadata with a pause of transactions, which no node knows yet. */
  private ClusterMetadata raiseFence() {
    nodes.change(new TransactionChange.Admit(new TreeSet<>(List.of(SimulatedReplicas.TABLE_ID))));
    nodes.change(
        new BackupChange.Begin(
            0,
            new BackupRequest("b", "", "", false, false),
            0,
            first.info.hostId(),
            new TreeSet<>()));
    nodes.change(new BackupChange.Claimed(nodes.metadata().backups().lastNumber()));
    TransactionPause pause = nodes.metadata().transactions().pauses().getFirst();
    for (Peer peer : nodes.peers) {
      nodes.change(
          new TransactionChange.Report(pause.number(), pause.stepEpoch(), peer.info.hostId()));
    }
    return nodes.metadata();
  }

  private RecordingCallback<?, RequestFailure> send(String kind, int key) {
    return switch (kind) {
      case "write" -> first.write(key, QUORUM);
      case "counter" -> first.increment(key, 1, QUORUM);
      case "read" -> first.read(key, QUORUM);
      default -> first.readAll(QUORUM);
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "counter", "read", "scan"})
  void aRefusedRequestDoesNotWaitForAStalledReplica(String kind) {
    first.increment(1, 1, QUORUM);
    nodes.run(MOMENT_NANOS);
    third.host.pause(100 * MOMENT_NANOS);
    second.ring.adopt(raiseFence());
    RecordingCallback<?, RequestFailure> answer = send(kind, 1);
    nodes.run(MOMENT_NANOS);
    first.ring.adopt(nodes.metadata());
    nodes.run(4 * MOMENT_NANOS);

    answer.value();
    if (kind.equals("counter")) {
      assertThat(first.counter(1, QUORUM)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "counter", "read"})
  void aCoordinatorThatCannotCatchUpStillWaitsForASlowReplica(String kind) {
    third.latenessNanos = MOMENT_NANOS;
    second.ring.adopt(raiseFence());
    RecordingCallback<?, RequestFailure> answer = send(kind, 1);
    nodes.run(4 * MOMENT_NANOS);

    answer.value();
  }

  /** The fence rises on one node, while its read of the row waits. */
  @ParameterizedTest
  @CsvSource({"read, 1", "scan, 1", "read, 2", "scan, 2"})
  void aReadThatHasWaitedRepairsNoNodeBehindTheFence(String kind, int number) {
    Peer ahead = nodes.peer(number);
    nodes.put(1, ahead);
    nodes.dead.add(third.info.hostId());
    // A read asks the other node for a digest first.
    int[] readsLeft = {kind.equals("read") ? number : 1};
    ahead.beforeRead =
        tokens -> {
          if (tokens.contains(SimulatedReplicas.token(1)) && --readsLeft[0] == 0) {
            ahead.ring.adopt(raiseFence());
          }
        };
    send(kind, 1);
    nodes.run(MOMENT_NANOS);

    assertThat(readsLeft[0]).isNotPositive();
    assertThat(nodes.peer(3 - number).has(1)).isFalse();
  }
}

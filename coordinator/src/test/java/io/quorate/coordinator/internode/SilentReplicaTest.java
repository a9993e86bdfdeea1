package io.quorate.coordinator.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.health.ResponseTimes;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, a read waits too long for a silent replica. */
class SilentReplicaTest {
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final SimulatedReplicas nodes =
      new SimulatedReplicas(1, 3, new Replication.Simple(3), node -> "dc" + node);
  private final Peer reader = nodes.peer(1);
  private final int key = nodes.keyOf(reader, 0);
  private final Peer second = nodes.peer(2);
  private final Peer third = nodes.peer(3);

  SilentReplicaTest() throws IOException {
    nodes.put(key, reader, second, third);
  }

  @Test
  void aSilentReplicaIsReplacedSoon() {
    second.host.crash();
    RecordingCallback<ReadResult, RequestFailure> oneSilent =
        reader.read(key, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    assertThat(SimulatedReplicas.hasRows(oneSilent.value().fragment())).isTrue();
  }

  /** Only some of these reads may ask another replica early. */
  @Test
  void itIsReplacedForManyReadsAtOnce() {
    second.host.crash();
    List<RecordingCallback<ReadResult, RequestFailure>> reads = new ArrayList<>();
    for (int i = 0; i < 3 * ResponseTimes.MAX_PERMITS; i++) {
      reads.add(reader.read(key, ConsistencyLevel.QUORUM));
    }
    nodes.run(MOMENT_NANOS);
    assertThat(reads).noneMatch(RecordingCallback::isOpen);
  }

  @Test
  void withoutAnotherReplicaTheReadTimesOut() {
    second.host.crash();
    third.host.crash();
    RecordingCallback<ReadResult, RequestFailure> read = reader.read(key, ConsistencyLevel.QUORUM);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS - MOMENT_NANOS);
    assertThat(read.isOpen()).isTrue();
    nodes.run(2 * MOMENT_NANOS);
    assertThat(read.failure())
        .isEqualTo(RequestFailure.readTimeout(ConsistencyLevel.QUORUM, 1, 2, true));
  }

  /** The nodes are not yet known to be down. The replacement of the first one is silent too. */
  @Test
  void aSilentReplacementIsReplacedToo() throws IOException {
    SimulatedReplicas five = inOneDatacenter(5);
    five.peer(2).host.crash();
    five.peer(4).host.crash();
    int row = five.keyOf(five.peer(1), 0);
    List<RecordingCallback<ReadResult, RequestFailure>> reads = new ArrayList<>();
    for (int i = 0; i < 3 * ResponseTimes.MAX_PERMITS; i++) {
      reads.add(five.peer(1).read(row, ConsistencyLevel.QUORUM));
    }
    five.run(MOMENT_NANOS);
    assertThat(reads).noneMatch(RecordingCallback::isOpen);
  }

  /** Otherwise a read asks a further replica although this one answers as fast as the others. */
  @Test
  void aReplacementHasAsMuchTimeAsTheFirstReplicas() throws IOException {
    SimulatedReplicas five = inOneDatacenter(5);
    five.peer(2).loseTable();
    five.peer(2).latenessNanos = TimeUnit.MILLISECONDS.toNanos(3);
    five.peer(4).latenessNanos = TimeUnit.MILLISECONDS.toNanos(3);
    five.peer(1).read(five.keyOf(five.peer(1), 0), ConsistencyLevel.QUORUM);
    five.run(MOMENT_NANOS);
    assertThat(usedPermits(five.peer(1))).isZero();
  }

  @Test
  void withoutAnotherReplicaNoPermitIsUsed() throws IOException {
    SimulatedReplicas three = inOneDatacenter(3);
    three.peer(2).loseTable();
    three.peer(3).latenessNanos = TimeUnit.MILLISECONDS.toNanos(40);
    three.peer(1).read(three.keyOf(three.peer(1), 0), ConsistencyLevel.QUORUM);
    three.run(MOMENT_NANOS);
    assertThat(usedPermits(three.peer(1))).isZero();
  }

  /** Otherwise each of these reads asks a replica too many. */
  @Test
  void aReplicaInAnotherDatacenterHasTimeForTheRoundTrip() {
    second.latenessNanos = TimeUnit.MILLISECONDS.toNanos(30);
    third.latenessNanos = TimeUnit.MILLISECONDS.toNanos(30);
    reader.read(key, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    assertThat(usedPermits(reader)).isZero();
  }

  @Test
  void slowAnswersOfThePastDoNotProlongTheWaitForASilentReplica() throws IOException {
    for (int silent = 2; silent <= 3; silent++) {
      SimulatedReplicas three = inOneDatacenter(3);
      Peer coordinator = three.peer(1);
      for (int i = 0; i < 64; i++) {
        coordinator.internode.readTimes().add(three.world.nowNanos(), TimeUnit.SECONDS.toNanos(1));
      }
      three.peer(silent).host.pause(SimulatedReplicas.TIMEOUT_NANOS);
      RecordingCallback<?, ?> read = coordinator.read(1, ConsistencyLevel.QUORUM);
      three.run(TimeUnit.MILLISECONDS.toNanos(120));
      assertThat(read.value()).isNotNull();
    }
  }

  private static SimulatedReplicas inOneDatacenter(int nodes) throws IOException {
    return new SimulatedReplicas(1, nodes, new Replication.Simple(nodes), node -> "dc1");
  }

  private static int usedPermits(Peer coordinator) {
    int unused = 0;
    while (coordinator.internode.readTimes().takePermit()) {
      unused++;
    }
    return ResponseTimes.MAX_PERMITS - unused;
  }

  @Test
  void theTimeoutOfAScanSaysHowManyReplicasHaveAnswered() throws IOException {
    SimulatedReplicas three = new SimulatedReplicas(3, new Replication.Simple(3));
    three.peer(3).host.pause(10 * SimulatedReplicas.TIMEOUT_NANOS);
    RecordingCallback<Coordinator.RangeRows, RequestFailure> answer =
        three.peer(1).readAll(ConsistencyLevel.ALL);
    three.run(2 * SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(answer.failure().details())
        .isEqualTo(new ErrorDetails.ReadTimeout(ConsistencyLevel.ALL, 2, 3, true));
  }
}

package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.LeavingOwner;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a client reads a value at QUORUM and then an older one, because ownership changed
 * and the second read asked other nodes.
 */
class ReadAcrossStepsTest {
  private static final int KEY = LeavingOwner.KEY;
  private static final long MOMENT_NANOS = LeavingOwner.MOMENT_NANOS;

  private final LeavingOwner row = new LeavingOwner();
  private final SimulatedReplicas nodes = row.nodes;
  private final Peer leaving = row.leaving;
  private final Peer second = row.second;
  private final Peer third = row.third;
  private final Peer coming = row.coming;

  ReadAcrossStepsTest() throws IOException {}

  private boolean sees(Peer coordinator) {
    RecordingCallback<ReadResult, RequestFailure> read =
        coordinator.read(KEY, ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    return SimulatedReplicas.hasRows(read.value().fragment());
  }

  private boolean scans(Peer coordinator) {
    RecordingCallback<RangeRows, RequestFailure> read =
        coordinator.readAll(ConsistencyLevel.QUORUM);
    nodes.run(MOMENT_NANOS);
    return read.value().partitions().stream()
        .anyMatch(partition -> SimulatedReplicas.hasRows(partition.fragment()));
  }

  @Test
  void aValueSeenByOneReadIsSeenByTheNext() {
    nodes.put(KEY, leaving);
    row.isAnnouncedToAll();
    nodes.dead.add(third.info.hostId());
    assertThat(sees(leaving)).isTrue();
    row.readsAskTheOwnersAfter();
    nodes.dead.clear();
    nodes.dead.add(second.info.hostId());
    assertThat(sees(third)).as("a quorum of the owners after has it").isTrue();
  }

  @Test
  void aValueSeenFromTheOldOwnersIsSeenByTheNextRead() {
    nodes.put(KEY, leaving, second);
    row.isAnnouncedToAll();
    nodes.dead.add(third.info.hostId());
    assertThat(sees(leaving)).isTrue();
    row.readsAskTheOwnersAfter();
    nodes.dead.clear();
    nodes.dead.add(second.info.hostId());
    assertThat(sees(third)).isTrue();
  }

  @Test
  void aValueSeenByOneScanIsSeenByTheNext() {
    nodes.put(KEY, leaving, second);
    row.isAnnouncedToAll();
    nodes.dead.add(third.info.hostId());
    assertThat(scans(leaving)).isTrue();
    row.readsAskTheOwnersAfter();
    nodes.dead.clear();
    nodes.dead.add(second.info.hostId());
    assertThat(scans(third)).isTrue();
  }

  /** Some nodes know the next step and others do not, so the second read may use the old owners. */
  @Test
  void aValueSeenFromTheNewOwnersIsSeenByAReadOfTheOldOwners() {
    nodes.put(KEY, coming);
    row.isAnnouncedToAll();
    ClusterMetadata announced = nodes.metadata();
    row.readsAskTheOwnersAfter();
    nodes.dead.add(third.info.hostId());
    assertThat(sees(coming)).isTrue();
    nodes.peers.forEach(peer -> peer.ring.adopt(announced));
    nodes.dead.clear();
    nodes.dead.add(second.info.hostId());
    assertThat(sees(third)).isTrue();
  }

  @Test
  void theNewOwnerIsNotAskedWhenAllStayingOwnersAnswer() {
    row.isAnnouncedToAll();
    nodes.dead.add(coming.info.hostId());
    assertThat(sees(third)).isFalse();
    nodes.dead.clear();
    coming.host.crash();
    assertThat(sees(leaving)).isFalse();
  }

  @Test
  void anOwnerAnswersAloneWhenItsLevelAllows() {
    row.isAnnouncedToAll();
    assertThat(leaving.answersAlone(KEY, ConsistencyLevel.ONE)).isTrue();
    assertThat(leaving.answersAlone(KEY, ConsistencyLevel.LOCAL_ONE)).isTrue();
    assertThat(leaving.answersAlone(KEY, ConsistencyLevel.QUORUM)).isFalse();
    assertThat(coming.answersAlone(KEY, ConsistencyLevel.ONE)).as("no owner yet").isFalse();
  }

  @Test
  void aReadAtOneAsksASingleOwner() {
    nodes.put(KEY, leaving);
    row.isAnnouncedToAll();
    nodes.peers.forEach(peer -> nodes.dead.add(peer.info.hostId()));
    RecordingCallback<ReadResult, RequestFailure> read = leaving.read(KEY, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(SimulatedReplicas.hasRows(read.value().fragment())).isTrue();
  }
}

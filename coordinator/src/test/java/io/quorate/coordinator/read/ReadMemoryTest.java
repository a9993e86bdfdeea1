package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, reads of large rows take all memory while they wait for other replicas. */
class ReadMemoryTest {
  private static final int READS = 200;

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer reader = nodes.peer(1);
  private final int key = nodes.keyOf(reader, 0);

  ReadMemoryTest() throws IOException {
    nodes.valueBytes = 64 << 10;
    nodes.put(key, reader, nodes.peer(2), nodes.peer(3));
  }

  @Test
  void readsBeyondTheMemoryBudgetAreRefused() {
    List<RecordingCallback<ReadResult, RequestFailure>> reads = new ArrayList<>();
    for (int i = 0; i < READS; i++) {
      reads.add(reader.read(key, ConsistencyLevel.ALL));
    }
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    int refused = 0;
    for (RecordingCallback<ReadResult, RequestFailure> read : reads) {
      refused += refused(read);
    }
    assertThat(refused).isBetween(1, READS - 1);
    assertThat(nodes.memory.usedBytes()).as("all is given back").isZero();
    assertThat(reader.read(key, ConsistencyLevel.ALL).isOpen()).isTrue();
  }

  @Test
  void rangeReadsBeyondTheMemoryBudgetAreRefused() {
    List<RecordingCallback<RangeRows, RequestFailure>> reads = new ArrayList<>();
    for (int i = 0; i < READS; i++) {
      reads.add(reader.readAll(ConsistencyLevel.ALL));
    }
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    int refused = 0;
    for (RecordingCallback<RangeRows, RequestFailure> read : reads) {
      refused += refused(read);
    }
    assertThat(refused).isBetween(1, READS - 1);
    assertThat(nodes.memory.usedBytes()).as("all is given back").isZero();
  }

  /** The small answer of the coordinator arrives first. It must not admit the large ones. */
  @Test
  void largeRowsNeedFreeMemoryAlsoAfterASmallAnswer() throws IOException {
    SimulatedReplicas others = new SimulatedReplicas(3, new Replication.Simple(3));
    others.put(1, others.peer(1));
    others.valueBytes = 64 << 10;
    others.put(1, others.peer(2), others.peer(3));
    others.memory.open().change(others.memory.totalBytes());
    RecordingCallback<RangeRows, RequestFailure> read =
        others.peer(1).readAll(ConsistencyLevel.ALL);
    others.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(read.failure().code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(others.memory.usedBytes()).isEqualTo(others.memory.totalBytes());
  }

  /** Small reads are served even if other clients use all of the memory. */
  @Test
  void smallRangeReadsWorkWithoutFreeMemory() throws IOException {
    SimulatedReplicas others = new SimulatedReplicas(3, new Replication.Simple(3));
    others.put(1, others.peer(1), others.peer(2), others.peer(3));
    others.memory.open().change(others.memory.totalBytes());
    RecordingCallback<RangeRows, RequestFailure> read =
        others.peer(1).readAll(ConsistencyLevel.ALL);
    others.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(read.isOpen()).isFalse();
    assertThat(read.hasFailed()).isFalse();
    assertThat(others.memory.usedBytes()).isEqualTo(others.memory.totalBytes());
  }

  private static int refused(RecordingCallback<?, RequestFailure> read) {
    assertThat(read.isOpen()).isFalse();
    if (!read.hasFailed()) {
      return 0;
    }
    assertThat(read.failure().code()).isIn(ErrorCode.OVERLOADED, ErrorCode.READ_FAILURE);
    return 1;
  }
}

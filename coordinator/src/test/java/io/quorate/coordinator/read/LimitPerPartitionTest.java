package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, SELECT DISTINCT and PER PARTITION LIMIT return deleted rows at QUORUM, or miss
 * rows.
 */
class LimitPerPartitionTest {
  private static final int ROWS = 6;
  private static final long NOW_SECONDS = 1_800_000_000L;

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer first = nodes.peer(1);
  private final Peer second = nodes.peer(2);
  private final Peer third = nodes.peer(3);

  /** The rows that are not deleted, by the tokens of their partitions. */
  private final Map<Long, List<Integer>> expected = new TreeMap<>();

  LimitPerPartitionTest() throws IOException {}

  private void write(int key) {
    FragmentWriter rows = begin(key);
    List<Integer> numbers = new ArrayList<>();
    for (int row = 1; row <= ROWS; row++) {
      rows.beginRow(rowKey(row)).rowLiveness(1).endRow();
      numbers.add(row);
    }
    nodes.apply(rows.finish(), first, second, third);
    expected.put(SimulatedReplicas.token(key), numbers);
  }

  private void delete(int key, int row, Peer... reached) {
    byte[] deletion =
        begin(key).beginRow(rowKey(row)).rowDeletion(2, NOW_SECONDS).endRow().finish();
    nodes.apply(deletion, reached);
    expected.computeIfPresent(
        SimulatedReplicas.token(key),
        (token, rows) -> rows.stream().filter(each -> each != row).toList());
  }

  private static FragmentWriter begin(int key) {
    return new FragmentWriter()
        .begin(
            SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(key), SimulatedReplicas.key(key));
  }

  private static byte[] rowKey(int row) {
    return new byte[] {0x40, (byte) row};
  }

  /** Reads all partitions at QUORUM, and returns the first rows of each, as a client gets them. */
  private Map<Long, List<Integer>> read(int rowsPerPartition, int rowLimit) {
    Map<Long, List<Integer>> found = new TreeMap<>();
    RangePosition next = RangePosition.startOf(Long.MIN_VALUE);
    while (next != null) {
      RangeRead read =
          new RangeRead(
              SimulatedReplicas.TABLE,
              next,
              Long.MAX_VALUE,
              ReadLimits.all(NOW_SECONDS).withLiveRows(rowsPerPartition),
              rowLimit);
      RecordingCallback<RangeRows, RequestFailure> answer = new RecordingCallback<>();
      first.onShard(() ->
          first.coordinator.readRange(
              read, new RequestContext(ConsistencyLevel.QUORUM, first.deadline()), answer));
      nodes.world.runUntil(() -> !answer.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
      answer.value().partitions().forEach(partition -> addLiveRows(partition, found));
      next = answer.value().next();
    }
    found.replaceAll((token, rows) -> firstOf(rows, rowsPerPartition));
    found.values().removeIf(List::isEmpty);
    return found;
  }

  private static void addLiveRows(PartitionRows partition, Map<Long, List<Integer>> found) {
    List<Integer> rows = found.computeIfAbsent(partition.token(), token -> new ArrayList<>());
    FragmentReader fragment = new FragmentReader().reset(partition.fragment());
    RowReader row = new RowReader();
    while (fragment.next() == FragmentReader.Entry.ROW) {
      if (fragment.row(row).isLive(NOW_SECONDS)) {
        rows.add((int) partition.fragment()[fragment.keyOffset() + 1]);
      }
    }
  }

  private static List<Integer> firstOf(List<Integer> rows, int count) {
    return List.copyOf(rows.subList(0, Math.min(count, rows.size())));
  }

  private Map<Long, List<Integer>> expected(int rowsPerPartition) {
    Map<Long, List<Integer>> rows = new TreeMap<>();
    expected.forEach((token, live) -> {
      if (!live.isEmpty()) {
        rows.put(token, firstOf(live, rowsPerPartition));
      }
    });
    return rows;
  }

  /** One replica returns row 1, and the other one row 2. Both rows are deleted. */
  @Test
  void aReplicaThatHasStoppedEarlyIsAskedAgain() {
    for (int key = 0; key < 3; key++) {
      write(key);
      delete(key, 1, second, third);
      delete(key, 2, first, third);
    }
    nodes.dead.add(third.info.hostId());
    assertThat(read(1, 1_000)).isEqualTo(expected(1));
  }

  @Test
  void deletionsThatAnyReplicaHasMissedAreRespected() {
    Random random = new Random(7);
    List<Peer[]> majorities =
        List.of(new Peer[] {first, second}, new Peer[] {second, third}, new Peer[] {first, third});
    for (int round = 0; round < 60; round++) {
      for (int key = 4 * round; key < 4 * round + 4; key++) {
        write(key);
        for (int row = 1; row <= ROWS; row++) {
          if (random.nextInt(3) > 0) {
            delete(key, row, majorities.get(random.nextInt(3)));
          }
        }
      }
      nodes.dead.clear();
      nodes.dead.add(nodes.peer(2 + random.nextInt(2)).info.hostId());
      int rowsPerPartition = 1 + random.nextInt(3);
      int rowLimit = 1 + random.nextInt(40);
      assertThat(read(rowsPerPartition, rowLimit))
          .as("round %d: %d rows of each, %d a read", round, rowsPerPartition, rowLimit)
          .isEqualTo(expected(rowsPerPartition));
    }
  }
}

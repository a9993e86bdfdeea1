package io.quorate.coordinator.read;

import static io.quorate.coordinator.SimulatedReplicas.ROW_KEY;
import static io.quorate.coordinator.SimulatedReplicas.TABLE_ID;
import static io.quorate.coordinator.SimulatedReplicas.TIMEOUT_NANOS;
import static io.quorate.coordinator.SimulatedReplicas.key;
import static io.quorate.coordinator.SimulatedReplicas.token;
import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a query through an index misses rows that a quorum has, or returns old ones. */
class IndexedReadTest {
  private static final int V = 1;
  private static final int W = 2;
  private static final TableMetadata TABLE =
      SimulatedReplicas.TABLE
          .withColumn("w", Scalar.BIGINT, ColumnMetadata.Kind.REGULAR)
          .withIndexes(List.of(index("v", V), index("w", W)));
  private static final List<ColumnIndex> INDEXES = ColumnIndex.of(TABLE);

  private SimulatedReplicas nodes = start(3, 3);
  private long micros;
  private List<Slice> slices = List.of(Slice.ALL);

  IndexedReadTest() throws IOException {}

  private static IndexMetadata index(String name, int column) {
    return new IndexMetadata(name, column, IndexMetadata.Target.SIMPLE, "sai", Map.of());
  }

  private static SimulatedReplicas start(int count, int factor) throws IOException {
    SimulatedReplicas started = new SimulatedReplicas(count, new Replication.Simple(factor));
    started.peers.forEach(peer -> peer.useIndexes(List.copyOf(INDEXES)));
    return started;
  }

  @Test
  void anOutdatedPostingLeadsToTheNewestRowAndToARepair() {
    write(1, V, 5, peer(1), peer(2), peer(3));
    write(1, V, 6, peer(2), peer(3));

    assertThat(rows(peer(1), QUORUM, is(V, 5))).containsExactly("1: 6");
    assertThat(rows(peer(1), ONE, is(V, 6))).containsExactly("1: 6");
  }

  @Test
  void aRowIsFoundAlthoughOneOfTheAskedReplicasLacksIt() {
    write(1, V, 5, peer(2), peer(3));

    assertThat(rows(peer(1), ONE, is(V, 5))).isEmpty();
    assertThat(rows(peer(1), QUORUM, is(V, 5))).containsExactly("1: 5");
  }

  @Test
  void aRowIsFoundAlthoughNoAskedReplicaMeetsBothConditions() {
    for (int key = 2; key < 40; key++) {
      write(key, key % 2 == 0 ? V : W, 5, peer(1), peer(2), peer(3));
    }
    write(1, V, 5, peer(1), peer(3));
    write(1, W, 5, peer(2), peer(3));
    nodes.dead.add(peer(3).info.hostId());

    assertThat(rows(peer(1), QUORUM, is(V, 5), is(W, 5))).containsExactly("1: 5 5");
  }

  @Test
  void theRarestConditionDecidesWhichRowsAreRead() {
    for (int key = 0; key < 600; key++) {
      write(key, V, 5, peer(1));
      write(key, W, key % 50, peer(1));
    }
    RangeRows first =
        ask(peer(1), ONE, RangePosition.startOf(Long.MIN_VALUE), is(V, 5), is(W, 7)).value();

    assertThat(first.partitions()).hasSize(12);
    assertThat(first.next()).isNull();
  }

  @Test
  void eachNodeGetsOneRequestForTheWholeRing() throws IOException {
    nodes = start(6, 3);
    IntStream.range(0, 300).forEach(key -> write(key, V, key % 2, owners(key)));

    long before = nodes.messages;
    assertThat(rows(peer(1), QUORUM, is(V, 9))).isEmpty();
    assertThat(nodes.messages - before).isBetween(4L, 10L);
    assertThat(rows(peer(1), QUORUM, is(V, 1))).hasSize(150).doesNotHaveDuplicates();
    assertThat(rows(peer(4), ONE, is(V, 0))).hasSize(150).doesNotHaveDuplicates();
  }

  /** Twelve nodes whose ring has about as many subranges as that of 250 nodes with 16 tokens. */
  private void startLargeRing() throws IOException {
    nodes =
        new SimulatedReplicas(
            1,
            12,
            new Replication.Simple(3),
            node -> "dc",
            node -> new SplittableRandom(node).longs(400).boxed().toList());
    nodes.peers.forEach(peer -> peer.useIndexes(List.copyOf(INDEXES)));
  }

  @Test
  void aRareValueInALargeRingTakesTwoRoundTrips() throws IOException {
    startLargeRing();
    IntStream.range(0, 3).forEach(key -> write(key, V, 5, owners(key)));
    long before = nodes.messages;

    assertThat(rows(peer(1), QUORUM, is(V, 9))).isEmpty();

    assertThat(nodes.messages - before).as("requests and answers").isEqualTo(2 * 2 * 11);
    assertThat(rows(peer(1), QUORUM, is(V, 5))).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 300, 3_000})
  @Tag("soak")
  void aLargeRingReturnsEachRowOnce(int count) throws IOException {
    startLargeRing();
    // The last owner lacks the row, so that the answers differ.
    IntStream.range(0, count).forEach(key -> write(key, V, 5, Arrays.copyOf(owners(key), 2)));

    assertThat(rows(peer(1), QUORUM, is(V, 5))).hasSize(count).doesNotHaveDuplicates();
  }

  /** The nodes together send more candidates than the coordinator keeps. */
  @Test
  void candidatesThatWereDroppedAreSearchedAgain() throws IOException {
    nodes = start(12, 1);
    IntStream.range(0, 1_200).forEach(key -> write(key, V, 5, owners(key)));
    IntStream.range(0, 1_200).forEach(key -> write(key, W, key < 1_190 ? key : -1, owners(key)));

    assertThat(rows(peer(1), ONE, is(V, 5))).hasSize(1_200).doesNotHaveDuplicates();
    assertThat(rows(peer(1), ONE, is(V, 5), is(W, -1))).hasSize(10);
  }

  @Test
  void anotherReplicaAnswersForASilentOneAndForOneThatRefuses() {
    write(1, V, 5, peer(1), peer(2), peer(3));
    for (Peer failing : List.of(peer(2), peer(3))) {
      failing.latenessNanos = 2 * TIMEOUT_NANOS;
      assertThat(rows(peer(1), QUORUM, is(V, 5))).containsExactly("1: 5");
      assertThat(failure(ALL)).isEqualTo(ErrorCode.READ_TIMEOUT);
      failing.latenessNanos = 0;

      failing.useIndexes(List.of());
      assertThat(rows(peer(1), QUORUM, is(V, 5))).containsExactly("1: 5");
      assertThat(failure(ALL)).isEqualTo(ErrorCode.READ_FAILURE);
      failing.useIndexes(List.copyOf(INDEXES));
    }
    assertThat(nodes.memory.usedBytes()).isZero();
  }

  /** A request can have 512 KiB here. The caller may need only one of these rows at a time. */
  @Test
  void theRowsBeforeARowDoNotTakeItsMemory() {
    for (int key = 0; key < 8; key++) {
      write(key, V, 5, peer(1));
      nodes.apply(
          new FragmentWriter()
              .begin(TABLE_ID, token(key), key(key))
              .beginRow(ROW_KEY)
              .cell(W + 1, null, ++micros, new byte[200_000])
              .endRow()
              .finish(),
          peer(1));
    }

    assertThat(rows(peer(1), ONE, is(V, 5))).hasSize(8).doesNotHaveDuplicates();
  }

  @Test
  void aSearchNeverSkipsTokensWhoseReplicasAreDown() throws IOException {
    nodes = start(3, 1);
    nodes.dead.add(peer(2).info.hostId());

    RecordingCallback<RangeRows, RequestFailure> answer =
        ask(peer(1), ONE, RangePosition.startOf(Long.MIN_VALUE), is(V, 5));
    while (!answer.hasFailed()) {
      RangePosition next = answer.value().next();
      assertThat(next).isNotNull();
      answer = ask(peer(1), ONE, next, is(V, 5));
    }
    assertThat(answer.failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  /** Each candidate is compared with each slice, on the event loop. */
  @Test
  void aReadWithManySlicesTakesFewCandidatesAtATime() {
    IntStream.range(0, 20).forEach(key -> write(key, V, 5, peer(1)));
    slices = new ArrayList<>(List.of(Slice.ofRow(ROW_KEY)));
    for (int i = 0; i < 20_000; i++) {
      slices.add(Slice.ofRow(new byte[] {0x41, (byte) (i >>> 8), (byte) i}));
    }

    RangeRows first = ask(peer(1), ONE, RangePosition.startOf(Long.MIN_VALUE), is(V, 5)).value();
    assertThat(first.partitions()).hasSize(3);
    assertThat(rows(peer(1), ONE, is(V, 5))).hasSize(20).doesNotHaveDuplicates();
  }

  /** For some pairs, the replica that replaces a late one is late too. */
  @Test
  void aSearchAtQuorumSucceedsWithAnyTwoLateReplicasOfFive() throws IOException {
    nodes = start(5, 5);
    for (int one = 2; one <= 5; one++) {
      for (int other = one + 1; other <= 5; other++) {
        nodes.peers.forEach(peer -> peer.latenessNanos = 0);
        peer(one).latenessNanos = 2 * TIMEOUT_NANOS;
        peer(other).latenessNanos = 2 * TIMEOUT_NANOS;
        assertThat(rows(peer(1), QUORUM, is(V, 5))).isEmpty();
      }
    }
  }

  @Test
  void aTimeoutSaysThatSomeReplicasHaveAnswered() {
    peer(3).latenessNanos = 2 * TIMEOUT_NANOS;
    RangePosition start = RangePosition.startOf(Long.MIN_VALUE);
    assertThat(ask(peer(1), ConsistencyLevel.ALL, start, is(V, 5)).failure().details())
        .isEqualTo(new ErrorDetails.ReadTimeout(ConsistencyLevel.ALL, 2, 3, true));
  }

  private Peer peer(int number) {
    return nodes.peer(number);
  }

  private Peer[] owners(int key) {
    return nodes.peers.stream()
        .filter(peer -> nodes.metadata().replicas("ks", token(key)).contains(peer.info))
        .toArray(Peer[]::new);
  }

  private void write(int key, int column, long value, Peer... reached) {
    nodes.apply(
        new FragmentWriter()
            .begin(TABLE_ID, token(key), key(key))
            .beginRow(ROW_KEY)
            .cell(column, null, ++micros, BigEndian.ofLong(value))
            .endRow()
            .finish(),
        reached);
  }

  private static IndexCondition is(int column, long value) {
    ColumnIndex index = INDEXES.get(column - V);
    return new IndexCondition(index, TermRange.of(index.termOf(BigEndian.ofLong(value))));
  }

  private ErrorCode failure(ConsistencyLevel level) {
    return ask(peer(1), level, RangePosition.startOf(Long.MIN_VALUE), is(V, 5)).failure().code();
  }

  /** Returns all rows that the coordinator reads, as their keys and values. */
  private List<String> rows(Peer coordinator, ConsistencyLevel level, IndexCondition... wanted) {
    List<String> rows = new ArrayList<>();
    RangePosition next = RangePosition.startOf(Long.MIN_VALUE);
    while (next != null) {
      RangeRows page = ask(coordinator, level, next, wanted).value();
      page.partitions().forEach(partition -> rows.add(text(partition)));
      next = page.next();
    }
    return rows;
  }

  private static String text(PartitionRows partition) {
    StringBuilder text = new StringBuilder(BigEndian.readInt(partition.key(), 0) + ":");
    FragmentReader fragment = new FragmentReader().reset(partition.fragment());
    while (fragment.next() == FragmentReader.Entry.ROW) {
      RowReader row = fragment.row(new RowReader());
      while (row.nextCell()) {
        text.append(' ').append(BigEndian.readLong(row.bytes(), row.valueOffset()));
      }
    }
    return text.toString();
  }

  private RecordingCallback<RangeRows, RequestFailure> ask(
      Peer peer, ConsistencyLevel level, RangePosition from, IndexCondition... wanted) {
    ReadLimits limits = new ReadLimits(slices, true, false, Integer.MAX_VALUE, 1_800_000_000);
    RangeRead read = new RangeRead(TABLE, from, Long.MAX_VALUE, limits, 40);
    RecordingCallback<RangeRows, RequestFailure> answer = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.readIndexed(
            read, List.of(wanted), new RequestContext(level, peer.deadline()), answer));
    nodes.world.runUntil(() -> !answer.isOpen(), 2 * TIMEOUT_NANOS);
    return answer;
  }
}

package io.quorate.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a logged batch stays applied in part when its coordinator dies and loses its
 * disk.
 */
class BatchLogCopiesTest {
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final int SEEDS = 60;

  /** Node 1 coordinates. Each row has one replica. */
  private final SimulatedReplicas nodes = cluster(1, 3, true);

  private final Peer first = nodes.peer(1);
  private final int second = nodes.keyOf(nodes.peer(2), 0);
  private final int third = nodes.keyOf(nodes.peer(3), 0);

  BatchLogCopiesTest() throws IOException {}

  /**
   * @param hasCopies false for a negative control: each node is alone in its data centre, so only
   *     the coordinator has the log
   */
  private static SimulatedReplicas cluster(long seed, int count, boolean hasCopies)
      throws IOException {
    return new SimulatedReplicas(
        seed, count, new Replication.Simple(1), node -> hasCopies ? "dc" : "dc" + node);
  }

  private RecordingCallback<Done, RequestFailure> write(ConsistencyLevel level) {
    return first.writeBatch(level, second, third);
  }

  /** A node dies and never returns. */
  private static void loseForGood(SimulatedReplicas cluster, Peer peer) {
    peer.host.crash();
    cluster.dead.add(peer.info.hostId());
  }

  private int copies() {
    return nodes.peer(2).loggedBatches() + nodes.peer(3).loggedBatches();
  }

  @Test
  void anotherNodeCompletesABatchWhoseCoordinatorIsLost() {
    nodes.world.links().cutOneWay("n1", "n3");
    write(ConsistencyLevel.ONE);
    assertThat(
            nodes.world.runUntil(() -> nodes.peer(2).has(second), SimulatedReplicas.TIMEOUT_NANOS))
        .as("it is applied in part")
        .isTrue();
    loseForGood(nodes, first);
    assertThat(nodes.peer(3).has(third)).isFalse();

    long messages = nodes.messages;
    BatchLogTest.startReplay(nodes.peer(2));
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(copies()).isZero();
    assertThat(nodes.messages - messages)
        .as("one write, one copy, and its removal")
        .isEqualTo(2 + 2 + 1);
  }

  /** Each run writes batches through a node that dies, while others lose power. */
  @Test
  @Tag("soak")
  void noBatchIsAppliedInPartForLong() throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      assertThat(appliedInPart(seed, true)).as("seed " + seed).isZero();
    }
  }

  @Test
  void withoutACopyBatchesAreAppliedInPart() throws IOException {
    int inPart = 0;
    for (int seed = 1; seed <= SEEDS && inPart == 0; seed++) {
      inPart = appliedInPart(seed, false);
    }
    assertThat(inPart).isPositive();
  }

  private static int appliedInPart(int seed, boolean hasCopies) throws IOException {
    SimulatedReplicas cluster = cluster(seed, 4, hasCopies);
    Randomness random = cluster.world.random();
    List<int[]> batches = new ArrayList<>();
    List<RecordingCallback<Done, RequestFailure>> answers = new ArrayList<>();
    int last = 0;
    for (int i = 0; i < 6; i++) {
      if (random.nextInt(3) == 0) {
        cluster.world.links().cutOneWay("n1", "n" + (2 + random.nextInt(3)));
      }
      int[] keys = new int[3];
      for (int j = 0; j < keys.length; j++) {
        last = cluster.keyOf(cluster.peer(2 + j), last);
        keys[j] = last;
      }
      batches.add(keys);
      answers.add(cluster.peer(1).writeBatch(ConsistencyLevel.ONE, keys));
      cluster.run(random.nextLong(MOMENT_NANOS));
    }
    loseForGood(cluster, cluster.peer(1));
    cluster.world.links().heal();
    cluster.peer(2 + random.nextInt(3)).crashAndStart();
    cluster.peers.subList(1, 4).forEach(BatchLogTest::startReplay);
    cluster.run(4 * SimulatedReplicas.BATCH_AGE_NANOS);

    int inPart = 0;
    for (int i = 0; i < batches.size(); i++) {
      int applied = 0;
      for (int j = 0; j < 3; j++) {
        applied += cluster.peer(2 + j).has(batches.get(i)[j]) ? 1 : 0;
      }
      inPart += applied % 3 == 0 ? 0 : 1;
      boolean isAcknowledged = !answers.get(i).isOpen() && !answers.get(i).hasFailed();
      assertThat(isAcknowledged && applied < 3).as("an acknowledged batch is lost").isFalse();
    }
    return inPart;
  }

  @Test
  void aCompletedBatchIsInNoLogAndCostsThreeMoreMessages() {
    write(ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    long messages = nodes.messages;
    assertThat(messages).as("two writes, one copy, and its removal").isEqualTo(2 * 2 + 2 + 1);
    assertThat(copies() + first.loggedBatches()).isZero();
    nodes.peers.forEach(BatchLogTest::startReplay);
    nodes.run(4 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.messages).isEqualTo(messages);
  }

  @Test
  void aNodeThatCannotStoreTheBatchIsSkipped() {
    nodes.peer(2).loseTable(InternalTable.BATCH_LOG.id());
    for (int i = 0; i < 5; i++) { // the first node to be asked is chosen at random
      RecordingCallback<Done, RequestFailure> batch = write(ConsistencyLevel.ONE);
      nodes.run(MOMENT_NANOS);
      batch.value();
    }
    nodes.peer(3).loseTable(InternalTable.BATCH_LOG.id());
    RecordingCallback<Done, RequestFailure> batch = write(ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(batch.failure().details())
        .isInstanceOfSatisfying(
            ErrorDetails.WriteFailure.class,
            failure -> assertThat(failure.writeType()).isEqualTo(WriteType.BATCH_LOG));
  }

  /** A full disk of the coordinator does not stop logged batches. */
  @Test
  void twoOtherNodesAreEnough() {
    first.loseTable(InternalTable.BATCH_LOG.id());
    RecordingCallback<Done, RequestFailure> batch = write(ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    batch.value();
  }

  @Test
  void aBatchThatNoOtherNodeStoresTimesOutAndIsNotSent() {
    nodes.world.links().cutOneWay("n2", "n1");
    nodes.world.links().cutOneWay("n3", "n1");
    RecordingCallback<Done, RequestFailure> batch = write(ConsistencyLevel.ONE);
    nodes.run(2 * SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(batch.failure().details())
        .isEqualTo(new ErrorDetails.WriteTimeout(ConsistencyLevel.TWO, 1, 2, WriteType.BATCH_LOG));
    assertThat(nodes.peer(2).has(second)).isFalse();
    assertThat(copies()).as("it may still be applied").isEqualTo(2);
  }

  @Test
  void aBatchIsRefusedWhenNoOtherNodeIsAlive() {
    int own = nodes.keyOf(first, 0);
    int next = nodes.keyOf(first, own);
    nodes.dead.add(nodes.peer(2).info.hostId());
    nodes.dead.add(nodes.peer(3).info.hostId());
    RecordingCallback<Done, RequestFailure> batch =
        first.writeBatch(ConsistencyLevel.ONE, own, next);
    nodes.run(MOMENT_NANOS);
    assertThat(batch.failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(first.has(own)).isFalse();
    RecordingCallback<Done, RequestFailure> any = first.writeBatch(ConsistencyLevel.ANY, own, next);
    nodes.run(MOMENT_NANOS);
    any.value();
  }

  /** A backup has the batch log, but no hints. */
  @Test
  void aBatchAtAnyStaysInTheLogWhileAPartIsOnlyAHint() {
    write(ConsistencyLevel.ANY);
    nodes.run(MOMENT_NANOS);
    assertThat(copies() + first.loggedBatches()).isZero();

    nodes.dead.add(nodes.peer(3).info.hostId());
    RecordingCallback<Done, RequestFailure> hinted = write(ConsistencyLevel.ANY);
    nodes.run(MOMENT_NANOS);
    hinted.value();
    assertThat(copies() + first.loggedBatches()).isEqualTo(2);

    nodes.dead.clear();
    BatchLogTest.startReplay(first);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(copies() + first.loggedBatches()).isZero();
  }

  /** The other node replays the batch meanwhile, and the coordinator replays it again. */
  @Test
  void aPausedCoordinatorDoesNotUndoLaterWrites() {
    nodes.world.links().cutOneWay("n1", "n3");
    write(ConsistencyLevel.ONE);
    nodes.run(2 * MOMENT_NANOS);
    first.host.pause(TimeUnit.SECONDS.toNanos(30));
    nodes.dead.add(first.info.hostId());
    nodes.world.links().heal();
    BatchLogTest.startReplay(nodes.peer(2));
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(3).has(third)).isTrue();

    nodes.valueBytes = 100;
    nodes.peer(3).write(third, ConsistencyLevel.ONE);
    nodes.dead.clear();
    nodes.run(TimeUnit.SECONDS.toNanos(30));
    BatchLogTest.startReplay(first);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    RecordingCallback<ReadResult, RequestFailure> row =
        nodes.peer(3).read(third, ConsistencyLevel.ONE);
    nodes.run(MOMENT_NANOS);
    assertThat(row.value().fragment()).hasSizeGreaterThan(100);
    assertThat(copies() + first.loggedBatches()).isZero();
  }

  @Test
  void aCopyOlderThanATruncationIsNotReplayed() {
    nodes.world.links().cutOneWay("n1", "n3");
    write(ConsistencyLevel.ONE);
    nodes.run(2 * MOMENT_NANOS);
    loseForGood(nodes, first);
    nodes.change(new MetadataChange.TruncateTable(SimulatedReplicas.TABLE_ID));
    List.of(nodes.peer(2), nodes.peer(3)).forEach(Peer::adoptTruncation);
    BatchLogTest.startReplay(nodes.peer(2));
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(copies()).isZero();
    assertThat(nodes.peer(2).has(second)).isFalse();
    assertThat(nodes.peer(3).has(third)).isFalse();
  }

  @Test
  void aReplayStoresASecondCopyBeforeItSends() {
    byte[] both = BatchEntry.encode(List.of(nodes.mutation(second), nodes.mutation(third)));
    BatchEntry entry =
        new BatchEntry(new UUID(1, 1), 1, nodes.metadata().epoch(), both, false, null, 1);
    first.onShard(() -> first.batchLog.store(entry, Callback.ended(() -> {})));
    nodes.run(MOMENT_NANOS);
    nodes.world.links().cutOneWay("n1", "n3");
    BatchLogTest.startReplay(first);
    nodes.run(3 * MOMENT_NANOS);
    assertThat(nodes.peer(2).has(second)).isTrue();
    loseForGood(nodes, first);

    BatchLogTest.startReplay(nodes.peer(2));
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(copies()).isZero();
  }

  @Test
  void aSecondCopyThatHasFailedIsStoredByALaterReplay() {
    byte[] both = BatchEntry.encode(List.of(nodes.mutation(second), nodes.mutation(third)));
    BatchEntry entry =
        new BatchEntry(new UUID(1, 1), 1, nodes.metadata().epoch(), both, false, null, 1);
    first.onShard(() -> first.batchLog.store(entry, Callback.ended(() -> {})));
    nodes.run(MOMENT_NANOS);
    nodes.world.links().cutOneWay("n1", "n2");
    nodes.world.links().cutOneWay("n1", "n3");
    BatchLogTest.startReplay(first);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(copies()).isZero();

    nodes.world.links().heal();
    nodes.world.links().cutOneWay("n1", "n3");
    nodes.run(9 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(copies()).isOne();
  }

  /** A complete backup may lack the only log, and would have the part on the other node. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedBatchWaitsForItsSecondLog(boolean areOthersDown) throws IOException {
    int own = nodes.keyOf(first, 0);
    List<Peer> others = nodes.peers.subList(1, 3);
    others.forEach(peer -> peer.loseTable(InternalTable.BATCH_LOG.id()));
    RecordingCallback<Done, RequestFailure> batch =
        first.writeBatch(ConsistencyLevel.ONE, own, second);
    nodes.run(MOMENT_NANOS);
    assertThat(batch.hasFailed()).isTrue();
    if (areOthersDown) {
      others.forEach(peer -> nodes.dead.add(peer.info.hostId()));
    }

    BatchLogTest.startReplay(first);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(List.of(first.has(own), nodes.peer(2).has(second))).containsOnly(false);

    nodes.dead.clear();
    nodes.peer(2).crashAndStart();
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(List.of(first.has(own), nodes.peer(2).has(second))).containsOnly(true);
    assertThat(first.loggedBatches()).isZero();
  }

  /** The entry of the replaying node counts, although that node could not store it again. */
  @Test
  void aNodeWithAFullDiskReplaysItsBatch() throws IOException {
    SimulatedReplicas pair = cluster(1, 2, true);
    Peer full = pair.peer(1);
    int key = pair.keyOf(pair.peer(2), 0);
    int next = pair.keyOf(pair.peer(2), key);
    byte[] both = BatchEntry.encode(List.of(pair.mutation(key), pair.mutation(next)));
    BatchEntry entry =
        new BatchEntry(
            new UUID(1, 1), 1, pair.metadata().epoch(), both, false, pair.peer(2).info.hostId(), 1);
    full.onShard(() -> full.batchLog.store(entry, Callback.ended(() -> {})));
    pair.run(MOMENT_NANOS);
    full.host.disk().fail(SimulatedFileSystem.Operation.WRITE, "commitlog");

    BatchLogTest.startReplay(full);
    pair.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);

    assertThat(List.of(pair.peer(2).has(key), pair.peer(2).has(next))).containsOnly(true);
  }

  /** The node would take the table for a dropped one. */
  @Test
  void aNodeWithOlderMetadataDoesNotReplayABatch() {
    RecordingCallback<Done, RequestFailure> replayed = new RecordingCallback<>();
    byte[] mutation = HintedMutation.decode(first.hint(second)).mutation().bytes();
    long later = nodes.metadata().epoch() + 1;
    first.onShard(() ->
        first.batchLog.replay().resend(mutation, later, ConsistencyLevel.ANY, true, replayed));
    nodes.run(MOMENT_NANOS);
    assertThat(replayed.failure().hasNoEffect()).isTrue();
  }

  /** Returns three nodes with two replicas of each row. */
  private static SimulatedReplicas twoReplicas() throws IOException {
    return new SimulatedReplicas(1, 3, new Replication.Simple(2), _ -> "dc");
  }

  /** Returns a key whose row has no replica on a node. */
  private static int keyWithout(SimulatedReplicas cluster, int node) {
    ClusterMetadata metadata = cluster.metadata();
    return IntStream.range(0, 100)
        .filter(key ->
            !metadata
                .replicas(SimulatedReplicas.TABLE.keyspace(), SimulatedReplicas.token(key))
                .contains(cluster.peer(node).info))
        .findFirst()
        .orElseThrow();
  }

  /** One part is only on the coordinator, which also has the hint for its other replica. */
  @ParameterizedTest
  @EnumSource(names = {"ANY", "ONE", "LOCAL_ONE"})
  void aBatchBelowQuorumOutlivesItsCoordinator(ConsistencyLevel level) throws IOException {
    SimulatedReplicas cluster = twoReplicas();
    int ofThird = keyWithout(cluster, 2);
    int ofSecond = keyWithout(cluster, 3);
    cluster.dead.add(cluster.peer(3).info.hostId());
    RecordingCallback<Done, RequestFailure> batch =
        cluster.peer(1).writeBatch(level, ofThird, ofSecond);
    cluster.run(MOMENT_NANOS);
    batch.value();
    cluster.dead.clear();
    loseForGood(cluster, cluster.peer(1));

    BatchLogTest.startReplay(cluster.peer(2));
    cluster.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);

    assertThat(cluster.peer(2).has(ofSecond)).isTrue();
    assertThat(cluster.peer(3).has(ofThird)).isTrue();
  }

  @Test
  void aBatchAtOneLeavesTheLogsWithoutAReplayOnceQuorumsHaveIt() throws IOException {
    SimulatedReplicas cluster = new SimulatedReplicas(3, new Replication.Simple(3));
    cluster.dead.add(cluster.peer(3).info.hostId());
    cluster.peer(1).writeBatch(ConsistencyLevel.ONE, 1, 2);
    cluster.run(MOMENT_NANOS);

    assertThat(cluster.peers).allMatch(peer -> peer.loggedBatches() == 0);
  }

  /** Otherwise the loss of one data centre would fill the batch logs of the other one. */
  @Test
  void aLocalQuorumIsEnough() throws IOException {
    SimulatedReplicas cluster =
        new SimulatedReplicas(1, 4, new Replication.Simple(4), node -> node < 3 ? "near" : "far");
    cluster.dead.addAll(List.of(cluster.peer(3).info.hostId(), cluster.peer(4).info.hostId()));
    cluster.peer(1).writeBatch(ConsistencyLevel.LOCAL_ONE, 1, 2);
    cluster.run(MOMENT_NANOS);
    assertThat(cluster.peer(1).loggedBatches()).isZero();

    cluster.peer(1).writeBatch(ConsistencyLevel.LOCAL_ONE, 3, 4);
    cluster.world.runUntil(() -> cluster.peer(2).has(3) || cluster.peer(1).has(3), MOMENT_NANOS);
    Peer restarted = cluster.peer(1).crashAndStart();
    assertThat(restarted.loggedBatches()).isOne();
    BatchLogTest.startReplay(restarted);
    cluster.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(restarted.loggedBatches()).as("after a replay").isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullLogRefusesOnlyTheBatchesThatWouldWait(boolean restarts) throws IOException {
    SimulatedReplicas cluster = twoReplicas();
    int ofThird = keyWithout(cluster, 2);
    int ofSecond = keyWithout(cluster, 3);
    cluster.dead.add(cluster.peer(3).info.hostId());
    for (int i = 0; i < SimulatedReplicas.MAX_BATCHES / 2; i++) {
      answer(cluster, ofThird, ofSecond).value();
    }
    if (restarts) {
      cluster.peer(1).crashAndStart();
    }
    BatchLogTest.startReplay(cluster.peer(1));
    cluster.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);

    RequestFailure refusal = answer(cluster, ofThird, ofSecond).failure();
    assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(refusal.message()).contains("The batch log of this node is full: 20 logged");
    answer(cluster, ofSecond, ofSecond).value();
    assertThat(cluster.peer(1).loggedBatches()).isEqualTo(SimulatedReplicas.MAX_BATCHES / 2);

    cluster.dead.clear();
    answer(cluster, ofThird, ofSecond).value();
    cluster.run(TimeUnit.MINUTES.toNanos(11));
    assertThat(cluster.peer(1).loggedBatches()).isZero();
    cluster.dead.add(cluster.peer(3).info.hostId());
    answer(cluster, ofThird, ofSecond).value();
  }

  /** The silent replica counts as alive, so each batch seems able to reach its quorums. */
  @Test
  void theBytesOfWaitingBatchesAreLimited() throws IOException {
    SimulatedReplicas cluster = twoReplicas();
    int ofThird = keyWithout(cluster, 2);
    cluster.world.links().cutOneWay("n1", "n3");
    cluster.valueBytes = SimulatedReplicas.MAX_BATCH_BYTES / 64;
    for (int i = 0; i < 32; i++) {
      answer(cluster, ofThird, ofThird).value();
    }

    assertThat(answer(cluster, ofThird, ofThird).failure().code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(cluster.peer(1).loggedBatches()).isEqualTo(32);
  }

  private static RecordingCallback<Done, RequestFailure> answer(
      SimulatedReplicas cluster, int... keys) {
    RecordingCallback<Done, RequestFailure> batch =
        cluster.peer(1).writeBatch(ConsistencyLevel.ONE, keys);
    cluster.run(2 * MOMENT_NANOS);
    return batch;
  }
}

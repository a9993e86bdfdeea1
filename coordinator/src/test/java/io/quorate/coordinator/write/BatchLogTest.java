package io.quorate.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, only a part of a logged batch is applied. */
public class BatchLogTest {
  private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Node 1 coordinates. One part of the batch belongs to node 2, the other to node 3. */
  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(1));

  private final int second = nodes.keyOf(nodes.peer(2), 0);
  private final int third = nodes.keyOf(nodes.peer(3), 0);

  BatchLogTest() throws IOException {}

  private RecordingCallback<Done, RequestFailure> write(Peer coordinator) {
    return coordinator.writeBatch(ConsistencyLevel.ONE, second, third);
  }

  /** Replays the batch log as a node does. */
  public static void startReplay(Peer peer) {
    peer.onShard(() -> peer.batchLog.replay().start(peer.firstShard()));
  }

  @Test
  void anInterruptedBatchIsCompletedAfterARestart() throws IOException {
    nodes.world.links().cutOneWay("n1", "n3");
    RecordingCallback<Done, RequestFailure> batch = write(nodes.peer(1));
    nodes.world.runUntil(() -> nodes.peer(2).has(second), SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(batch.isOpen()).isTrue();
    Peer restarted = nodes.peer(1).crashAndStart();
    nodes.world.links().heal();
    assertThat(nodes.peer(3).has(third)).as("half of it is missing").isFalse();

    startReplay(restarted);
    nodes.run(SimulatedReplicas.BATCH_AGE_NANOS / 2);
    assertThat(nodes.peer(3).has(third)).as("it might still be under way").isFalse();
    nodes.run(2 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(2).has(second)).isTrue();
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(restarted.loggedBatches()).as("and it is done with").isZero();
    long messages = nodes.messages;
    nodes.run(5 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.messages).isEqualTo(messages);
  }

  @Test
  void aLoggedBatchThatWasNotSentIsCompleted() throws IOException {
    nodes.world.links().cutOneWay("n1", "n2");
    nodes.world.links().cutOneWay("n1", "n3");
    RecordingCallback<Done, RequestFailure> batch = write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    assertThat(nodes.peer(1).loggedBatches()).isEqualTo(1);
    assertThat(batch.isOpen()).isTrue();
    Peer restarted = nodes.peer(1).crashAndStart();
    nodes.world.links().heal();
    startReplay(restarted);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(2).has(second)).isTrue();
    assertThat(nodes.peer(3).has(third)).isTrue();
  }

  @Test
  void anUnreadableBatchIsKeptAndTheOthersAreCompleted() throws IOException {
    nodes.world.links().cutOneWay("n1", "n3");
    write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    Peer restarted = nodes.peer(1).crashAndStart();
    nodes.world.links().heal();
    List<Throwable> logged = new ArrayList<>();
    restarted.host.onTaskFailure(logged::add);
    BatchEntry unreadable = new BatchEntry(new UUID(1, 1), 1, 1, new byte[1], false, null, 1);
    restarted.onShard(() -> restarted.batchLog.store(unreadable, Callback.ended(() -> {})));

    startReplay(restarted);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);

    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(restarted.loggedBatches()).isOne();
    assertThat(logged).singleElement().asString().contains("a logged batch cannot be replayed");
  }

  /** The log is no longer read by then. */
  @Test
  void aBatchThatFailsLongAfterTheStartIsCompleted() {
    startReplay(nodes.peer(1));
    nodes.run(TimeUnit.MINUTES.toNanos(3));
    nodes.world.links().cutOneWay("n1", "n3");
    write(nodes.peer(1));
    nodes.run(2 * SimulatedReplicas.TIMEOUT_NANOS);
    nodes.world.links().heal();
    assertThat(nodes.peer(1).loggedBatches()).isEqualTo(1);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(nodes.peer(1).loggedBatches()).isZero();
  }

  @Test
  void aCompletedBatchIsNotSentAgain() throws IOException {
    RecordingCallback<Done, RequestFailure> batch = write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    batch.value();
    Peer restarted = nodes.peer(1).crashAndStart();
    long messages = nodes.messages;
    startReplay(restarted);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.messages).isEqualTo(messages);
  }

  /** The node does not return, so nothing could complete batches that are only on its disk. */
  @Test
  void aLeavingNodeCompletesItsBatches() {
    nodes.world.links().cutOneWay("n1", "n3");
    RecordingCallback<Done, RequestFailure> batch = write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    assertThat(batch.isOpen()).isTrue();
    nodes.world.links().heal();
    assertThat(nodes.peer(3).has(third)).isFalse();
    List<String> ended = finish(nodes.peer(1), TimeUnit.SECONDS.toNanos(60));
    nodes.run(4 * MOMENT_NANOS);
    assertThat(ended).containsExactly("done");
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(nodes.peer(1).loggedBatches()).isZero();
  }

  @Test
  void aLeavingNodeGivesUpBatchesThatCannotBeCompleted() {
    nodes.world.links().cutOneWay("n1", "n3");
    write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    List<String> ended = finish(nodes.peer(1), TimeUnit.SECONDS.toNanos(10));
    nodes.run(TimeUnit.SECONDS.toNanos(9));
    assertThat(ended).as("it may be that the other is back in a moment").isEmpty();
    nodes.run(TimeUnit.SECONDS.toNanos(3));
    assertThat(ended).containsExactly("done");
    assertThat(nodes.peer(1).loggedBatches()).isEqualTo(1);
  }

  private List<String> finish(Peer leaving, long timeoutNanos) {
    List<String> ended = new ArrayList<>();
    long deadlineNanos = nodes.world.nowNanos() + timeoutNanos;
    leaving.onShard(() ->
        leaving
            .batchLog
            .replay()
            .finish(leaving.firstShard(), deadlineNanos, deadlineNanos, () -> ended.add("done")));
    return ended;
  }

  @Test
  void aBatchIsRefusedWhenOnePartHasTooFewReplicas() {
    nodes.dead.add(nodes.peer(3).info.hostId());
    RecordingCallback<Done, RequestFailure> batch = write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    assertThat(batch.failure().details()).isInstanceOf(ErrorDetails.Unavailable.class);
    assertThat(nodes.peer(2).has(second)).as("unavailable means that nothing was tried").isFalse();
    assertThat(nodes.peer(1).loggedBatches()).isZero();
  }

  @Test
  void aBatchThatLosesAReplicaAfterLoggingIsCompletedLater() {
    Peer coordinator = nodes.peer(1);
    RecordingCallback<Done, RequestFailure> batch = write(coordinator);
    // Logging needs a sync. The replica is marked as down before the sync ends.
    coordinator.onShard(() -> nodes.dead.add(nodes.peer(3).info.hostId()));
    nodes.run(MOMENT_NANOS);
    assertThat(batch.failure().details()).isInstanceOf(ErrorDetails.WriteTimeout.class);
    assertThat(nodes.peer(2).has(second)).as("the other part was sent").isTrue();
    nodes.dead.clear();
    startReplay(coordinator);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(3).has(third)).isTrue();
  }

  /** A table that purges by age accepts that deleted rows come back, but not half a batch. */
  @Test
  void aBatchOlderThanGcGraceSecondsIsCompleted() throws IOException {
    nodes.change(
        new MetadataChange.AlterTable(
            SimulatedReplicas.TABLE, SimulatedReplicas.TABLE.withOptions(purgingAfter(60))));
    nodes.peers.forEach(peer -> peer.ring.adopt(nodes.metadata()));
    nodes.world.links().cutOneWay("n1", "n3");
    write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    nodes.run(TimeUnit.SECONDS.toNanos(60));
    nodes.world.links().heal();
    startReplay(nodes.peer(1));
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(nodes.peer(1).loggedBatches()).isZero();
  }

  /** Completes a repair round that began at a wall time. */
  private void runRound(long seconds) {
    long previous = nodes.metadata().repairRounds().newest().number();
    long round =
        nodes
            .change(new MetadataChange.BeginRound(previous, seconds, 0, new TreeSet<>(), false))
            .epoch();
    List<UUID> hosts = nodes.metadata().nodes().stream().map(NodeInfo::hostId).toList();
    hosts.forEach(host ->
        nodes.change(
            new MetadataChange.CloseRound(
                round, host, seconds, 0, new TreeSet<>(), false, new TreeMap<>(), false)));
    long step = nodes.metadata().repairRounds().newest().stepEpoch();
    hosts.forEach(host -> nodes.change(new MetadataChange.EndComparison(step, host)));
  }

  /** A replay may have brought the write to the other replicas after their last comparison. */
  @Test
  void theTargetOfADroppedHintIsCompared() {
    Peer peer = nodes.peer(1);
    byte[] hint = peer.hint(second);
    runRound(peer.environment.clock().wallSeconds() - 60);
    runRound(peer.environment.clock().wallSeconds());
    peer.ring.adopt(nodes.metadata());
    peer.deliver(hint, nodes.peer(2));
    nodes.run(MOMENT_NANOS);

    assertThat(nodes.peer(2).has(second)).isFalse();
    assertThat(peer.toCompare).containsExactly(nodes.peer(2).info.hostId());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aBackupLacksOnlyTheMutationsThatMayUndoDeletions(int ageSeconds) {
    Peer peer = nodes.peer(1);
    runRound(peer.environment.clock().wallSeconds() - 60);
    runRound(peer.environment.clock().wallSeconds());
    peer.ring.adopt(nodes.metadata());
    long micros = peer.environment.clock().wallMicros();
    byte[] recent =
        new FragmentWriter()
            .begin(
                SimulatedReplicas.TABLE_ID,
                SimulatedReplicas.token(third),
                SimulatedReplicas.key(third))
            .beginRow(SimulatedReplicas.ROW_KEY)
            .rowLiveness(micros)
            .endRow()
            .finish();
    byte[] both = BatchEntry.encode(List.of(nodes.mutation(second), recent));
    BatchEntry entry = new BatchEntry(new UUID(1, 1), micros, 1, both, false, null, micros);
    nodes.run(TimeUnit.SECONDS.toNanos(ageSeconds));

    assertThat(entry.decoded().stream().map(Mutation::of))
        .filteredOn(
            each -> peer.batchLog.replay().fate(each, entry.epoch()) == WriteCopies.Fate.APPLY)
        .extracting(Mutation::token)
        .containsExactly(SimulatedReplicas.token(third));
  }

  @Test
  void aHintedBatchStaysUntilItHasAQuorum() {
    Peer peer = nodes.peer(1);
    nodes.world.links().cutOneWay("n1", "n3");
    write(peer);
    nodes.run(MOMENT_NANOS);
    nodes.dead.add(nodes.peer(3).info.hostId());
    long messages = nodes.messages;
    startReplay(peer);
    nodes.run(3 * SimulatedReplicas.BATCH_AGE_NANOS);
    peer.hints.clear();
    nodes.dead.clear();
    nodes.run(TimeUnit.MINUTES.toNanos(15));
    assertThat(peer.loggedBatches()).isOne();
    assertThat(peer.hints).isEmpty();
    assertThat(nodes.messages - messages)
        .as("one copy, and fewer than ten replays")
        .isLessThan(2 + 2 * 10);

    nodes.world.links().heal();
    nodes.run(TimeUnit.MINUTES.toNanos(21));
    assertThat(nodes.peer(3).has(third)).isTrue();
    assertThat(peer.loggedBatches()).isZero();
  }

  private static TableOptions purgingAfter(int seconds) {
    TableOptions options = TableOptions.DEFAULT;
    return new TableOptions(
        options.comment(),
        options.bloomFilterFpChance(),
        options.caching(),
        options.cdc(),
        Map.of("class", "UnifiedCompactionStrategy", "only_purge_repaired_tombstones", "false"),
        options.compression(),
        options.crcCheckChance(),
        options.defaultTimeToLiveSeconds(),
        seconds,
        options.memtableFlushPeriodMillis(),
        options.minIndexInterval(),
        options.maxIndexInterval(),
        options.memtable(),
        options.readRepair(),
        options.speculativeRetry(),
        options.additionalWritePolicy(),
        options.allowAutoSnapshot(),
        options.incrementalBackups(),
        false);
  }

  /** A client would send the batch again, and append to its lists twice. */
  @Test
  void aBatchWhoseEntryMayBeReplayedIsNotReportedAsWithoutEffect() throws IOException {
    write(nodes.peer(1));
    nodes.run(MOMENT_NANOS);
    for (int node = 1; node <= 3; node++) {
      nodes.peer(node).host.disk().fail(SimulatedFileSystem.Operation.SYNC, "commitlog");
    }
    RecordingCallback<Done, RequestFailure> batch = write(nodes.peer(1));
    nodes.run(4 * MOMENT_NANOS);

    assertThat(nodes.peer(1).loggedBatches()).isOne();
    assertThat(batch.failure().hasNoEffect()).isFalse();
  }
}

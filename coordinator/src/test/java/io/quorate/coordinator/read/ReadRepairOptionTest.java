package io.quorate.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, {@code read_repair = 'NONE'} has no effect, or stops repairs that must go on. */
class ReadRepairOptionTest {
  private static final int KEY = 7;
  private static final ReadLimits ALL_ROWS = ReadLimits.all(1_800_000_000L);

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer reader = nodes.peer(1);

  ReadRepairOptionTest() throws IOException {
    nodes.put(KEY, nodes.peer(2));
  }

  private void run(Runnable request) {
    reader.onShard(request);
    nodes.run(TimeUnit.MILLISECONDS.toNanos(500));
  }

  private void read(@Nullable CausalSession session, String option) {
    PartitionRead read =
        new PartitionRead(
            table(option), SimulatedReplicas.token(KEY), SimulatedReplicas.key(KEY), ALL_ROWS);
    RecordingCallback<ReadResult, RequestFailure> answer = new RecordingCallback<>();
    run(() ->
        reader.coordinator.read(
            read,
            new RequestContext(ConsistencyLevel.ALL, reader.deadline(), null, session, false),
            answer));
    assertThat(answer.value().liveRows()).isOne();
  }

  private static RangeRead allRows(String option) {
    return new RangeRead(
        table(option), RangePosition.startOf(Long.MIN_VALUE), Long.MAX_VALUE, ALL_ROWS, 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"NONE", "BLOCKING"})
  void aReadOfAPartitionFollowsTheOption(String option) {
    read(null, option);
    assertThat(nodes.peer(3).has(KEY)).isEqualTo(option.equals("BLOCKING"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NONE", "BLOCKING"})
  void aScanFollowsTheOption(String option) {
    RecordingCallback<RangeRows, RequestFailure> answer = new RecordingCallback<>();
    run(() ->
        reader.coordinator.readRange(
            allRows(option), new RequestContext(ConsistencyLevel.ALL, reader.deadline()), answer));
    assertThat(answer.value().partitions()).hasSize(1);
    assertThat(nodes.peer(3).has(KEY)).isEqualTo(option.equals("BLOCKING"));
  }

  /** The context says afterwards that each replica that was asked has the rows. */
  @Test
  void aReadWithACausalContextAlwaysRepairs() {
    read(new CausalSession(CausalContext.EMPTY, next -> {}), "NONE");
    assertThat(nodes.peer(3).has(KEY)).isTrue();
  }

  /** Otherwise tombstones would be purged that a replica lacks. */
  @Test
  void aRepairRoundAlwaysRepairs() {
    run(() ->
        RangeCoordination.startRepair(
            reader.replicas,
            allRows("NONE"),
            Set.of(),
            reader.deadline(),
            new RecordingCallback<>()));
    assertThat(nodes.peer(3).has(KEY)).isTrue();
  }

  private static TableMetadata table(String readRepair) {
    TableOptions usual = TableOptions.DEFAULT;
    return SimulatedReplicas.TABLE.withOptions(
        new TableOptions(
            usual.comment(),
            usual.bloomFilterFpChance(),
            usual.caching(),
            usual.cdc(),
            usual.compaction(),
            usual.compression(),
            usual.crcCheckChance(),
            usual.defaultTimeToLiveSeconds(),
            usual.gcGraceSeconds(),
            usual.memtableFlushPeriodMillis(),
            usual.minIndexInterval(),
            usual.maxIndexInterval(),
            usual.memtable(),
            readRepair,
            usual.speculativeRetry(),
            usual.additionalWritePolicy(),
            usual.allowAutoSnapshot(),
            usual.incrementalBackups(),
            false));
  }
}

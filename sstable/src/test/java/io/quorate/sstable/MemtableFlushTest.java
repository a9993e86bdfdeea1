package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.snapshot.RemovedWrites;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a node with more cores flushes more slowly, or a move, a backup or a TRUNCATE
 * waits for the flushes of other tables.
 */
class MemtableFlushTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;

  /** Without the commit log and compaction, only flushes use the disk. */
  private static final TableSettings ONLY_FLUSHES =
      new TableSettings(
          0.01,
          BlockCompression.LZ4,
          false,
          4096,
          864_000,
          false,
          SyncMode.DEFAULT,
          new CompactionSettings(
              Map.of("class", "SizeTieredCompactionStrategy", "enabled", "false")));

  private final List<UUID> tables = new ArrayList<>();
  private EngineFixture node;

  private void start(int shards, int tableCount, long memtableBytes) throws IOException {
    node =
        new EngineFixture(
            new EngineOptions(
                SyncMode.GROUP,
                1_000,
                16 << 10,
                1 << 20,
                memtableBytes,
                3_600_000,
                1 << 20,
                0,
                ReadEffort.DEFAULT,
                RowSizes.DEFAULT),
            shards);
    for (int i = 0; i < tableCount; i++) {
      tables.add(new UUID(7, 7 + i));
      node.createTable(tables.getLast(), ONLY_FLUSHES);
    }
  }

  private void write(UUID table, int rows, String value) {
    for (int i = 0; i < rows; i++) {
      node.send(node.mutation(table, "key" + i, value));
    }
  }

  private long nanosOf(Runnable work) {
    long beganNanos = node.world.nowNanos();
    work.run();
    return node.world.nowNanos() - beganNanos;
  }

  private void flush(UUID table) {
    node.succeed(done -> node.engine.flush(table, done));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 64})
  void theFilesAndSyncsOfAFlushDoNotGrowWithTheShards(int shards) throws IOException {
    start(shards, 20, 64 << 20);
    tables.forEach(table -> write(table, 500, "value"));
    long syncs = node.host.disk().syncCount();

    node.succeed(node.engine::flushAll);

    assertThat(node.files(".sst")).hasSize(20);
    assertThat(node.host.disk().syncCount() - syncs)
        .as("SSTables, manifests, unrepaired")
        .isEqualTo(20 + 20 + 1);
  }

  @Test
  void aLargeFlushIsOneRunOfEqualPartsWithOneManifest() throws IOException {
    start(64, 1, 16 << 20);
    Random random = new Random(1);
    List<String> values = new ArrayList<>();
    for (int i = 0; i < 4_400; i++) {
      values.add(random.longs(64).mapToObj(Long::toHexString).collect(Collectors.joining()));
      node.send(node.mutation(TABLE, "key" + i, values.getLast()));
    }
    node.host.slowSyncs(SECOND);

    assertThat(nanosOf(() -> flush(TABLE)))
        .as("unrepaired, all parts at once, manifest")
        .isLessThan(7 * SECOND);

    assertThat(node.files(".sst")).hasSize(2);
    for (Path file : node.files(".sst")) {
      assertThat(node.host.disk().size(file)).isBetween(2_000_000L, 2_600_000L);
    }
    node.host.slowSyncs(0);
    node.host.crash();
    node.reopen();
    for (int i = 0; i < values.size(); i++) {
      assertThat(node.value("key" + i)).isEqualTo(values.get(i));
    }
  }

  @Test
  void partsFollowTheTokensThatANodeHas() {
    Random random = new Random(1);
    assertThat(FlushJob.cut(random.longs(2_048).sorted().toArray(), 4))
        .extracting(TokenRange::first)
        .containsExactly(Long.MIN_VALUE, -1L << 62, 0L, 1L << 62);
    assertThat(FlushJob.cut(new long[2_048], 4)).containsExactly(TokenRange.ALL);

    long[] narrow = random.longs(16_384, -77_777_777, 9_999_999).sorted().toArray();
    assertThat(FlushJob.cut(narrow, 32))
        .hasSize(32)
        .allSatisfy(part ->
            assertThat(LongStream.of(narrow).filter(part::contains).count()).isBetween(256L, 768L));
  }

  @Test
  void callersShareFlushesAndWaitOnlyForTheirTable() throws IOException {
    start(8, 2, 64 << 20);
    node.host.slowSyncs(600 * MILLISECOND);
    for (int i = 0; i < 300; i++) {
      write(TABLE, 20, "value");
      node.engine.flush(TABLE, new RecordingCallback<>());
      node.world.runFor(SECOND / 2);
    }

    assertThat(nanosOf(() -> flush(tables.getLast()))).isLessThan(10 * MILLISECOND);
    assertThat(nanosOf(() -> flush(TABLE))).as("two jobs").isLessThan(5 * SECOND);
  }

  /** Starts a node with clients, and with a memtable of 4 MB. */
  private void startBusy(long diskBytesPerSecond) throws IOException {
    start(2, 1, 64 << 20);
    node.engine.pacer().watch(node.world::elapsedNanos);
    Random random = new Random(1);
    for (int i = 0; i < 4_000; i++) {
      String value = random.longs(64).mapToObj(Long::toHexString).collect(Collectors.joining());
      node.send(node.mutation(TABLE, "key" + i, value));
    }
    node.host.limitBandwidth(diskBytesPerSecond);
  }

  @Test
  void aFlushForBackgroundWorkPausesForClients() throws IOException {
    startBusy(40_000_000);

    assertThat(nanosOf(() -> node.succeed(node.engine::flushAllInBackground)))
        .as("100 ms of work")
        .isBetween(250 * MILLISECOND, 450 * MILLISECOND);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUrgentFlushOrATruncationEndsThePauses(boolean truncates) throws IOException {
    startBusy(40_000_000);
    node.engine.flushAllInBackground(new RecordingCallback<>());
    node.world.runFor(5 * MILLISECOND);

    assertThat(nanosOf(truncates ? () -> node.truncate(TABLE) : () -> flush(TABLE)))
        .isLessThan(150 * MILLISECOND);
  }

  @Test
  void aLongFlushForBackgroundWorkStopsPausing() throws IOException {
    startBusy(200_000);

    assertThat(nanosOf(() -> node.succeed(node.engine::flushAllInBackground)))
        .as("the patience ends in the first of four steps")
        .isLessThan(
            node.host.disk().size(node.files(".sst").getFirst()) * SECOND / 200_000 + SECOND / 2);
  }

  @Test
  void oneTableOvertakesTheFlushOfAllTables() throws IOException {
    start(4, 300, 64 << 20);
    tables.forEach(table -> write(table, 4, "value"));
    node.host.slowSyncs(SECOND);
    RecordingCallback<Done, IOException> all = new RecordingCallback<>();
    node.engine.flushAll(all);
    node.world.runFor(SECOND);

    flush(tables.get(299));
    node.truncate(tables.get(298));
    node.succeed(done -> node.engine.dropTable(tables.get(297), done));

    assertThat(node.files(".sst")).hasSizeLessThan(150);
    node.world.runFor(100 * SECOND);
    all.value();
    assertThat(node.files(".sst")).hasSize(298);
  }

  @Test
  void anAutoSnapshotWaitsOnlyForThoseOfItsTables() throws IOException {
    start(2, 2, 64 << 20);
    write(TABLE, 4, "value");
    node.host.slowSyncs(SECOND);
    SnapshotManifest.Origin origin =
        new SnapshotManifest.Origin(
            new UUID(5, 5), "test", 1, List.of(), List.of(), SnapshotManifest.Schema.NONE);
    List<String> ended = new ArrayList<>();
    for (String name : List.of("first", "second", "other")) {
      UUID table = name.equals("other") ? tables.getLast() : TABLE;
      AutoSnapshots.Contents contents =
          new AutoSnapshots.Contents(
              origin, Map.of(table, new Snapshots.Named("ks.t", List.of(TokenRange.ALL))));
      node.engine
          .autoSnapshots()
          .create(
              new AutoSnapshots.Request(
                  name,
                  "ks.t",
                  new RemovedWrites(1, new TreeMap<>(Map.of(table, 0L))),
                  0,
                  false,
                  () -> contents),
              () -> ended.add(name));
    }
    node.world.runFor(60 * SECOND);

    assertThat(ended).containsExactly("other", "first", "second");
  }

  @Test
  void changesOfIndexesDoNotLengthenAFlush() throws IOException {
    start(8, 20, 64 << 20);
    node.host.slowSyncs(SECOND);
    List<Long> waits = new ArrayList<>();
    for (int second = 0; second < 60; second++) {
      tables.forEach(table -> write(table, 8, "word."));
      List<SecondaryIndex> indexes = List.of(new WordIndex(1 + second % 2, false));
      node.succeed(done -> node.engine.useIndexes(TABLE, indexes, done));
      long beganNanos = node.world.nowNanos();
      if (second < 5) {
        assertThat(node.files(".sst")).isEmpty();
      } else {
        node.engine.flushAll(Callback.ended(() -> waits.add(node.world.nowNanos() - beganNanos)));
      }
      node.world.runFor(SECOND);
    }
    node.world.runFor(15 * SECOND);

    assertThat(waits).hasSize(55).allMatch(nanos -> nanos < 15 * SECOND);
  }

  @Test
  void oneShardMayUseTheMemoryOfAll() throws IOException {
    start(64, 1, 4 << 20);
    IntStream.range(0, 100_000)
        .mapToObj(i -> "key" + i)
        .filter(key -> node.ownerOf(key) == 0)
        .limit(1_000)
        .forEach(key -> node.put(key, "x".repeat(1_000)));

    assertThat(node.files(".sst")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void theOtherShardsFlushWhileOneIsPaused(int paused) throws IOException {
    start(4, 1, 4 << 20);
    write(TABLE, 100, "before");
    node.world.runFor(SECOND);
    node.host.pauseShard(paused, 60 * SECOND);
    RecordingCallback<Done, IOException> caller = new RecordingCallback<>();
    node.engine.flush(TABLE, caller);

    for (int i = 0; i < 2_000; i++) {
      String key = "later" + i;
      if (node.ownerOf(key) != paused) {
        assertThat(nanosOf(() -> node.put(key, "x".repeat(10_000)))).isLessThan(MILLISECOND);
        node.world.runFor(10 * MILLISECOND);
      }
    }

    assertThat(caller.isOpen()).as("the caller waits for all shards").isTrue();
    node.world.runUntil(() -> !caller.isOpen(), 60 * SECOND);
    node.host.crash();
    node.reopen();
    for (int i = 0; i < 100; i++) {
      assertThat(node.value("key" + i)).isEqualTo("before");
    }
  }

  /**
   * Begins a flush for which shard 0 is 150 ms late, while more than half of the memory is used.
   */
  private void beginLateFlush() {
    writeOn(0, TABLE, 150);
    node.world.runFor(MILLISECOND * 10);
    node.host.pauseShard(0, 150 * MILLISECOND);
    node.engine.flushAll(new RecordingCallback<>());
    node.world.runFor(MILLISECOND);
    writeOn(2, tables.getLast(), 100);
  }

  private Stream<String> keysOf(int shard) {
    return IntStream.range(0, 10_000)
        .mapToObj(i -> "key" + i)
        .filter(key -> node.ownerOf(key) == shard);
  }

  private void writeOn(int shard, UUID table, int rows) {
    keysOf(shard)
        .limit(rows)
        .forEach(key -> node.send(node.mutation(table, key, "x".repeat(10_000))));
  }

  @Test
  void aLateShardIsFlushedWhileAnotherIsPaused() throws IOException {
    start(4, 2, 4 << 20);
    node.host.pauseShard(3, 60 * SECOND);
    beginLateFlush();
    node.world.runFor(5 * SECOND);
    assertThat(node.files(TABLE + "/")).anyMatch(file -> file.toString().endsWith(".sst"));
  }

  @Test
  void aLateShardIsNotOvertakenByTheNextFlush() throws IOException {
    start(4, 2, 4 << 20);
    UUID logged = new UUID(9, 9);
    node.createTable(logged, TableSettings.DEFAULT);
    node.host.slowSyncs(SECOND);
    List<Mutation> record = keysOf(1).limit(2).map(key -> node.mutation(logged, key, "v")).toList();
    Shard syncing = node.environment.shards().get(1);
    syncing.execute(
        () -> node.engine.applyAtomically(record, 1, SyncStart.AT_ONCE, syncing, _ -> {}));
    beginLateFlush();
    node.world.runFor(160 * MILLISECOND);
    flush(TABLE);
    assertThat(node.files(TABLE + "/")).anyMatch(file -> file.toString().endsWith(".sst"));
  }

  /** 100 tables, syncs of 5 ms, and 20 MB/s from a writer that does not wait. */
  @Test
  @Tag("soak")
  void manyShardsAndTablesKeepUpWithAWriter() throws IOException {
    start(32, 100, 128 << 20);
    node.host.slowSyncs(5 * MILLISECOND);
    String value = "x".repeat(10_000);
    List<List<ApplyOutcome>> outcomes = new ArrayList<>();
    for (int i = 0; i < 60_000; i++) {
      outcomes.add(node.send(node.mutation(tables.get(i % 100), "key" + i, value)));
      node.world.runFor(MILLISECOND / 2);
    }

    assertThat(outcomes).allMatch(List.of(ApplyOutcome.APPLIED)::equals);
  }

  @Test
  @Tag("soak")
  void aTableWithoutWritesTakesLittleMemoryOnAShard() throws IOException {
    long before = usedHeapBytes();
    start(96, 1_000, 128 << 20);

    assertThat((usedHeapBytes() - before) / 96_000).isLessThan(1_000);
  }

  private static long usedHeapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}

package io.quorate.sstable.compaction;

import static io.quorate.sstable.EngineFixture.DIRECTORY;
import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.Callback;
import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.ReadEffort;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.strategy.DiskSpace;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, overwritten rows fill the disk, a disk that is 80 % full cannot be compacted, or
 * deleted rows come back after a crash in the middle of a merge.
 */
@Tag("soak")
class FullDiskTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int ROWS = 4_000;
  private static final int VALUE_BYTES = 4_000;

  /** The size of all rows in one SSTable. */
  private static final double LIVE_BYTES = ROWS * (VALUE_BYTES + 25);

  private static final int FLUSHED_ROWS = ROWS / 100;

  /** With this much memory, each flush of the tests writes one file. */
  private static final EngineOptions OPTIONS =
      new EngineOptions(
          SyncMode.GROUP,
          1_000,
          16 << 10,
          64 << 10,
          16 << 20,
          3_600_000,
          1 << 20,
          0,
          ReadEffort.DEFAULT,
          RowSizes.DEFAULT);

  private final EngineFixture fixture = new EngineFixture(OPTIONS, 1);
  private final Maintenance maintenance = fixture.engine.maintenance();
  private final Random random = new Random(1);
  private long timestamp;
  private long steps;
  private long diskBytes;
  private long mostUsedBytes;

  FullDiskTest() throws IOException {}

  /** Without a commit log and compression, so that the disk has little but the rows. */
  private static TableSettings settings(String strategy, boolean isEnabled, int blockBytes) {
    Map<String, String> options = new TreeMap<>();
    options.put("class", strategy + "CompactionStrategy");
    options.put("enabled", "" + isEnabled);
    switch (strategy) {
      case "Leveled" -> options.putAll(Map.of("sstable_size_in_mb", "2", "fanout_size", "3"));
      case "Unified" ->
          options.putAll(Map.of("min_sstable_size", "4MiB", "flush_size_override", "100KiB"));
      default -> options.put("min_sstable_size", "1000");
    }
    return new TableSettings(
        0.01,
        BlockCompression.NONE,
        false,
        blockBytes,
        0,
        false,
        SyncMode.DEFAULT,
        new CompactionSettings(options));
  }

  /** Creates the table on a disk of which {@link #ROWS} rows take a share. */
  private void create(String strategy, double liveShare) {
    diskBytes = (long) (LIVE_BYTES / liveShare);
    fixture.host.disk().capacity(diskBytes);
    maintenance.configure(new CompactionOptions(2, 0, 0.8, 1_000));
    fixture.createTable(TABLE, settings(strategy, true, 4_096));
  }

  private Mutation row(UUID table, String key, int clustering, int column) {
    byte[] rowKey = ByteBuffer.allocate(5).put((byte) 0x40).putInt(clustering).array();
    return Mutation.of(
        new FragmentWriter()
            .begin(table, token(key), bytes(key))
            .beginRow(rowKey)
            .rowLiveness(++timestamp)
            .cell(column, null, timestamp, new byte[VALUE_BYTES])
            .endRow()
            .finish());
  }

  private Mutation row(int key) {
    return row(TABLE, "key" + key, 0, 1);
  }

  private Mutation deletion(int key) {
    return Mutation.of(
        new FragmentWriter()
            .begin(TABLE, token("key" + key), bytes("key" + key))
            .partitionDeletion(++timestamp, fixture.environment.clock().wallSeconds())
            .finish());
  }

  private void flush(List<Mutation> mutations) {
    List<ApplyOutcome> outcomes = fixture.send(mutations.toArray(Mutation[]::new));
    fixture.world.runUntil(() -> outcomes.size() == mutations.size(), 60 * SECOND);
    assertThat(outcomes).containsOnly(ApplyOutcome.APPLIED);
    fixture.succeed(done -> fixture.engine.flush(mutations.getFirst().tableId(), done));
  }

  /** Writes rows in small flushes, and lets compaction follow. */
  private void write(int count, IntFunction<Mutation> rows) {
    for (int first = 0; first < count; first += FLUSHED_ROWS) {
      flush(IntStream.range(first, first + FLUSHED_ROWS).mapToObj(rows).toList());
      watchCompaction();
    }
  }

  private void watchCompaction() {
    fixture.world.runUntil(
        () -> {
          if (++steps % 16 == 0) {
            mostUsedBytes = Math.max(mostUsedBytes, usedBytes());
          }
          return false;
        },
        30 * SECOND);
  }

  private long usedBytes() {
    return diskBytes - fixture.host.disk().usableBytes(DIRECTORY);
  }

  private void overwrite(int count) {
    write(count, _ -> row(random.nextInt(ROWS)));
  }

  private void assertAllRows() {
    for (int key = 0; key < ROWS; key += 7) {
      assertThat(fixture.value("key" + key)).isNotNull();
    }
    assertThat(fixture.events.failed).isEmpty();
  }

  /** Returns the most space that the table takes while it is overwritten, over its live rows. */
  private double amplification(IntFunction<Mutation> rows, int times) {
    write(ROWS, rows);
    mostUsedBytes = 0;
    long writtenBefore = maintenance.stats().writtenBytes();
    write(times * ROWS, _ -> rows.apply(random.nextInt(ROWS)));
    System.out.printf(
        "live rows take %.2f of the disk: space amplification %.2f, write amplification %.1f%n",
        LIVE_BYTES / diskBytes,
        mostUsedBytes / LIVE_BYTES,
        1 + (maintenance.stats().writtenBytes() - writtenBefore) / LIVE_BYTES / times);
    assertThat(fixture.events.failed).isEmpty();
    return mostUsedBytes / LIVE_BYTES;
  }

  @ParameterizedTest
  @ValueSource(strings = {"Unified", "SizeTiered", "Leveled", "TimeWindow"})
  void overwritesTakeLittleSpaceOnAHalfFullDisk(String strategy) {
    create(strategy, 0.5);
    assertThat(amplification(this::row, 1)).isLessThan(1.5);
    assertAllRows();
  }

  @Test
  void aDiskWithEightyPercentOfLiveRowsTakesOverwrites() {
    create("Unified", 0.8);
    assertThat(amplification(this::row, 1)).isLessThan(1.2);
    assertAllRows();
  }

  @Test
  void overwritesAreBoundedOnAnEmptyDisk() {
    create("Unified", 0.02);
    assertThat(amplification(this::row, 4)).isLessThan(2.5);
  }

  @Test
  void overwritesInWidePartitionsAreFound() {
    create("Unified", 0.5);
    assertThat(amplification(i -> row(TABLE, "key" + i % 40, i / 40, 1), 1)).isLessThan(1.5);
  }

  @Test
  void deletedRowsFreeTheirSpace() {
    create("SizeTiered", 0.6);
    write(ROWS, this::row);
    flush(IntStream.range(0, ROWS / 2).mapToObj(this::deletion).toList());
    fixture.world.runFor(700 * SECOND);
    assertThat(usedBytes() / LIVE_BYTES).isLessThan(0.6);
  }

  /** New rows of old partitions and new columns of old rows are no garbage. */
  @ParameterizedTest
  @ValueSource(strings = {"Unified", "SizeTiered", "Leveled"})
  void newDataIsNotRewrittenMoreOftenOnAFullDisk(String strategy) throws IOException {
    List<Long> written = new ArrayList<>();
    for (double liveShare : new double[] {0.001, 0.75}) {
      FullDiskTest node = new FullDiskTest();
      node.create(strategy, liveShare);
      node.write(ROWS, i -> node.row(TABLE, "key" + i % 200, i % 2_000 / 200, 1 + i / 2_000));
      written.add(node.maintenance.stats().writtenBytes());
    }
    assertThat(written.getLast()).isPositive().isLessThan(written.getFirst() * 5 / 4);
  }

  @Test
  void manySmallTablesStayWithinTheLimitTogether() {
    create("Unified", 0.5);
    fixture.host.disk().pretendSpace("/tables/", 1 << 30, () -> 400 << 20);
    List<UUID> tables = IntStream.range(0, 100).mapToObj(i -> new UUID(9, i)).toList();
    tables.forEach(table -> fixture.createTable(table, settings("Unified", true, 4_096)));
    write(3 * ROWS, i -> row(tables.get(i / FLUSHED_ROWS % 100), "key" + i % FLUSHED_ROWS, 0, 1));
    assertThat(mostUsedBytes / LIVE_BYTES).isLessThan(1.25);
  }

  @Test
  void requestsOfAdministratorsWorkOnAFullDisk() {
    create("SizeTiered", 0.8);
    write(ROWS, this::row);
    fixture.succeed(done -> maintenance.compact(TABLE, done));
    fixture.succeed(done -> maintenance.scrub(TABLE, done));
    TableSettings changed = settings("SizeTiered", true, 8_192);
    fixture.succeed(done -> fixture.engine.alterTable(TABLE, changed, done));
    long writtenBefore = maintenance.stats().writtenBytes();
    fixture.succeed(done -> maintenance.upgrade(TABLE, done));
    fixture.world.runFor(60 * SECOND);
    assertThat((maintenance.stats().writtenBytes() - writtenBefore) / LIVE_BYTES)
        .as("the rewritten fragments are still one run")
        .isBetween(0.9, 1.1);
    assertAllRows();
    List<TokenRange> owned = List.of(new TokenRange(Long.MIN_VALUE / 2, Long.MAX_VALUE));
    fixture.succeed(done -> maintenance.cleanup(TABLE, () -> owned, done));
    fixture.world.runFor(SECOND);
    assertThat(usedBytes() / LIVE_BYTES).isLessThan(0.85);
  }

  @Test
  void filesOfASnapshotAreNotRewrittenOnAFullDisk() throws IOException {
    create("Unified", 0.75);
    write(ROWS, this::row);
    fixture.snapshot("backup");
    fixture.host.crash();
    fixture.reopen();
    assertThat(fixture.fail(done -> fixture.engine.maintenance().compact(TABLE, done)))
        .hasMessageContaining("snapshots keep the old files");
    overwrite(ROWS / 5);
    assertThat(mostUsedBytes / LIVE_BYTES).as("only the new rows take space").isLessThan(1.3);

    fixture.<String>run(done -> fixture.engine.snapshots().clear("backup", done)).value();
    fixture.world.runFor(30 * SECOND);
    assertThat(usedBytes() / LIVE_BYTES).isLessThan(1.1);
    assertAllRows();
  }

  /** Overwrites rows until a slow merge of the whole table has begun. */
  private void beginLongMerge() {
    create("Unified", 0.75);
    write(ROWS, this::row);
    maintenance.configure(new CompactionOptions(2, 200_000, 0.8, 64));
    while (maintenance.stats().running() == 0
        || fixture.events.begun.getLast().totalBytes() < LIVE_BYTES) {
      overwrite(FLUSHED_ROWS);
    }
  }

  @Test
  void aRequestDoesNotWaitForAllStagesOfAMerge() {
    beginLongMerge();
    long writtenBefore = maintenance.stats().writtenBytes();
    fixture.succeed(done -> maintenance.salvage(TABLE, done));
    assertThat((maintenance.stats().writtenBytes() - writtenBefore) / LIVE_BYTES).isLessThan(0.1);
  }

  @Test
  void aMergeStopsWhenASnapshotPinsItsInputs() {
    beginLongMerge();
    long usedBefore = usedBytes();
    fixture.snapshot("backup");
    fixture.world.runFor(3_600 * SECOND);
    assertThat((usedBytes() - usedBefore) / LIVE_BYTES).isLessThan(0.08);
    assertThat(fixture.events.postponed).isNotEmpty();
    assertThat(maintenance.stats().running()).isOne();
    fixture.world.runFor(86_400 * SECOND);
    assertThat(maintenance.stats().running()).as("the snapshot was forgotten").isZero();
    assertAllRows();
  }

  @Test
  void mergesThatBackupsInterruptReachAllTokens() {
    beginLongMerge();
    List<Path> old = fixture.files("/tables/");
    // At its rate, one merge of the table takes the time between about 40 backups.
    for (int backup = 0; backup < 50; backup++) {
      fixture.snapshot("backup");
      fixture.world.runFor(10 * SECOND);
      fixture.<String>run(done -> fixture.engine.snapshots().clear("backup", done)).value();
      if (backup < 12) {
        flush(IntStream.range(0, FLUSHED_ROWS).mapToObj(_ -> row(random.nextInt(ROWS))).toList());
      }
      fixture.world.runFor(15 * SECOND);
    }
    assertThat(fixture.events.postponed).isNotEmpty();
    assertThat((double) usedBytes() / diskBytes).as("garbage was freed").isLessThan(0.88);
    assertThat(fixture.files("/tables/")).filteredOn(old::contains).hasSizeLessThan(old.size() / 4);
    assertAllRows();
  }

  @Test
  void aMergeThatWouldUndoTheCompressionMustFitAsAWhole() {
    create("SizeTiered", 3);
    TableSettings plain = settings("SizeTiered", true, 4_096);
    TableSettings compressed =
        new TableSettings(
            0.01,
            BlockCompression.LZ4,
            true,
            4_096,
            0,
            false,
            SyncMode.DEFAULT,
            plain.compaction());
    fixture.succeed(done -> fixture.engine.alterTable(TABLE, compressed, done));
    write(ROWS, this::row);
    fixture.succeed(done -> fixture.engine.alterTable(TABLE, plain, done));

    assertThat(fixture.fail(done -> maintenance.compact(TABLE, done)))
        .hasMessageContaining("bytes are needed");
    assertThat(usedBytes()).isLessThan(diskBytes / 4);
  }

  @Test
  void aRequestWaitsForTheRoomThatAnotherMergeHolds() {
    create("SizeTiered", 0.1);
    fixture.host.disk().pretendSpace("/tables/", 1L << 40, () -> 1_000_000);
    UUID other = new UUID(9, 0);
    fixture.createTable(other, settings("SizeTiered", false, 4_096));
    maintenance.configure(new CompactionOptions(2, 50_000, 0.8, 8));
    for (UUID table : List.of(other, TABLE)) {
      for (int run = 0; run < 4; run++) {
        flush(IntStream.range(0, 40).mapToObj(_ -> row(table, "k" + timestamp, 0, 1)).toList());
      }
    }
    fixture.world.runFor(SECOND);
    assertThat(maintenance.stats().readBytes()).isPositive();
    assertThat(maintenance.stats().completed()).isZero();

    fixture.succeed(done -> maintenance.compact(other, done));
    assertThat(maintenance.stats().completed()).isEqualTo(2);
  }

  /** Each version has 400 kB, of which a sample sees only a part. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeRowsAreGarbageOnlyIfTheirCellsAreOverwritten(boolean overwrites) {
    create("Unified", 0.5);
    fixture.host.disk().pretendSpace("/tables/", 1 << 30, () -> 400 << 20);
    for (int version = 0; version < 2; version++) {
      int first = overwrites ? 0 : version;
      flush(IntStream.range(0, 100).mapToObj(i -> row(TABLE, "k", 0, first + 2 * i)).toList());
    }
    watchCompaction();
    assertThat(maintenance.stats().completed()).isEqualTo(overwrites ? 1 : 0);
  }

  /** Writes fragments with the tombstones of all rows, which are in one older SSTable. */
  private void deleteInFragments() {
    create("SizeTiered", 0.3);
    TableSettings quiet = settings("SizeTiered", false, 4_096);
    fixture.succeed(done -> fixture.engine.alterTable(TABLE, quiet, done));
    flush(IntStream.range(0, 200).mapToObj(this::row).toList());
    List<Integer> keys =
        IntStream.range(0, ROWS)
            .boxed()
            .sorted(Comparator.comparing(key -> token("key" + key)))
            .toList();
    for (int first = 0; first < ROWS; first += ROWS / 8) {
      flush(
          keys.subList(first, first + ROWS / 8).stream()
              .map(key -> key < 200 ? deletion(key) : row(key))
              .toList());
    }
    fixture.purgeRule =
        (_, _, nowSeconds) -> PurgeRule.Horizon.of(new Purge(nowSeconds + 1, Long.MAX_VALUE));
    fixture.host.disk().capacity(usedBytes() * 3 / 2);
  }

  /** Begins to merge everything, and waits for the end of the first stage. */
  private void awaitFirstStage() {
    maintenance.configure(new CompactionOptions(1, 100_000, 0.8, 64));
    maintenance.compact(TABLE, Callback.ended(() -> {}));
    fixture.world.runUntil(() -> maintenance.stats().writtenBytes() > 0, 600 * SECOND);
    assertThat(maintenance.stats().writtenBytes()).isPositive();
    assertThat(maintenance.stats().completed()).isZero();
  }

  private void assertDeleted() {
    for (int key = 0; key < 400; key++) {
      assertThat(fixture.value("key" + key) == null).as("key%d", key).isEqualTo(key < 200);
    }
  }

  @Test
  void deletedRowsStayDeletedBetweenTwoStagesAndAfterACrash() throws IOException {
    deleteInFragments();
    awaitFirstStage();
    assertDeleted();
    fixture.host.crash();
    fixture.reopen();
    assertDeleted();
    for (int merges = 0; merges < 2; merges++) {
      fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    }
    assertDeleted();
    assertThat(fixture.stats(TABLE).tombstones()).isZero();
  }

  /** Negative control: a stage purges as if the old SSTable, which stays, were gone with it. */
  @Test
  void aPurgeThatIgnoresAnInputThatStaysIsDetected() {
    deleteInFragments();
    fixture.breakPurgeLimit((_, memtablesMicros, _, _) -> memtablesMicros);
    awaitFirstStage();
    assertThatThrownBy(this::assertDeleted).isInstanceOf(AssertionError.class);
  }

  /** The stage has also copied rows of another input, which a later stage would delete. */
  @Test
  void aMergeEndsWhenOneOfItsStagesHadNoEffect() throws IOException {
    deleteInFragments();
    flush(IntStream.range(ROWS, ROWS + 200).mapToObj(this::row).toList());
    Path first = fixture.files("/2.sst").getFirst();
    maintenance.configure(new CompactionOptions(1, 100_000, 0.8, 8));
    maintenance.compact(TABLE, Callback.ended(() -> {}));
    fixture.world.runUntil(() -> maintenance.stats().readBytes() > 1_000_000, 600 * SECOND);
    // The stage has read this block already. A read finds the damage, and quarantines the file.
    fixture.host.disk().flipBit(first, 800);
    List<String> keys =
        IntStream.range(0, ROWS + 200)
            .mapToObj(key -> "key" + key)
            .sorted(Comparator.comparing(EngineFixture::token))
            .toList();
    keys.stream().limit(3).forEach(key -> fixture.read(TABLE, key));
    fixture.world.runFor(600 * SECOND);
    assertThat(fixture.stats(TABLE).quarantinedCount()).isEqualTo(1);
    assertThat(maintenance.stats().failed()).isZero();
    assertThat(fixture.files("/tables/")).as("the last flush").anyMatch(f -> f.endsWith("10.sst"));
  }

  @Test
  void theLimitOfGarbageFallsAsTheDiskFills() {
    assertThat(
            IntStream.of(0, 25, 40, 50, 80, 90, 100)
                .mapToObj(
                    used -> Math.round(100 * new DiskSpace(100 - used, 100).allowedGarbage())))
        .containsExactly(100L, 100L, 55L, 25L, 10L, 5L, 5L);
  }
}

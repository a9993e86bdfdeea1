package io.quorate.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.compaction.Maintenance;
import io.quorate.sstable.row.CellKeys;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentValidator;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RandomFragments;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.RangeSums;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies random operations to a {@link CrashingEngine} and to a {@link ModelTable}, and compares
 * the results.
 */
final class EngineModel {
  private static final UUID HOST = new UUID(5, 5);

  /** The size limit of a mutation with the smallest segments of the commit log. */
  private static final int LEAST_MUTATION_LIMIT = 2_048;

  private final Random random;
  private final String name;
  private final RandomOptions randomOptions;
  private final RandomFragments fragments;
  private final boolean exact;
  private final boolean damaging;
  private final CrashingEngine tested;
  private final ModelTable model = new ModelTable();
  private UUID tableId = new UUID(0x51, 0x52);
  private long truncations;
  private TableSettings settings;

  /** The data of the last snapshot. */
  private Map<RangePosition, List<byte[]>> kept = Map.of();

  /** The number of answers with a partial row, and of pages that began inside a row. */
  int partialAnswers;

  int continuedRows;

  private int snapshots;
  private boolean keptIsWhole;

  /** The kind of the comparison, and the faults of a run. */
  record Setting(
      boolean exact,
      boolean damaging,
      UnaryOperator<FileSystem> disk,
      Consumer<StorageEngine> prepare) {

    /** Compares all bytes, tombstones included. */
    static final Setting EXACT = new Setting(true, false, files -> files, engine -> {});

    /** Compares the visible data only. Tombstones are purged as early as possible. */
    static final Setting PURGING = new Setting(false, false, files -> files, engine -> {});

    /** Flips bits in SSTables. Reads and background work may fail, but never return wrong data. */
    static final Setting DAMAGING = new Setting(true, true, files -> files, engine -> {});

    Setting on(UnaryOperator<FileSystem> otherDisk) {
      return new Setting(exact, damaging, otherDisk, prepare);
    }

    /** Changes each engine after its start. */
    Setting with(Consumer<StorageEngine> change) {
      return new Setting(exact, damaging, disk, change);
    }
  }

  EngineModel(long seed, Setting setting) throws IOException {
    this.random = Seeds.random(seed);
    this.name = "seed " + seed;
    this.exact = setting.exact;
    this.damaging = setting.damaging;
    this.randomOptions = new RandomOptions(random, !exact);
    this.fragments = new RandomFragments(seed, 6).withLargeData();
    if (exact) {
      fragments.withBaseSeconds(4_000_000_000L);
    } else {
      fragments.withMonotoneTimestamps();
    }
    this.tested =
        new CrashingEngine(
            seed, random, randomOptions, setting.damaging, setting.disk, setting.prepare);
    this.settings = randomOptions.table();
    createTable();
  }

  SimulatedWorld world() {
    return tested.world;
  }

  int failedReads() {
    return tested.failedReads;
  }

  int damagedDictionaries() {
    return tested.damagedDictionaries;
  }

  void run(int steps) throws IOException {
    for (int i = 0; i < steps; i++) {
      step();
      if (!tested.isUp()) {
        restart();
      }
    }
    crash();
    checkEverything();
    checkRange();
  }

  private void step() throws IOException {
    switch (random.nextInt(32)) {
      case 0 -> tested.awaitOrGoOn(done -> tested.engine.flush(tableId, done));
      case 1 -> maintain();
      case 2 -> crash();
      case 3 -> tested.host.disk().losePowerAt(1 + random.nextInt(60));
      case 4 -> checkRange();
      case 5 -> {
        if (damaging) {
          damage();
        } else if (random.nextInt(4) == 0) {
          empty();
        }
      }
      case 6 -> keepOrBringBack();
      case 13 -> tested.world.runFor(random.nextInt(1_500_000_000));
      case 14 -> {
        if (!exact) {
          deleteBeforeWriting();
        }
      }
      case 7, 8, 9, 10 -> checkPartition(randomPosition());
      case 11, 12 -> checkSelectedCells(randomPosition());
      default -> apply(1 + random.nextInt(8));
    }
  }

  /** Mostly compacts first, because only the result of a compaction has a dictionary. */
  private void damage() throws IOException {
    if (random.nextInt(4) == 0
        || (tested.await(done -> tested.engine.flush(tableId, done))
            && tested.await(done -> tested.engine.maintenance().compact(tableId, done)))) {
      tested.flipABit();
    }
  }

  private void maintain() {
    Maintenance maintenance = tested.engine.maintenance();
    switch (random.nextInt(8)) {
      case 0 -> tested.awaitOrGoOn(done -> maintenance.verify(tableId, done));
      case 1 -> tested.awaitOrGoOn(done -> maintenance.upgrade(tableId, done));
      case 2, 3 -> tested.awaitOrGoOn(done -> maintenance.scrub(tableId, done));
      case 4 -> {
        settings = randomOptions.table();
        tested.awaitOrGoOn(done -> tested.engine.alterTable(tableId, settings, done));
      }
      case 5 -> tested.events.begun.forEach(StorageTask::cancel);
      default -> tested.awaitOrGoOn(done -> maintenance.compact(tableId, done));
    }
  }

  // ---- writes ----

  private RangePosition randomPosition() {
    // Tokens: the least, the greatest and some between. There are few keys.
    long token = random.nextInt(12) * 0x1555_5555_5555_5555L + Long.MIN_VALUE;
    byte[] key = new byte[1 + random.nextInt(2)];
    key[0] = (byte) random.nextInt(3);
    return new RangePosition(token, key, RowKeys.LOWEST);
  }

  private FragmentWriter fragmentAt(RangePosition at) {
    return new FragmentWriter().begin(tableId, at.token(), at.key());
  }

  /** Begins a write. The model does not know yet whether it takes effect. */
  private CrashingEngine.Write writeAt(RangePosition at, FragmentWriter fragment) {
    return writeAt(at, Mutation.of(fragment.finish()));
  }

  private CrashingEngine.Write writeAt(RangePosition at, Mutation mutation) {
    ModelTable.Partition partition = model.at(at);
    partition.unknown.add(mutation);
    return new CrashingEngine.Write(mutation, partition);
  }

  private void apply(int count) {
    if (!exact) {
      // Some of the data has expired already, and some will soon.
      fragments.withBaseSeconds(tested.nowSeconds() - 3);
    }
    List<CrashingEngine.Write> writes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      RangePosition at = randomPosition();
      FragmentWriter fragment = fragmentAt(at);
      fragments.write(fragment);
      Mutation whole = Mutation.of(fragment.finish());
      FragmentMerger parts = new FragmentMerger().begin();
      for (Mutation part : whole.split(LEAST_MUTATION_LIMIT)) {
        parts.add(ModelTable.fragment(part));
        writes.add(writeAt(at, part));
      }
      assertThat(parts.merge())
          .as(name + ": the parts of a mutation")
          .isEqualTo(new FragmentMerger().begin().add(ModelTable.fragment(whole)).merge());
    }
    tested.apply(writes);
  }

  /**
   * Writes a deletion before the data that it covers. The deletion is in an SSTable and the data in
   * a memtable when the deletion becomes purgeable.
   */
  private void deleteBeforeWriting() {
    RangePosition at = randomPosition();
    long writeMicros = fragments.nextTimestamp();
    long deletedSeconds = tested.nowSeconds() + 1;
    FragmentWriter deletion =
        fragmentAt(at).partitionDeletion(fragments.nextTimestamp(), deletedSeconds);
    tested.apply(List.of(writeAt(at, deletion)));
    if (!tested.isUp() || !tested.await(done -> tested.engine.flush(tableId, done))) {
      return;
    }
    FragmentWriter late =
        fragmentAt(at)
            .beginRow(RandomFragments.rowKey(1))
            .rowLiveness(writeMicros)
            .cell(1, null, writeMicros, new byte[] {9})
            .endRow();
    tested.apply(List.of(writeAt(at, late)));
    boolean inTime = tested.isUp() && tested.nowSeconds() <= deletedSeconds;
    if (inTime) {
      tested.world.runFor(5_000_000_000L);
      if (tested.await(done -> tested.engine.maintenance().compact(tableId, done))) {
        byte[] found = readAll(at);
        if (found != null) {
          assertSame(found, model.at(at).merged(), false, "a late write");
        }
      }
    }
    if (!tested.isUp()) {
      restartUnchecked();
    }
    if (!inTime) {
      // If the deletion was purged before the data came, the data stays.
      truncate();
    }
  }

  // ---- tables and snapshots ----

  private void createTable() {
    tested.await(done -> tested.engine.createTable(tableId, settings, 0, done));
  }

  /** Truncates the table, or drops it and creates another. */
  private void empty() {
    if (random.nextInt(3) > 0) {
      truncate();
      return;
    }
    UUID dropped = tableId;
    tableId = new UUID(0x51, tableId.getLeastSignificantBits() + 1);
    model.clear();
    keptIsWhole = false;
    if (tested.await(done -> tested.engine.dropTable(dropped, done))) {
      createTable();
    }
  }

  private void truncate() {
    // After a power loss it is unknown whether the truncation took effect, so it is repeated.
    long epoch = ++truncations;
    while (!tested.await(done -> tested.engine.truncate(tableId, epoch, done))) {
      restartUnchecked();
    }
    model.clear();
  }

  private void keepOrBringBack() {
    if (!keptIsWhole || random.nextInt(3) == 0) {
      keep();
    } else {
      bringBack();
    }
  }

  /** Makes a snapshot and deletes the previous one. */
  private void keep() {
    boolean hadOne = keptIsWhole;
    String before = "s" + snapshots;
    String next = "s" + ++snapshots;
    Map<RangePosition, List<byte[]>> now = model.kept();
    SnapshotManifest.Origin origin =
        new SnapshotManifest.Origin(
            HOST, "test", 1, List.of(), List.of(), SnapshotManifest.Schema.NONE);
    Snapshots.Request request =
        new Snapshots.Request(
            next,
            "",
            0,
            0,
            origin,
            Map.of(tableId, new Snapshots.Named("ks.t", List.of(TokenRange.ALL))));
    keptIsWhole =
        tested.<SnapshotManifest>succeeds(
            answer -> tested.engine.snapshots().create(request, answer));
    kept = now;
    if (keptIsWhole && hadOne) {
      tested.<String>succeeds(answer -> tested.engine.snapshots().clear(before, answer));
    }
  }

  /** Exports the snapshot and imports it, mostly into a table that was truncated before. */
  private void bringBack() {
    String snapshot = "s" + snapshots;
    Path directory = Path.of("/export");
    boolean exported =
        tested.<SnapshotExport.Exported>succeeds(answer ->
            tested
                .engine
                .snapshots()
                .export(
                    snapshot, Exports.inDirectory(tested.environment, directory), null, answer));
    if (!exported) {
      return;
    }
    // Imported rows could miss a tombstone that was purged, so the table must be empty.
    if (!exact || random.nextBoolean()) {
      truncate();
    }
    SnapshotImport.Target target =
        new SnapshotImport.Target(
            tableId, List.of(TokenRange.ALL), SnapshotImport.PurgedTombstones.IGNORED);
    SnapshotImport.Request request =
        new SnapshotImport.Request(
            Exports.inDirectory(tested.environment, directory),
            snapshot,
            any -> true,
            (from, any) -> target);
    boolean imported =
        tested.<SnapshotImport.Imported>succeeds(
            answer -> tested.engine.snapshots().importFrom(request, answer));
    if (imported) {
      model.bringBack(kept);
    } else if (!tested.isUp()) {
      restartUnchecked();
      truncate();
    } else if (!damaging) {
      truncate(); // the disk was full, maybe after a part of the import
    }
  }

  // ---- crashes ----

  private void crash() throws IOException {
    tested.host.crash();
    restart();
  }

  private void restartUnchecked() {
    tested.restart();
    createTable();
  }

  private void restart() throws IOException {
    restartUnchecked();
    checkEverything();
    if (exact) {
      writeUnknownOnceMore();
    } else {
      takeWhatIsFound();
    }
  }

  /**
   * Repeats a write whose outcome is unknown. This must do no harm, and the outcome is known
   * afterwards.
   */
  private void writeUnknownOnceMore() {
    List<CrashingEngine.Write> writes = new ArrayList<>();
    for (ModelTable.Partition partition : model.partitions().values()) {
      partition.unknown.forEach(m -> writes.add(new CrashingEngine.Write(m, partition)));
    }
    // A refusal says nothing about the first attempt, which may have taken effect.
    List<CrashingEngine.Write> refused = tested.apply(writes);
    for (int seconds = 0; !refused.isEmpty(); seconds++) {
      assertThat(seconds).as(name + ": seconds of overload").isLessThan(60);
      tested.world.runFor(1_000_000_000);
      refused = tested.apply(refused);
    }
    assertThat(tested.isUp()).as(name).isTrue();
  }

  /**
   * Takes the engine's data into the model. A write with an old timestamp may have come after its
   * tombstone was purged.
   */
  private void takeWhatIsFound() {
    model
        .partitions()
        .forEach((at, partition) -> {
          partition.unknown.clear();
          partition.acknowledged.clear();
          byte[] found = readAll(at);
          if (found != null) {
            partition.acknowledged.add(found);
          }
        });
  }

  // ---- checks ----

  private byte @Nullable [] readAll(RangePosition at) {
    ReadLimits all = ReadLimits.all(RowMerger.NEVER_SECONDS);
    ReadResult result = tested.readToEnd(tableId, at, all);
    // A planned power loss may come while this waits for the answer.
    assertThat(result != null || damaging || !tested.isUp()).as(name).isTrue();
    return result == null ? null : result.fragment();
  }

  private void assertSame(byte[] found, byte[] expected, boolean bytes, String what) {
    if (bytes) {
      assertThat(found).as(name + ": " + what).isEqualTo(expected);
    } else {
      long now = tested.nowSeconds();
      assertThat(ModelTable.visible(found, now, !exact))
          .as(name + ": " + what)
          .isEqualTo(ModelTable.visible(expected, now, !exact));
    }
  }

  /** Checks that the engine has all acknowledged updates, and no data that was never written. */
  private void checkEverything() {
    model
        .partitions()
        .forEach((at, partition) -> {
          byte[] found = readAll(at);
          if (found != null) {
            String what = "after a restart, token " + at.token();
            assertSame(partition.completed(found), partition.merged(), exact, what);
          }
        });
  }

  private ReadLimits randomLimits() {
    int from = random.nextInt(6);
    int to = from + 1 + random.nextInt(6 - from);
    byte[] row = RandomFragments.rowKey(from);
    List<Slice> slices =
        switch (random.nextInt(4)) {
          case 0 -> List.of(Slice.ALL);
          case 1 -> List.of(new Slice(row, RandomFragments.rowKey(to)));
          case 2 -> List.of(new Slice(row, RowKeys.after(row, 0, row.length)));
          default ->
              List.of(
                  new Slice(RowKeys.LOWEST, row),
                  new Slice(RandomFragments.rowKey(to), RowKeys.highest()));
        };
    int limit = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(4);
    return new ReadLimits(
        slices, random.nextBoolean(), random.nextBoolean(), limit, tested.nowSeconds());
  }

  private void checkPartition(RangePosition at) {
    ReadLimits limits = randomLimits();
    ReadResult result = tested.readToEnd(tableId, at, limits);
    if (result == null) {
      return;
    }
    ModelTable.Partition partition =
        model.partitions().getOrDefault(at, new ModelTable.Partition());
    ReadResult expected = partition.limited(limits);
    assertSame(result.fragment(), expected.fragment(), exact, limits.toString());
    assertThat(result.liveRows()).as(name).isEqualTo(expected.liveRows());
    if (exact) {
      assertThat(result.cut()).as(name).isEqualTo(expected.cut());
    }
  }

  /** Reads some elements and a column. Of large rows, the engine leaves other cells out. */
  private void checkSelectedCells(RangePosition at) {
    int from = random.nextInt(200);
    List<Slice> wanted =
        List.of(
            CellSelection.column(random.nextInt(5)),
            new Slice(
                CellKeys.ofElement(3, new byte[] {(byte) from}),
                CellKeys.ofElement(3, new byte[] {(byte) (from + 1 + random.nextInt(50))})));
    ReadLimits limits = randomLimits().withLiveRows(Integer.MAX_VALUE);
    ReadResult result = tested.readToEnd(tableId, at, limits.withCells(CellSelection.of(wanted)));
    if (result != null) {
      byte[] found = result.fragment();
      FragmentValidator.validate(found, 0, found.length);
      partialAnswers += FragmentReader.hasPartialRows(found) ? 1 : 0;
      byte[] all =
          model
              .partitions()
              .getOrDefault(at, new ModelTable.Partition())
              .limited(limits)
              .fragment();
      assertThat(ModelTable.knownCells(found, found, wanted, limits.nowSeconds()))
          .as("%s: %s of %s", name, wanted, limits)
          .isEqualTo(ModelTable.knownCells(all, found, wanted, limits.nowSeconds()));
    }
  }

  /** Reads the table or a part of it, page by page, and compares it with the model. */
  private void checkRange() {
    int pageRows = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(5);
    int partitionRows = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(3);
    boolean isInParts = partitionRows == Integer.MAX_VALUE && random.nextInt(4) > 0;
    CellSelection cells = isInParts ? CellSelection.IN_PARTS : CellSelection.WHOLE;
    int pageBytes = 1 << (4 + random.nextInt(14));
    long first = random.nextBoolean() ? Long.MIN_VALUE : randomPosition().token();
    long last = random.nextBoolean() ? Long.MAX_VALUE : randomPosition().token();
    ReadLimits limits =
        new ReadLimits(List.of(Slice.ALL), true, false, pageRows, tested.nowSeconds(), cells);
    RangeSums sums = new RangeSums(TokenRange.ALL, Purge.NONE);
    RangeSums expectedSums = new RangeSums(TokenRange.ALL, Purge.NONE);
    Map<RangePosition, List<byte[]>> found = new TreeMap<>();
    int shard = random.nextInt(tested.environment.shards().count());
    RangePosition from = RangePosition.startOf(first);
    while (from != null && from.token() <= last) {
      RangeCommand command =
          new RangeCommand(tableId, from, last, limits, partitionRows, pageBytes, Purge.NONE);
      List<byte[]> mappedKeys = new ArrayList<>();
      PartitionMapper recording =
          (token, key, rows) -> {
            mappedKeys.add(key);
            return rows.fragment();
          };
      RangePage page = tested.readPage(shard, command.mappedBy(recording));
      if (page == null) {
        return;
      }
      assertThat(mappedKeys)
          .as(name + ": a read that moves to the pool must not count a partition twice")
          .hasSameSizeAs(page.partitions());
      collect(page, from, found, sums);
      continuedRows += from.isInsideRow() ? 1 : 0;
      RangePosition resume = page.resume();
      assertThat(resume == null || resume.compareTo(from) > 0).as(name).isTrue();
      from = resume;
    }
    ReadLimits each =
        new ReadLimits(List.of(Slice.ALL), true, false, partitionRows, limits.nowSeconds());
    model
        .partitions()
        .forEach((at, partition) -> {
          if (at.token() >= first && at.token() <= last) {
            // A partition that is divided between pages may have one row more than the limit.
            FragmentMerger pieces = new FragmentMerger().begin();
            List<byte[]> none = List.of();
            List<byte[]> some = found.remove(at);
            (some == null ? none : some).forEach(pieces::add);
            byte[] expected = partition.limited(each).fragment();
            expectedSums.add(at.token(), at.key(), expected, at);
            boolean bytes = exact && partitionRows == Integer.MAX_VALUE;
            assertSame(pieces.merge(each).fragment(), expected, bytes, "range");
          }
        });
    assertThat(found).as(name + ": partitions that are not there").isEmpty();
    for (int part = 0;
        exact && partitionRows == Integer.MAX_VALUE && part < RangeSums.PARTS;
        part++) {
      assertThat(sums.sum(part)).as(name + ": checksum").isEqualTo(expectedSums.sum(part));
    }
  }

  private static void collect(
      RangePage page, RangePosition from, Map<RangePosition, List<byte[]>> found, RangeSums sums) {
    for (PartitionRows partition : page.partitions()) {
      long token = partition.token();
      byte[] key = partition.key();
      byte[] fragment = partition.fragment();
      FragmentValidator.validate(fragment, 0, fragment.length);
      found
          .computeIfAbsent(new RangePosition(token, key, RowKeys.LOWEST), at -> new ArrayList<>())
          .add(ModelTable.unmarked(fragment));
      sums.add(token, key, fragment, from);
    }
  }
}

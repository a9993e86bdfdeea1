package io.quorate.sstable.compaction;

import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableParts;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, tables take twice the disk space, or one bad sector costs a whole SSTable. */
class StrongCompressionTest {
  private static final int ROWS = 1_500;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final EngineFixture fixture = new EngineFixture(EngineFixture.SMALL, 1);
  private final SimulatedFileSystem disk = fixture.host.disk();

  StrongCompressionTest() throws IOException {}

  private static TableSettings settings(boolean allowsStrong, int blockBytes) {
    return new TableSettings(
        0.01,
        BlockCompression.LZ4,
        allowsStrong,
        blockBytes,
        864_000,
        true,
        SyncMode.DEFAULT,
        CompactionSettings.DEFAULT);
  }

  /** Words that repeat in the table, but rarely within a block. */
  private static String text(int row) {
    return new Random(row * 7_919L)
        .ints(16, 0, 200)
        .mapToObj(word -> Long.toString(new Random(word).nextLong() >>> 1, 36))
        .collect(Collectors.joining(" "));
  }

  private void loadText(boolean allowsStrong) {
    fixture.createTable(TABLE, settings(allowsStrong, 512));
    writeText(0);
  }

  private void writeText(int first) {
    IntStream.range(first, first + ROWS).forEach(row -> fixture.put("key" + row, text(row)));
    flush();
  }

  private void flush() {
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
    fixture.world.runFor(MINUTE_NANOS / 10);
  }

  private void compact() {
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    fixture.world.runFor(MINUTE_NANOS / 10);
  }

  private long diskBytes() {
    return fixture.stats(TABLE).diskBytes();
  }

  private List<Path> files() {
    return fixture.files("/tables/").stream()
        .filter(file -> file.toString().endsWith(".sst"))
        .toList();
  }

  private List<SSTable> sstables() throws IOException {
    List<SSTable> all = new ArrayList<>();
    for (Path file : files()) {
      all.add(SSTable.open(disk, file, 0, 0, new BlockCache(0), EngineFixture.PARTITIONER));
    }
    assertThat(all).isNotEmpty();
    return all;
  }

  /** Returns how many rows are refused. All others must be right. */
  private long refused() {
    return IntStream.range(0, ROWS)
        .filter(row -> {
          var read = fixture.read(TABLE, "key" + row);
          if (!read.hasFailed()) {
            assertThat(EngineFixture.value(read.value())).isEqualTo(text(row));
          }
          return read.hasFailed();
        })
        .count();
  }

  @Test
  void anSSTableThatLastsIsCompressedOnceWithoutAnOperator() throws IOException {
    loadText(true);
    long fresh = diskBytes();
    assertThat(sstables()).noneMatch(SSTable::isStrong);

    fixture.world.runFor(25 * MINUTE_NANOS);
    // The last flush may be too small to gain from it.
    assertThat(sstables()).anyMatch(sstable -> sstable.dictionary() != null);
    assertThat(diskBytes()).isLessThan(fresh / 2);
    assertThat(fixture.stats(TABLE).uncompressedBytes()).isGreaterThan(2 * diskBytes());
    assertThat(refused()).isZero();

    List<Path> compressed = files();
    fixture.world.runFor(25 * MINUTE_NANOS);
    assertThat(files()).isEqualTo(compressed);
  }

  /** The release before could not read the files. */
  @Test
  void aTableThatDoesNotAllowItNeverGetsIt() throws IOException {
    loadText(false);
    fixture.world.runFor(25 * MINUTE_NANOS);
    compact();
    assertThat(sstables()).noneMatch(SSTable::isStrong);

    fixture.succeed(done -> fixture.engine.alterTable(TABLE, settings(true, 512), done));
    compact();
    assertThat(sstables()).allMatch(SSTable::isStrong);
    fixture.snapshot("strong");

    fixture.succeed(done -> fixture.engine.alterTable(TABLE, settings(false, 512), done));
    fixture.succeed(done -> fixture.engine.maintenance().upgrade(TABLE, done));
    fixture.world.runFor(MINUTE_NANOS);
    assertThat(sstables()).noneMatch(SSTable::isStrong);

    fixture.truncate(TABLE);
    importSnapshot("strong", TokenRange.ALL);
    assertThat(sstables()).noneMatch(SSTable::isStrong);
    assertThat(refused()).isZero();
  }

  /** Otherwise a restore would need twice the space of its backup. */
  @Test
  void aPartOfAnImportedSSTableKeepsItsCompression() throws IOException {
    loadText(true);
    compact();
    long whole = diskBytes();
    fixture.snapshot("strong");
    fixture.truncate(TABLE);

    importSnapshot("strong", new TokenRange(0, Long.MAX_VALUE));

    assertThat(diskBytes()).isBetween(whole / 3, 2 * whole / 3);
  }

  private void importSnapshot(String name, TokenRange owned) {
    Exports exports = Exports.inDirectory(fixture.environment, Path.of("/export"));
    fixture
        .<SnapshotExport.Exported>run(
            answer -> fixture.engine.snapshots().export(name, exports, null, answer))
        .value();
    SnapshotImport.Target target =
        new SnapshotImport.Target(TABLE, List.of(owned), SnapshotImport.PurgedTombstones.IGNORED);
    SnapshotImport.Request request =
        new SnapshotImport.Request(exports, name, _ -> true, (_, _) -> target);
    fixture
        .<SnapshotImport.Imported>run(
            answer -> fixture.engine.snapshots().importFrom(request, answer))
        .value();
  }

  @Test
  void aDictionaryIsUsedAgainUntilAnOperatorCompacts() throws IOException {
    loadText(true);
    compact();
    long trained = sstables().getFirst().dictionary().trainedSeconds();
    List<Path> first = files();

    writeText(ROWS);
    fixture.world.runFor(25 * MINUTE_NANOS);
    assertThat(files()).isNotEqualTo(first);
    assertThat(sstables())
        .filteredOn(SSTable::isStrong)
        .allMatch(sstable -> sstable.dictionary().trainedSeconds() == trained);

    compact();
    assertThat(sstables()).allMatch(sstable -> sstable.dictionary().trainedSeconds() > trained);
  }

  @Test
  void regularReadingsTakeAFewBitsBesideTheirValues() {
    fixture.createTable(TABLE, settings(true, 4 << 10));
    long startSeconds = fixture.environment.clock().wallSeconds();
    int readings = 20_000;
    for (int row = 0; row < readings; ) {
      FragmentWriter rows =
          new FragmentWriter().begin(TABLE, EngineFixture.token("s"), EngineFixture.bytes("s"));
      for (int end = row + 50; row < end; row++) {
        long seconds = startSeconds + 10L * row;
        long micros = 1_000_000 * seconds;
        rows.beginRow(ByteBuffer.allocate(9).put((byte) 0x40).putLong(1_000 * seconds).array())
            .rowLiveness(micros, 86_400, seconds + 86_400)
            .expiringCell(1, null, micros, 86_400, seconds + 86_400, new byte[] {1})
            .endRow();
      }
      fixture.send(Mutation.of(rows.finish()));
      fixture.world.runFor(MINUTE_NANOS / 1_000);
    }
    flush();
    ReadLimits some = ReadLimits.all(startSeconds).withLiveRows(1_000);
    byte[] before = fixture.read(TABLE, "s", some).value().fragment();

    compact();

    assertThat(8 * diskBytes() / readings).as("bits of a row, with the index").isLessThan(12);
    assertThat(fixture.read(TABLE, "s", some).value().fragment()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({"first", "second", "section", "footer", "first index", "second footer"})
  @Tag("soak")
  void oneGoodCopyOfTheDictionarySavesAllRows(String parts) throws IOException {
    damage(parts);
    if (parts.equals("first") || parts.equals("second")) {
      assertThat(refused()).isZero();
      fixture.fail(done -> fixture.engine.maintenance().verify(TABLE, done));
      fixture.world.runFor(MINUTE_NANOS / 60);
    }
    assertThat(fixture.events.quarantined).hasSize(1);

    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));

    assertThat(refused()).isZero();
    assertThat(diskBytes()).isLessThan(fixture.stats(TABLE).uncompressedBytes() / 2);
  }

  @Test
  void withoutItsDictionaryAnSSTableIsRefused() throws IOException {
    damage("first second");
    assertThat(refused()).isEqualTo(ROWS);
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(refused()).isEqualTo(ROWS);
  }

  private void damage(String parts) throws IOException {
    loadText(true);
    compact();
    fixture.host.kill();
    Path file = files().getFirst();
    List<Long> positions = new ArrayList<>();
    for (String part : parts.split(" ")) {
      positions.add(
          switch (part) {
            case "first" -> SSTableParts.dictionaries(disk, file).getFirst();
            case "second" -> SSTableParts.dictionaries(disk, file).getLast();
            case "section" -> SSTableParts.section(disk, file, "dictionary");
            case "index" -> SSTableParts.section(disk, file, "index");
            default -> SSTableParts.footer(disk, file);
          });
    }
    for (long position : positions) {
      disk.flipBit(file, 8 * (position + 10));
    }
    fixture.reopen();
  }
}

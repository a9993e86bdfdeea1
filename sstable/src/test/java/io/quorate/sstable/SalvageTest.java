package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.SMALL;
import static io.quorate.sstable.EngineFixture.TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.file.SSTableParts;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, one bad sector at the end of a file costs all of its rows. */
class SalvageTest {
  private static final int ROWS = 300;

  private EngineFixture fixture;
  private Path file = Path.of("");

  @BeforeEach
  void begin() throws IOException {
    fixture = new EngineFixture(SMALL, 1);
  }

  private void write(BlockCompression compression) throws IOException {
    write(compression, 4096);
  }

  private void write(BlockCompression compression, int blockBytes) throws IOException {
    fixture.createTable(
        TABLE,
        new TableSettings(
            0.01,
            compression,
            false,
            blockBytes,
            864_000,
            true,
            SyncMode.DEFAULT,
            CompactionSettings.DEFAULT));
    for (int row = 0; row < ROWS; row++) {
      fixture.put("key" + row, value(row));
    }
    // A row that is larger than a block, and a deletion.
    fixture.put("large", "y".repeat(7_000) + new Random(1).nextLong());
    long now = fixture.environment.clock().wallSeconds();
    fixture.send(
        Mutation.of(
            new FragmentWriter()
                .begin(TABLE, EngineFixture.token("key7"), EngineFixture.bytes("key7"))
                .partitionDeletion(1_000_000, now)
                .finish()));
    fixture.world.runFor(1_000_000_000L);
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
    file = fixture.files(".sst").getFirst();
    fixture.world.runFor(1_000_000_000L); // the commit log is deleted
    fixture.host.kill();
  }

  private static String value(int row) {
    return row + "-" + Long.toHexString(new Random(row).nextLong()).repeat(6);
  }

  /** Returns how many rows are refused. All others must be right. */
  private int refused() {
    int refused = 0;
    for (int row = 0; row < ROWS; row++) {
      RecordingCallback<ReadResult, ReadFailure> read = fixture.read(TABLE, "key" + row);
      if (read.hasFailed()) {
        refused++;
      } else {
        assertThat(EngineFixture.value(read.value())).isEqualTo(row == 7 ? null : value(row));
      }
    }
    return refused;
  }

  enum Part {
    FILTER,
    STATISTICS,
    INDEX,
    FOOTER,
    END_AND_FOOTER,
    ALL,
    FILTER_PAGE,
    INDEX_PAGE
  }

  private void damage(Part part) throws IOException {
    SimulatedFileSystem disk = fixture.host.disk();
    long footer = SSTableParts.footer(disk, file);
    long filter = SSTableParts.section(disk, file, "filter");
    long end = SSTableParts.section(disk, file, "end");
    long statistics = SSTableParts.section(disk, file, "statistics");
    long index = SSTableParts.section(disk, file, "index");
    switch (part) {
      case FILTER -> disk.flipBit(file, 8 * (filter + 10));
      case STATISTICS -> disk.flipBit(file, 8 * (statistics + 30));
      case INDEX -> disk.flipBit(file, 8 * (index + 20));
      case FOOTER -> disk.flipBit(file, 8 * (footer + 3L));
      case END_AND_FOOTER -> {
        disk.flipBit(file, 8 * (end + 2));
        disk.flipBit(file, 8 * (footer + 3L));
      }
      case ALL -> disk.cutOff(file, filter);
      case FILTER_PAGE -> disk.flipBit(file, 8 * (SSTableParts.filterPage(disk, file) + 40));
      case INDEX_PAGE -> disk.flipBit(file, 8 * (SSTableParts.indexPage(disk, file, 0, 70) + 40));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FILTER, LZ4",
    "STATISTICS, LZ4",
    "INDEX, LZ4",
    "INDEX, NONE",
    "INDEX, ZSTD",
    "FOOTER, LZ4",
    "FOOTER, NONE",
    "ALL, LZ4",
  })
  void damageOutsideOfTheDataLosesNoRows(Part part, BlockCompression compression)
      throws IOException {
    write(compression);
    damage(part);
    fixture.reopen();
    assertThat(refused()).isEqualTo(ROWS);
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(fixture.events.begun.getLast().outcome()).contains("all was read");
    assertThat(refused()).isZero();
    assertThat(fixture.stats(TABLE).quarantinedCount()).isZero();
    assertThat(fixture.value("large")).hasSizeGreaterThan(7_000);
    fixture.succeed(done -> fixture.engine.maintenance().verify(TABLE, done));
    fixture.host.crash();
    fixture.reopen();
    assertThat(refused()).isZero();
  }

  /** A start does not read the pages. Their damage is found by the first who needs them. */
  @ParameterizedTest
  @CsvSource({
    "FILTER_PAGE, read", "FILTER_PAGE, verify", "FILTER_PAGE, scrub",
    "INDEX_PAGE, read", "INDEX_PAGE, verify", "INDEX_PAGE, scrub"
  })
  void aDamagedPageIsFoundLateAndLosesNoRows(Part part, String finder) throws IOException {
    write(BlockCompression.LZ4, 256);
    damage(part);
    fixture.reopen();
    assertThat(fixture.events.quarantined).isEmpty();
    if (!finder.equals("scrub")) {
      if (finder.equals("read")) {
        assertThat(refused()).isPositive();
      } else {
        fixture.fail(done -> fixture.engine.maintenance().verify(TABLE, done));
      }
      fixture.world.runFor(1_000_000_000L);
      assertThat(fixture.events.quarantined).hasSize(1);
    }
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(fixture.events.begun.getLast().outcome()).contains("all was read");
    assertThat(refused()).isZero();
    fixture.succeed(done -> fixture.engine.maintenance().verify(TABLE, done));
  }

  /** A file that is cut between two blocks must not pass for a complete file. */
  @Test
  void aFileThatEndsBeforeTheEndOfDataKeepsItsLastTokensRefused() throws IOException {
    write(BlockCompression.LZ4, 256);
    fixture.host.disk().cutOff(file, SSTableParts.indexPage(fixture.host.disk(), file, 0, 0));
    fixture.reopen();
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(refused()).isBetween(1, ROWS - 1);
  }

  /** When the end of the data is unknown, all tokens that may have followed stay refused. */
  @ParameterizedTest
  @EnumSource(names = "END_AND_FOOTER")
  void withoutAFooterTokensAfterTheDataStayRefused(Part part) throws IOException {
    write(BlockCompression.LZ4);
    damage(part);
    fixture.reopen();
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(refused()).isBetween(1, ROWS / 4);
  }

  @ParameterizedTest
  @EnumSource(names = {"FILTER", "INDEX", "FOOTER"})
  void damagedDataLosesOneBlockOrTheRestOfTheFile(Part part) throws IOException {
    write(BlockCompression.LZ4);
    damage(part);
    fixture.host.disk().flipBit(file, 8 * 8_000);
    fixture.reopen();
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    int lost = refused();
    // Without an index, the start of the next block is unknown.
    assertThat(lost).isBetween(1, part == Part.FILTER ? ROWS / 4 : ROWS - 20);
    fixture.host.crash();
    fixture.reopen();
    assertThat(refused()).as("it is not forgotten in a restart").isEqualTo(lost);
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(refused()).isEqualTo(lost);
  }

  @ParameterizedTest
  @CsvSource({"0", "100", "7000"})
  void aTruncatedFileKeepsItsRemainingRows(long bytes) throws IOException {
    write(BlockCompression.LZ4);
    fixture.host.disk().cutOff(file, bytes);
    fixture.reopen();
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));
    assertThat(refused())
        .isBetween(bytes < 5_000 ? ROWS : ROWS / 4, bytes < 5_000 ? ROWS : ROWS - 1);
  }

  /** Otherwise a later scrub would bring back rows whose tombstones were purged. */
  @Test
  void aQuarantinedFileDoesNotEscapeTheRemovalOfOldRows() throws IOException {
    write(BlockCompression.LZ4);
    damage(Part.FOOTER);
    fixture.reopen();
    assertThat(fixture.stats(TABLE).quarantinedCount()).isOne();

    List<TokenRange> all = List.of(new TokenRange(Long.MIN_VALUE, Long.MAX_VALUE));
    fixture.succeed(
        done -> fixture.engine.maintenance().removeOld(TABLE, all, Long.MAX_VALUE, done));
    fixture.succeed(done -> fixture.engine.maintenance().scrub(TABLE, done));

    assertThat(fixture.value("key1")).isNull();
  }
}

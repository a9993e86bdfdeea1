package io.quorate.sstable;

import static io.quorate.sstable.EngineFixture.TABLE;
import static io.quorate.sstable.EngineFixture.bytes;
import static io.quorate.sstable.EngineFixture.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.CellKeys;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.ColumnMapping;
import io.quorate.sstable.row.FragmentAssembler;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentRows;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a read of one element or one row pays for a whole collection or for all range
 * tombstones, or a large row is changed by an import. The tests damage the middle of an SSTable: a
 * read that needs it fails.
 */
class SplitRowsTest {
  private static final String KEY = "partition";
  private static final int COUNT = 20_000;

  private final EngineFixture fixture = new EngineFixture();

  SplitRowsTest() throws IOException {
    fixture.createTable(TABLE, TableSettings.DEFAULT);
  }

  private static byte[] key(int number) {
    return new byte[] {0x40, (byte) (number >>> 16), (byte) (number >>> 8), (byte) number};
  }

  private void write(Consumer<FragmentWriter> content) {
    FragmentWriter out = new FragmentWriter().begin(TABLE, token(KEY), bytes(KEY));
    content.accept(out);
    for (Mutation part : Mutation.of(out.finish()).split(8_000)) {
      List<ApplyOutcome> outcomes = fixture.send(part);
      fixture.world.runUntil(() -> !outcomes.isEmpty(), 60_000_000_000L);
      assertThat(outcomes).containsExactly(ApplyOutcome.APPLIED);
    }
  }

  /** Writes a row with a value in column 1 and maps in the columns 2 and 3. */
  private static void largeRow(FragmentWriter out, int valueColumn, int firstMap, int secondMap) {
    out.beginRow(key(0)).rowLiveness(5);
    for (int column = 1; column <= 3; column++) {
      if (column == valueColumn) {
        out.cell(column, null, 5, bytes("v"));
      }
      for (int i = 0; (column == firstMap || column == secondMap) && i < COUNT; i++) {
        out.cell(column, key(i), 5 + i % 2, bytes((column == firstMap ? "a" : "b") + i));
      }
    }
    out.endRow();
  }

  private void flushAndDamageMiddle() throws IOException {
    fixture.succeed(done -> fixture.engine.flush(TABLE, done));
    fixture.succeed(done -> fixture.engine.maintenance().compact(TABLE, done));
    Path file = fixture.files(".sst").getFirst();
    fixture.host.disk().flipBit(file, Byte.SIZE * fixture.stats(TABLE).diskBytes() / 2);
  }

  private RecordingCallback<ReadResult, ReadFailure> readRow(int row, CellSelection cells) {
    return fixture.read(
        TABLE, KEY, new ReadLimits(List.of(Slice.ofRow(key(row))), false, false, 1, 1, cells));
  }

  @Test
  void aReadOfOneElementSkipsTheOthers() throws IOException {
    write(out -> largeRow(out, 1, 2, 3));
    flushAndDamageMiddle();

    Slice last = Slice.ofRow(CellKeys.ofElement(3, key(COUNT - 1)));
    byte[] found = readRow(0, CellSelection.of(List.of(last))).value().fragment();
    assertThat(new String(found, StandardCharsets.ISO_8859_1)).contains("b" + (COUNT - 1));
    assertThat(found.length).isLessThan(2 * RowSizes.DEFAULT.firstBytes());

    assertThat(readRow(0, CellSelection.ALL).failure().reason())
        .isEqualTo(ReadFailure.Reason.DAMAGED);
  }

  @Test
  void aDeletedRowIsNotRead() throws IOException {
    write(out -> largeRow(out, 1, 2, 3));
    flushAndDamageMiddle();
    write(out -> out.beginRow(key(0)).rowDeletion(7, Integer.MAX_VALUE).endRow());

    assertThat(readRow(0, CellSelection.ALL).value().liveRows()).isZero();
  }

  private void writeRanges() {
    write(out -> {
      for (int i = 0; i < COUNT; i++) {
        out.rangeTombstone(key(3 * i), key(3 * i + 2), 10 + i, Integer.MAX_VALUE);
      }
      out.beginRow(key(3 * COUNT - 2)).rowLiveness(1).endRow();
      out.beginRow(key(3 * COUNT - 1)).rowLiveness(1).endRow();
    });
  }

  @Test
  void aReadOfOneRowSkipsTheOtherRangeTombstones() throws IOException {
    writeRanges();
    flushAndDamageMiddle();

    assertThat(readRow(3 * COUNT - 2, CellSelection.ALL).value().liveRows()).isZero();
    assertThat(readRow(3 * COUNT - 1, CellSelection.ALL).value().liveRows()).isOne();

    assertThat(fixture.read(TABLE, KEY).failure().reason()).isEqualTo(ReadFailure.Reason.DAMAGED);
  }

  @Test
  void rangeTombstonesCountAgainstTheEffortOfARead() throws IOException {
    writeRanges();
    FragmentRows all = new FragmentRows();
    byte[] fragment = fixture.read(TABLE, KEY).value().fragment();
    for (boolean reversed : new boolean[] {false, true}) {
      PartitionMerger merger = new PartitionMerger();
      merger.begin(1, Purge.NONE);
      all.reset(fragment, 0, fragment.length).addDeletionsTo(merger);
      ReadLimits limits = new ReadLimits(List.of(Slice.ALL), false, reversed, 1, 1);

      ReadResult result =
          new FragmentAssembler().assemble(merger, limits, 1 << 20, 100, RowSizes.DEFAULT);

      assertThat(result.cut()).isTrue();
      int ranges = 0;
      for (FragmentReader read = new FragmentReader().reset(result.fragment());
          read.next() != FragmentReader.Entry.END; ) {
        ranges++;
      }
      assertThat(ranges).isBetween(90, 101);
    }
  }

  @Test
  void anImportReordersTheColumnsOfALargeRow() {
    write(out -> largeRow(out, 1, 2, 3));
    fixture.snapshot("s");
    Path exported = Path.of("/export");
    fixture
        .<SnapshotExport.Exported>run(answer ->
            fixture
                .engine
                .snapshots()
                .export("s", Exports.inDirectory(fixture.environment, exported), null, answer))
        .value();
    fixture.truncate(TABLE);
    ColumnMapping reversed =
        new ColumnMapping(
            Map.of(
                1,
                new ColumnMapping.Target(3, 0),
                2,
                new ColumnMapping.Target(2, 0),
                3,
                new ColumnMapping.Target(1, 0)));
    SnapshotImport.Target target =
        new SnapshotImport.Target(
            TABLE,
            reversed,
            List.of(),
            List.of(TokenRange.ALL),
            SnapshotImport.PurgedTombstones.IGNORED);
    SnapshotImport.Request request =
        new SnapshotImport.Request(
            Exports.inDirectory(fixture.environment, exported),
            "s",
            any -> true,
            (from, any) -> target);

    fixture
        .<SnapshotImport.Imported>run(
            answer -> fixture.engine.snapshots().importFrom(request, answer))
        .value();

    FragmentWriter expected = new FragmentWriter().begin();
    largeRow(expected, 3, 2, 1);
    assertThat(Arrays.mismatch(readRow(0, CellSelection.ALL).value().fragment(), expected.finish()))
        .isEqualTo(-1);
  }
}

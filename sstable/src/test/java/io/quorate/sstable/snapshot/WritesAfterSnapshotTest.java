package io.quorate.sstable.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.EngineFixture;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotExport.Exported;
import io.quorate.sstable.snapshot.SnapshotImport.Imported;
import io.quorate.sstable.snapshot.SnapshotImport.PurgedTombstones;
import io.quorate.sstable.snapshot.SnapshotImport.Request;
import io.quorate.sstable.snapshot.SnapshotImport.Target;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.TableSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a restore from long logs loses writes, or runs out of memory or open files. */
class WritesAfterSnapshotTest {
  private final EngineFixture fixture = new EngineFixture(EngineFixture.SMALL, 1);
  private final List<UUID> tables = new ArrayList<>();
  private int reads;

  WritesAfterSnapshotTest() throws IOException {}

  /** A log that writes all keys, to the tables in turn, and then overwrites them. */
  private final class Log implements WritesAfterSnapshot {
    private final int keys;

    Log(int keys) {
      this.keys = keys;
    }

    @Override
    public List<Written> tables() {
      return tables.stream().map(id -> new Written(id, "ks." + id, target(id))).toList();
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public int read(StorageTask task, boolean skipDamaged, Sink sink) throws IOException {
      reads++;
      for (String value : List.of("old", "new")) {
        for (int key = 0; key < keys; key++) {
          sink.accept(
              fixture.mutation(tables.get(key % tables.size()), "key" + key, value.repeat(1_000)));
        }
      }
      return 0;
    }
  }

  private static Target target(UUID table) {
    return new Target(table, List.of(TokenRange.ALL), PurgedTombstones.IGNORED);
  }

  @ParameterizedTest
  @CsvSource({"1, 12000", "1000, 12000"})
  @Tag("soak")
  void longLogsLeaveFewFiles(int tableCount, int keys) {
    CompactionSettings none =
        new CompactionSettings(Map.of("class", "SizeTieredCompactionStrategy", "enabled", "false"));
    for (int i = 0; i < tableCount; i++) {
      tables.add(new UUID(8, i));
      fixture.createTable(tables.getLast(), TableSettings.DEFAULT.withCompaction(none));
    }
    fixture.createTable(EngineFixture.TABLE, TableSettings.DEFAULT);
    fixture.snapshot("s");
    Snapshots snapshots = fixture.engine.snapshots();
    Exports exports = Exports.inDirectory(fixture.environment, Path.of("/backup"));
    fixture.<Exported>run(answer -> snapshots.export("s", exports, null, answer)).value();

    Request request =
        new Request(
            exports,
            "s",
            name -> false,
            (origin, name) -> target(EngineFixture.TABLE),
            false,
            false,
            new Log(keys));
    fixture.<Imported>run(answer -> snapshots.importFrom(request, answer)).value();

    assertThat(reads).isEqualTo(1);
    assertThat(fixture.files(".sst").size()).isBetween(tableCount, 14 * tableCount);
    for (int key = 0; key < keys; key += 7) {
      assertThat(fixture.value(tables.get(key % tableCount), "key" + key)).startsWith("new");
    }
  }
}

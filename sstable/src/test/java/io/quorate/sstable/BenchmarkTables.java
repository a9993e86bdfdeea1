package io.quorate.sstable;

import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.TableSettings;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Writes and deletes the SSTables of benchmarks. */
final class BenchmarkTables {
  private BenchmarkTables() {}

  /** Writes an SSTable as a flush does. */
  static void flush(FileSystem files, Path path, Memtable memtable) throws IOException {
    write(files, path, List.of(memtable.scanCursor()));
  }

  /** Writes an SSTable as compaction does. */
  static void write(FileSystem files, Path path, List<EntryCursor> sources) throws IOException {
    SSTableSeries out = series(files, path);
    new PartitionCopy(sources, out, _ -> true).copy(() -> false);
    takePlace(files, path, out.finish());
  }

  private static SSTableSeries series(FileSystem files, Path path) throws IOException {
    Path directory = Objects.requireNonNull(path.getParent(), "a table has a directory");
    TableManifest manifest = new TableManifest(new UUID(1, 1), TableSettings.DEFAULT, 0, List.of());
    Table table = new Table(files, directory, manifest, Version.EMPTY);
    TableFiles tables =
        new TableFiles(
            new SimulatedWorld(1).addHost("node", 1).boot().withFiles(files),
            directory,
            BenchmarkRows.PARTITIONER,
            new TableFiles.Limits(0, 8 << 20, 0, RowSizes.DEFAULT),
            new StorageEvents() {});
    tables.numbers().exclude(1_000_000);
    return tables.newTables(table);
  }

  private static void takePlace(FileSystem files, Path path, List<SSTable> written)
      throws IOException {
    SSTable table = written.getFirst();
    table.release();
    files.rename(table.path(), path);
  }

  static void deleteAll(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}

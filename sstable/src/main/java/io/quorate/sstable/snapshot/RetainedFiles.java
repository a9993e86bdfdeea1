package io.quorate.sstable.snapshot;

import io.quorate.environment.Environment;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The present SSTables of some tables, as the source of a {@link SnapshotImport} into other tables.
 * They stay in their directories until they are released. Immutable.
 */
public final class RetainedFiles {
  private final Environment environment;
  private final TableFiles tableFiles;
  private final Path directory;
  private final Map<UUID, Version> versions = new HashMap<>();

  /**
   * @param directory has the directories of all tables
   */
  public RetainedFiles(
      Environment environment, TableFiles tableFiles, Path directory, Collection<UUID> tables) {
    this.environment = environment;
    this.tableFiles = tableFiles;
    this.directory = directory;
    for (UUID id : tables) {
      Table table = tableFiles.tables().get(id);
      versions.put(id, table == null ? Version.EMPTY : table.retainVersion());
    }
  }

  /**
   * Describes SSTables without reading them, so their checksums are 0.
   *
   * @param epoch see {@link DataFile#uploadedBy}
   */
  public static List<DataFile> describe(Version version, long epoch) {
    List<DataFile> all = new ArrayList<>();
    for (SSTable sstable : version.tables()) {
      TokenRange tokens = sstable.tokens();
      long bytes = sstable.fileBytes();
      all.add(
          new DataFile(sstable.number(), bytes, 0, tokens.first(), tokens.last(), false, epoch));
    }
    for (TableManifest.Listed aside : version.quarantined()) {
      all.add(new DataFile(aside.number(), 0, 0, aside.minToken(), aside.maxToken(), true, 0));
    }
    return all;
  }

  public List<DataFile> of(UUID table) {
    return describe(versions.getOrDefault(table, Version.EMPTY), 0);
  }

  /** Returns the files as a folder with one snapshot, whose tables have the files {@link #of}. */
  public Exports asExports(SnapshotManifest manifest) {
    return Exports.ofLocal(environment, directory, _ -> List.of(manifest));
  }

  public void release() {
    versions.values().forEach(version -> tableFiles.release(version.tables()));
  }
}

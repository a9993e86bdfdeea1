package io.quorate.node.backup;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.metadata.KeptBackup;
import io.quorate.node.api.SnapshotAnswers.BackupManifest;
import io.quorate.sstable.maintenance.SnapshotManifest;
import io.quorate.sstable.maintenance.SnapshotManifest.DataFile;
import io.quorate.sstable.maintenance.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads all objects of a backup, and compares them with their checksums. Owned by one thread; all
 * methods block.
 */
final class BackupCheck {
  private static final int MAX_PROBLEMS = 100;
  private static final int READ_BYTES = 1 << 20;

  private final BackupFolder folder;
  private final BackupId id;
  private final StorageTask task;
  private final ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
  private final List<String> problems = new ArrayList<>();
  private final Map<UUID, Set<DataFile>> damagedFiles = new TreeMap<>();

  BackupCheck(BackupFolder folder, BackupId id, StorageTask task) {
    this.folder = folder;
    this.id = id;
    this.task = task;
  }

  /**
   * Returns a line for each of the first objects that are damaged or missing.
   *
   * @throws IOException when the store fails. That says nothing about the backup
   */
  List<String> run() throws IOException {
    BackupManifest manifest;
    try {
      manifest = folder.manifest(id);
    } catch (CorruptFileException e) {
      return List.of(FileFailure.describe(e));
    }
    task.begin(manifest.bytes());
    for (UUID host : BackupFolder.hosts(manifest)) {
      try {
        for (SavedTable table : folder.export(host, id).tables()) {
          for (DataFile file : table.files()) {
            check(host, table, file);
          }
        }
      } catch (CorruptFileException e) {
        add(FileFailure.describe(e));
      }
    }
    return problems;
  }

  private void add(String problem) {
    if (problems.size() < MAX_PROBLEMS) {
      problems.add(problem);
    }
  }

  private void check(UUID host, SavedTable table, DataFile file) throws IOException {
    String key = folder.exports().fileKey(host, table, file);
    String problem = file.missing() ? null : problem(key, file);
    if (problem != null) {
      add(folder.store().describe(key) + " of " + table.name() + ": " + problem);
      damagedFiles.computeIfAbsent(host, any -> new HashSet<>()).add(file);
    }
  }

  private @Nullable String problem(String key, DataFile expected) throws IOException {
    try (StoredFile object = folder.store().open(key)) {
      if (object.size() != expected.bytes()) {
        return "it has " + object.size() + " bytes instead of " + expected.bytes();
      }
      CRC32C crc = new CRC32C();
      for (long position = 0; position < expected.bytes(); position += buffer.limit()) {
        task.failIfCancelled();
        object.readFully(
            buffer.clear().limit((int) Math.min(READ_BYTES, expected.bytes() - position)),
            position);
        crc.update(buffer.position(0));
        task.advance(buffer.limit());
      }
      return (int) crc.getValue() == expected.crc() ? null : "its checksum is wrong";
    } catch (NoSuchFileException absent) {
      return "it is missing";
    } catch (CorruptFileException e) {
      return "its header is damaged";
    }
  }

  /** Returns the numbers of the checked backup, and of the others that have its damaged files. */
  List<Long> affected(List<KeptBackup> kept) throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (KeptBackup backup : kept) {
      if (backup.number() == id.number() || (!backup.isDamaged() && hasDamagedFile(backup))) {
        numbers.add(backup.number());
      }
    }
    return numbers;
  }

  private boolean hasDamagedFile(KeptBackup backup) throws IOException {
    for (Map.Entry<UUID, Set<DataFile>> ofHost : damagedFiles.entrySet()) {
      SnapshotManifest export;
      try {
        export = folder.exports().manifest(ofHost.getKey(), BackupId.of(backup).toString());
      } catch (CorruptFileException e) {
        return true;
      }
      if (export != null
          && export.tables().stream()
              .flatMap(table -> table.files().stream())
              .anyMatch(ofHost.getValue()::contains)) {
        return true;
      }
    }
    return false;
  }
}

package io.quorate.backup;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads all objects of a backup, and compares them with their checksums. It works in small steps,
 * between which the caller can pause. Owned by one thread at a time; all methods block.
 *
 * <p>An {@link IOException} means that the store fails. That says nothing about the backup. A cold
 * object is a problem, but no damage: it can be thawed.
 */
final class BackupCheck {
  private static final int MAX_PROBLEMS = 100;
  private static final int STEP_BYTES = 1 << 20;

  private final BackupFolder folder;
  private final BackupId id;
  private final StorageTask task;
  private final ByteBuffer buffer = ByteBuffer.allocate(STEP_BYTES);
  private final Queue<UUID> unreadHosts = new ArrayDeque<>();
  private final Queue<Expected> unreadFiles = new ArrayDeque<>();
  private final List<String> problems = new ArrayList<>();
  private final Map<UUID, Set<DataFile>> damagedFiles = new TreeMap<>();

  private boolean isDamaged;

  // The file in progress, which is the first unread one.
  private @Nullable StoredFile object;
  private final CRC32C crc = new CRC32C();
  private long position;

  private record Expected(UUID host, SavedTable table, DataFile file) {}

  BackupCheck(BackupFolder folder, BackupId id, StorageTask task) throws IOException {
    this.folder = folder;
    this.id = id;
    this.task = task;
    try {
      BackupManifest manifest = folder.manifest(id);
      unreadHosts.addAll(BackupFolder.hosts(manifest));
      task.begin(manifest.bytes());
    } catch (CorruptFileException | ColdObjectException e) {
      add(e);
    }
  }

  long number() {
    return id.number();
  }

  boolean isDone() {
    return unreadHosts.isEmpty() && unreadFiles.isEmpty();
  }

  /** Returns a line for each of the first objects that are damaged, missing or cold. */
  List<String> problems() {
    return List.copyOf(problems);
  }

  /** Returns whether an object is damaged or missing. */
  boolean isDamaged() {
    return isDamaged;
  }

  private void add(IOException problem) {
    add(FileFailure.describe(problem), problem instanceof CorruptFileException);
  }

  private void add(String problem, boolean isDamage) {
    isDamaged |= isDamage;
    if (problems.size() < MAX_PROBLEMS) {
      problems.add(problem);
    }
  }

  /** Reads the next export, or the next bytes of a file. Returns the number of these bytes. */
  long step() throws IOException {
    Expected next = unreadFiles.peek();
    if (next == null) {
      readExport(unreadHosts.remove());
      return 0;
    }
    String key = folder.exports().fileKey(next.host(), next.table(), next.file());
    long before = task.doneBytes();
    String problem;
    try {
      problem = read(key, next.file());
    } catch (NoSuchFileException absent) {
      problem = "it is missing";
    } catch (CorruptFileException e) {
      problem = "its header is damaged";
    } catch (ColdObjectException e) {
      add(e);
      endFile();
      return 0;
    } catch (IOException e) {
      endFile();
      throw e;
    }
    if (problem != null) {
      add(folder.store().describe(key) + " of " + next.table().name() + ": " + problem, true);
      damagedFiles.computeIfAbsent(next.host(), any -> new HashSet<>()).add(next.file());
    }
    if (problem != null || position == next.file().bytes()) {
      endFile();
    }
    return task.doneBytes() - before;
  }

  private void readExport(UUID host) throws IOException {
    try {
      for (SavedTable table : folder.export(host, id).tables()) {
        table.files().stream()
            .filter(file -> !file.missing())
            .forEach(file -> unreadFiles.add(new Expected(host, table, file)));
      }
    } catch (CorruptFileException | ColdObjectException e) {
      add(e);
    }
  }

  /** Reads the next bytes of a file. Returns its problem; null if there is none so far. */
  private @Nullable String read(String key, DataFile expected) throws IOException {
    task.failIfCancelled();
    if (object == null) {
      object = folder.store().open(key);
      if (object.size() != expected.bytes()) {
        return "it has " + object.size() + " bytes instead of " + expected.bytes();
      }
    }
    int count = (int) Math.min(STEP_BYTES, expected.bytes() - position);
    object.readFully(buffer.clear().limit(count), position);
    crc.update(buffer.position(0));
    position += count;
    task.advance(count);
    return position < expected.bytes() || (int) crc.getValue() == expected.crc()
        ? null
        : "its checksum is wrong";
  }

  private void endFile() throws IOException {
    try (StoredFile _ = object) {
      unreadFiles.remove();
      object = null;
      crc.reset();
      position = 0;
    }
  }

  /** Returns the numbers of the backups that have a damaged file, and are not marked yet. */
  List<Long> affected(List<KeptBackup> kept) throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (KeptBackup backup : kept) {
      if (!backup.isDamaged() && hasDamagedFile(backup)) {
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
      } catch (ColdObjectException _) {
        continue;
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

package io.quorate.backup;

import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.ObjectStore.Tier;
import io.quorate.environment.OtherVersionException;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.sstable.snapshot.RemovedWrites;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Uploads the snapshot of this node for a backup, in small steps, between which the caller can
 * pause. Several {@link Copier}s can work at once. All methods block.
 *
 * <p>A file is not uploaded, and not read either, if the store has a copy that is not cold, from
 * one of these:
 *
 * <ul>
 *   <li>the newest kept backup that has its table of this node. Never an older one: {@link
 *       BackupSweep} relies on that
 *   <li>an earlier attempt, or a backup that has failed since the last complete one
 * </ul>
 */
final class BackupUpload {
  private static final int STEP_BYTES = 1 << 20;

  private final BackupFolder folder;
  private final BackupState state;
  private final UUID host;
  private final SnapshotExport source;
  private final StorageTask task;

  /** The tables with the keys that their files have in the store, or will have. */
  private final List<SavedTable> tables = new ArrayList<>();

  /** The trusted files of this node in the store, by their keys. */
  private final Map<String, Tier> stored = new HashMap<>();

  private final Queue<Wanted> wanted = new ConcurrentLinkedQueue<>();
  private final AtomicInteger uploadedFiles = new AtomicInteger();
  private final AtomicReference<@Nullable IOException> firstFailure = new AtomicReference<>();

  private record Wanted(SavedTable table, DataFile file) {}

  /**
   * Finds the files that the store lacks.
   *
   * @param state one in which the backup runs
   */
  BackupUpload(
      BackupFolder folder, BackupState state, long number, SnapshotExport source, StorageTask task)
      throws IOException {
    this.folder = folder;
    this.state = state;
    this.source = source;
    this.task = task;
    this.host = source.manifest().origin().hostId();
    plan(number);
  }

  private String key(SavedTable table, DataFile file) {
    return folder.exports().fileKey(host, table, file);
  }

  private void plan(long number) throws IOException {
    SortedSet<Long> attempts = new TreeSet<>();
    for (BackupFolder.StoredCopy copy : folder.files(host)) {
      if (copy.uploadedBy() > state.distrustedNumber()) {
        stored.put(copy.key(), copy.tier());
        if (copy.uploadedBy() > state.settledNumber() && copy.uploadedBy() <= number) {
          attempts.add(copy.uploadedBy());
        }
      }
    }
    Map<DataFile, DataFile> earlier = stored.isEmpty() ? Map.of() : earlierFiles();
    for (SavedTable table : source.manifest().tables()) {
      List<DataFile> files = new ArrayList<>();
      for (DataFile file : table.files()) {
        DataFile copy = file.missing() ? file : earlier.get(file);
        if (copy == null || (!file.missing() && !isReadable(key(table, copy)))) {
          copy = leftByAttempt(table, file, attempts);
        }
        if (copy == null) {
          copy = file.inBackup(number);
          wanted.add(new Wanted(table, copy));
        }
        files.add(copy);
      }
      tables.add(new SavedTable(table.id(), table.name(), files, table.owned()));
    }
    task.begin(wanted.stream().mapToLong(each -> each.file().bytes()).sum());
  }

  private boolean isReadable(String key) throws IOException {
    Tier tier = stored.get(key);
    return tier != null && !folder.isCold(key, tier);
  }

  private @Nullable DataFile leftByAttempt(SavedTable table, DataFile file, Set<Long> attempts)
      throws IOException {
    for (long attempt : attempts) {
      String key = key(table, file.inBackup(attempt));
      if (isReadable(key) && !folder.store().hasOutdatedEncryption(key)) {
        return file.inBackup(attempt);
      }
    }
    return null;
  }

  /** Returns the copies in the newest kept backup of each table, by the files of this node. */
  private Map<DataFile, DataFile> earlierFiles() throws IOException {
    Map<DataFile, DataFile> copies = new HashMap<>();
    Set<UUID> seen = new HashSet<>();
    for (KeptBackup backup : state.kept().reversed()) {
      BackupId id = BackupId.of(backup);
      SnapshotManifest export;
      try {
        if (!BackupFolder.hosts(folder.manifest(id)).contains(host)) {
          continue;
        }
        export = folder.export(host, id);
        // All objects of an export have the master key of its manifest.
        if (folder
            .store()
            .hasOutdatedEncryption(folder.exports().manifestKey(host, id.toString()))) {
          break;
        }
      } catch (CorruptFileException
          | ColdObjectException
          | MissingKeyException
          | OtherVersionException
          | BackupFolder.Refusal e) {
        BackupMember.LOG.warn(
            "the files of backup {} are not used again: {}", id.name(), e.getMessage());
        break;
      }
      for (SavedTable table : export.tables()) {
        if (seen.add(table.id())) {
          table.files().forEach(file -> copies.put(file.inBackup(0), file));
        }
      }
      if (backup.request().hasAllKeyspaces()) {
        break;
      }
    }
    return copies;
  }

  /** Returns the number of files that no copier has begun. */
  int waitingFiles() {
    return wanted.size();
  }

  /** Returns the number of files that were uploaded completely. */
  int uploadedFiles() {
    return uploadedFiles.get();
  }

  /** Throws the first failure of a copier, if there is one. */
  void checkCopiers() throws IOException {
    IOException failure = firstFailure.get();
    if (failure != null) {
      throw failure;
    }
  }

  /** Writes the manifest, which makes the export complete. */
  void complete() throws IOException {
    SnapshotManifest local = source.manifest();
    source.complete(
        new SnapshotManifest(
            local.name(),
            local.series(),
            local.beganMillis(),
            local.createdMillis(),
            0,
            local.origin(),
            tables,
            RemovedWrites.NONE));
  }

  /** Uploads one file after the other. Owned by one thread. */
  final class Copier {
    private final ByteBuffer buffer = ByteBuffer.allocate(STEP_BYTES);
    private final CRC32C crc = new CRC32C();
    private @Nullable Wanted current;
    private @Nullable StoredFile in;
    private @Nullable StoredFile out;
    private long position;

    /** Takes the next file, unless one is in progress. Returns false if none is left. */
    boolean findWork() {
      current = current == null ? wanted.poll() : current;
      return current != null;
    }

    /**
     * Uploads the next bytes. An object appears only if its bytes have the checksum of the
     * snapshot.
     *
     * @return their number
     */
    int step() throws IOException {
      Wanted next = Objects.requireNonNull(current);
      DataFile file = next.file();
      if (in == null || out == null) {
        in = source.open(next.table(), file);
        out = folder.store().upload(key(next.table(), file), file.bytes());
        crc.reset();
        position = 0;
      }
      int count = (int) Math.min(STEP_BYTES, file.bytes() - position);
      in.readFully(buffer.clear().limit(count), position);
      crc.update(buffer.position(0).duplicate());
      out.write(buffer, position);
      position += count;
      task.advance(count);
      if (position == file.bytes()) {
        if ((int) crc.getValue() != file.crc()) {
          throw new CorruptFileException(
              Path.of(next.table().name(), file.number() + ".sst"), "its checksum is wrong");
        }
        out.sync();
        close();
        current = null;
        uploadedFiles.incrementAndGet();
      }
      return count;
    }

    /** Gives up its file. The other copiers complete theirs, which the next attempt can use. */
    void fail(IOException failure) {
      firstFailure.compareAndSet(null, failure);
      wanted.clear();
      try {
        close();
      } catch (IOException alsoFailed) {
        failure.addSuppressed(alsoFailed); // the next upload or a sweep aborts it
      }
    }

    private void close() throws IOException {
      try (StoredFile _ = in;
          StoredFile _ = out) {
        in = null;
        out = null;
      }
    }
  }
}

package io.quorate.backup;

import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.IoTask;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the objects that no backup needs, by one version of the {@link BackupState}. That version
 * may be old: garbage stays garbage. A sweep can be interrupted, and can run on several nodes at
 * once.
 *
 * <p>The order keeps each backup that has a manifest complete:
 *
 * <ol>
 *   <li>the manifests of the backups that were deleted or have failed
 *   <li>their exports, of all nodes
 *   <li>the files, and the uploads that nodes have not finished
 *   <li>the archived commit logs from before the oldest backup that keeps them
 * </ol>
 *
 * <p>A backup takes a file over only from the newest backup that has the same table of the same
 * node. So if one backup lacks a file, all later ones do, and a sweep reads few manifests:
 *
 * <pre>
 * backup 10 (deleted)   1@10  2@10
 * backup 20                   2@10  3@20     the first kept one from 10 on. 1@10 is garbage
 * backup 30                         3@20     is not read
 * </pre>
 *
 * <p>Owned by one thread. Public for the simulation, which sweeps by old versions.
 */
public final class BackupSweep {
  private final BackupFolder folder;
  private final ObjectStore store;
  private final BackupState state;
  private final NavigableMap<Long, KeptBackup> needed = new TreeMap<>();
  private final Map<Long, Set<UUID>> hostsByNumber = new HashMap<>();

  /** The failure to read a needed backup. The files that it may have stay. */
  private @Nullable IOException unreadable;

  public BackupSweep(BackupFolder folder, BackupState state) {
    this.folder = folder;
    this.store = folder.store();
    this.state = state;
    state.needed().forEach(backup -> needed.put(backup.number(), backup));
  }

  /**
   * Blocks.
   *
   * @param isUploading tells whether a node takes part in a backup now
   * @param checkReaders fails while another cluster reads the folder
   * @param mayBeFull true if earlier sweeps have failed. A store that takes no mark must still be
   *     freed, and it takes no new lease either
   */
  public void run(Predicate<UUID> isUploading, IoTask checkReaders, boolean mayBeFull)
      throws IOException {
    if (needed.isEmpty() && !folder.isOwnedBy(state)) {
      return; // this cluster has written nothing here
    }
    folder.checkOwner(state);
    List<BackupId> sealed = folder.backups();
    KeptBackup newest = state.newestWhole();
    if (newest != null && !sealed.contains(BackupId.of(newest))) {
      throw new IOException(folder + " is missing the newest backup, " + newest.name());
    }
    List<BackupId> garbage = sealed.stream().filter(this::isGarbage).toList();
    OptionalLong logsMillis =
        needed.values().stream()
            .filter(state::keepsLogsOf)
            .mapToLong(KeptBackup::createdMillis)
            .min();
    List<BackupId> withoutLogs =
        needed.values().stream()
            .filter(each -> each.createdMillis() < logsMillis.orElse(Long.MIN_VALUE))
            .map(BackupId::of)
            .toList();
    try {
      folder.markExpired(Objects.requireNonNull(state.folderId()), garbage, withoutLogs);
    } catch (IOException e) {
      if (!mayBeFull) {
        throw e;
      }
      BackupMember.LOG.warn("deleting old backups without a mark: {}", FileFailure.describe(e));
    }
    checkReaders.run();
    for (BackupId id : garbage) {
      store.delete(folder.manifestKey(id));
    }
    folder.unmark(this::isGarbage);
    List<UUID> hosts = folder.exports().hosts();
    for (UUID host : hosts) {
      deleteExports(host);
    }
    for (UUID host : hosts) {
      deleteFiles(host);
      if (!isUploading.test(host)) {
        store.abortUploads(folder.exports().backupsFolder(host));
      }
    }
    if (logsMillis.isPresent()) {
      new ArchivedLogs(folder.exports())
          .deleteBefore(1_000 * logsMillis.getAsLong() - ArchivedLogs.MARGIN_MICROS);
    }
    if (unreadable != null) {
      throw unreadable;
    }
  }

  /**
   * Aborts the unfinished uploads of nodes that are down or gone. A node that is up after all
   * retries its upload. Blocks.
   *
   * @param known nodes that may have no complete object yet, so that no listing shows them
   */
  void abortAbandonedUploads(Set<UUID> known, Predicate<UUID> isAlive) throws IOException {
    if (!folder.isOwnedBy(state) || folder.isUsedByOriginal(state)) {
      return;
    }
    Set<UUID> hosts = new TreeSet<>(known);
    hosts.addAll(folder.exports().hosts());
    for (UUID host : hosts) {
      if (!isAlive.test(host)) {
        store.abortUploads(folder.exports().key(host.toString()));
      }
    }
    // For all hosts, because the metadata lack a node that has given up its join. A live node
    // repeats a heartbeat whose upload was aborted.
    store.abortUploads(FolderHeartbeat.FOLDER);
  }

  private boolean isGarbage(BackupId id) {
    return state.hasEnded(id.number()) && !needed.containsKey(id.number());
  }

  private boolean includes(KeptBackup backup, UUID host) throws IOException {
    Set<UUID> hosts = hostsByNumber.get(backup.number());
    if (hosts == null) {
      hosts = Set.copyOf(BackupFolder.hosts(folder.manifest(BackupId.of(backup))));
      hostsByNumber.put(backup.number(), hosts);
    }
    return hosts.contains(host);
  }

  /** Returns whether a needed backup has left out a node that has uploaded objects for it. */
  private boolean wasLeftOut(long number, UUID host) throws IOException {
    KeptBackup backup = needed.get(number);
    try {
      return backup != null
          && backup.leftOut() > 0
          && !backup.isDamaged()
          && !includes(backup, host);
    } catch (CorruptFileException | ColdObjectException e) {
      unreadable = e;
      return false;
    }
  }

  private void deleteExports(UUID host) throws IOException {
    String parent = folder.exports().backupsFolder(host);
    for (String name : store.children(parent)) {
      BackupId id = BackupId.parse(name);
      if (id != null && (isGarbage(id) || wasLeftOut(id.number(), host))) {
        for (ObjectStore.Entry entry : store.list(parent + "/" + name)) {
          store.delete(entry.key());
        }
      }
    }
  }

  private void deleteFiles(UUID host) throws IOException {
    // The files that no needed backup has uploaded, by the first needed backup that may have them.
    NavigableMap<Long, List<BackupFolder.StoredCopy>> doubtful = new TreeMap<>();
    for (BackupFolder.StoredCopy file : folder.files(host)) {
      long number = file.uploadedBy();
      if (number <= state.settledNumber()
          && (!needed.containsKey(number) || wasLeftOut(number, host))) {
        doubtful.computeIfAbsent(next(number), any -> new ArrayList<>()).add(file);
      }
    }
    while (!doubtful.isEmpty()) {
      Map.Entry<Long, List<BackupFolder.StoredCopy>> first = doubtful.pollFirstEntry();
      KeptBackup backup = needed.get(first.getKey());
      try {
        List<BackupFolder.StoredCopy> undecided = deleteUnused(host, backup, first.getValue());
        if (!undecided.isEmpty()) {
          doubtful
              .computeIfAbsent(next(first.getKey()), any -> new ArrayList<>())
              .addAll(undecided);
        }
      } catch (CorruptFileException | ColdObjectException | MissingKeyException e) {
        unreadable = e;
      }
    }
  }

  /**
   * Deletes the files that a backup would have if they were still used.
   *
   * @param backup null if there is no later backup than those that have uploaded the files
   * @return the files of which the backup says nothing, because it lacks their node or keyspace
   */
  private List<BackupFolder.StoredCopy> deleteUnused(
      UUID host, @Nullable KeptBackup backup, List<BackupFolder.StoredCopy> files)
      throws IOException {
    if (backup != null && !includes(backup, host)) {
      return files;
    }
    List<SavedTable> tables =
        backup == null ? List.of() : folder.export(host, BackupId.of(backup)).tables();
    Set<UUID> tableIds = new HashSet<>();
    Set<String> used = new HashSet<>();
    for (SavedTable table : tables) {
      tableIds.add(table.id());
      table.files().forEach(file -> used.add(folder.exports().fileKey(host, table, file)));
    }
    // A table that a backup of all keyspaces lacks was dropped.
    boolean decidesAllTables = backup == null || backup.request().hasAllKeyspaces();
    List<BackupFolder.StoredCopy> undecided = new ArrayList<>();
    for (BackupFolder.StoredCopy file : files) {
      if (!decidesAllTables && !tableIds.contains(file.table())) {
        undecided.add(file);
      } else if (!used.contains(file.key())) {
        IrreversibleStep.OBJECTS_OF_BACKUPS.reached();
        store.delete(file.key());
      }
    }
    return undecided;
  }

  /** Returns the number of the next needed backup; {@link Long#MAX_VALUE} if there is none. */
  private long next(long number) {
    return Objects.requireNonNullElse(needed.higherKey(number), Long.MAX_VALUE);
  }
}

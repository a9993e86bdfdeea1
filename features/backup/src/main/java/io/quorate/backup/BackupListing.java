package io.quorate.backup;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.ListedBackup;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.OtherVersionException;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One list of the backups in a folder, with their owners and states. It finds the objects that are
 * missing or cut short, but only a {@link BackupCheck} reads them. All methods block.
 */
final class BackupListing {
  /** Each export costs a request. Older backups than those with so many exports are not checked. */
  private static final int CHECKED_EXPORTS = 100;

  private final BackupFolder folder;
  private final Set<BackupId> cold;
  private final Set<BackupId> broken = new HashSet<>();

  private BackupListing(BackupFolder folder, List<BackupId> sealed) throws IOException {
    this.folder = folder;
    this.cold = folder.cold(sealed, false);
  }

  /** Returns the backups, oldest first. Those of another cluster need no metadata. */
  static List<ListedBackup> of(BackupFolder folder, BackupState state) throws IOException {
    boolean isOwn = folder.isOwnAndReadable(state);
    List<BackupId> sealed = folder.backups();
    BackupListing listing = new BackupListing(folder, sealed);
    listing.findBroken(sealed.reversed());
    List<ListedBackup> listed = new ArrayList<>();
    if (isOwn) {
      for (KeptBackup each : state.kept()) {
        listed.add(listing.describe(each, sealed.contains(BackupId.of(each)), null));
      }
    } else {
      for (BackupId id : sealed) {
        listed.add(listing.describeFound(id, state.named(id.name())));
      }
    }
    return listed;
  }

  private void findBroken(List<BackupId> newestFirst) throws IOException {
    Map<UUID, List<BackupId>> byHost = new TreeMap<>();
    int exports = 0;
    for (int i = 0; i < newestFirst.size() && exports < CHECKED_EXPORTS; i++) {
      BackupId id = newestFirst.get(i);
      try {
        for (UUID host : BackupFolder.hosts(folder.manifest(id))) {
          byHost.computeIfAbsent(host, _ -> new ArrayList<>()).add(id);
          exports++;
        }
      } catch (CorruptFileException _) {
        broken.add(id);
      } catch (ColdObjectException | BackupFolder.Refusal _) {
        exports++; // a manifest that is cold, or from a newer release, is no damage
      }
    }
    for (Map.Entry<UUID, List<BackupId>> ofHost : byHost.entrySet()) {
      Map<String, Long> storedBytes = new HashMap<>();
      folder
          .store()
          .list(folder.exports().backupsFolder(ofHost.getKey()))
          .forEach(entry -> storedBytes.put(entry.key(), entry.storedBytes()));
      for (BackupId id : ofHost.getValue()) {
        if (lacksData(ofHost.getKey(), id, storedBytes)) {
          broken.add(id);
        }
      }
    }
  }

  private boolean lacksData(UUID host, BackupId id, Map<String, Long> storedBytes)
      throws IOException {
    Exports exports = folder.exports();
    try {
      for (SavedTable table : folder.export(host, id).tables()) {
        for (DataFile file : table.files()) {
          // An encrypted object is larger than its file.
          long bytes = storedBytes.getOrDefault(exports.fileKey(host, table, file), -1L);
          if (!file.missing() && bytes < file.bytes()) {
            return true;
          }
        }
      }
      return false;
    } catch (CorruptFileException _) {
      return true;
    } catch (ColdObjectException | MissingKeyException | OtherVersionException _) {
      return false; // this node cannot read the export, which is no damage
    }
  }

  /**
   * Describes a backup in a folder that this cluster does not own, or no longer owns.
   *
   * @param known this cluster's backup with the same name
   */
  private ListedBackup describeFound(BackupId id, @Nullable KeptBackup known) throws IOException {
    try {
      BackupManifest manifest = folder.manifest(id);
      boolean isThere = folder.hasExports(manifest);
      return known != null
              && known.number() == id.number()
              && known.createdMillis() == manifest.createdMillis()
          ? describe(known, isThere, null)
          : describe(BackupControl.kept(manifest), isThere, manifest.cluster());
    } catch (CorruptFileException | ColdObjectException | BackupFolder.Refusal unreadable) {
      BackupMember.LOG.warn("cannot list backup {}: {}", id.name(), unreadable.getMessage());
      String cluster = known == null ? "" : null;
      return new ListedBackup(id.name(), "UNREADABLE", 0, false, "", "", 0, 0, 0, 0, cluster);
    }
  }

  private ListedBackup describe(KeptBackup backup, boolean isThere, @Nullable String otherCluster) {
    BackupId id = BackupId.of(backup);
    return listed(backup, isThere && !broken.contains(id), cold.contains(id), otherCluster);
  }

  static ListedBackup listed(
      KeptBackup backup, boolean isThere, boolean isCold, @Nullable String otherCluster) {
    BackupRequest request = backup.request();
    // Only the owner knows the damage that its verifications have found.
    String whole = otherCluster == null ? "COMPLETE" : "UNVERIFIED";
    String intact = isCold ? "COLD" : request.acceptsGaps() ? "PARTIAL" : whole;
    return new ListedBackup(
        backup.name(),
        backup.isDamaged() || !isThere ? "DAMAGED" : intact,
        backup.createdMillis(),
        request.isScheduled(),
        request.keyspace(),
        request.table(),
        backup.nodes(),
        backup.nodes() + backup.leftOut(),
        backup.files(),
        backup.bytes(),
        otherCluster);
  }
}

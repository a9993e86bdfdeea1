package io.quorate.backup;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupNode;
import io.quorate.environment.Randomness;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.restore.SchemaRestore;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The last step of a backup: checks that a restore can read it, and writes its manifest. */
final class BackupSeal {
  private BackupSeal() {}

  /**
   * Blocks.
   *
   * @param progress called after each export
   */
  static BackupChange.Sealed seal(
      BackupFolder folder,
      ClusterMetadata metadata,
      RunningBackup backup,
      Randomness random,
      Runnable progress)
      throws IOException {
    BackupId id = BackupId.of(backup);
    SnapshotManifest first = folder.export(backup.exported().first(), id);
    checkRestorable(first, random);
    List<BackupNode> nodes = new ArrayList<>();
    long files = 0;
    long bytes = 0;
    for (UUID host : backup.exported()) {
      SnapshotManifest export = folder.export(host, id);
      files += export.fileCount();
      bytes += export.bytes();
      nodes.add(new BackupNode(host, metadata.addressOf(host), true, null));
      progress.run();
    }
    backup
        .leftOut()
        .forEach(
            (host, why) -> nodes.add(new BackupNode(host, metadata.addressOf(host), false, why)));

    BackupRequest request = backup.request();
    folder.checkOwner(metadata.backups());
    folder.seal(
        new BackupManifest(
            BackupFolder.VERSION,
            id.name(),
            id.number(),
            first.origin().cluster(),
            Instant.ofEpochMilli(backup.createdMillis()).toString(),
            backup.createdMillis(),
            first.origin().epoch(),
            request.keyspace(),
            request.table(),
            request.isScheduled(),
            request.acceptsGaps(),
            first.tableNames(),
            files,
            bytes,
            List.copyOf(backup.keyIds()),
            nodes,
            BackupFolder.checksum(backup.createdMillis(), nodes)));
    return new BackupChange.Sealed(id.number(), files, bytes);
  }

  /** Plans the restore of an export into an empty cluster, from the bytes that were written. */
  private static void checkRestorable(SnapshotManifest export, Randomness random)
      throws IOException {
    SavedSchema schema = SavedSchema.read(export.origin(), null, null);
    List<KeyspaceMetadata> keyspaces = new ArrayList<>();
    for (KeyspaceMetadata keyspace : schema.keyspaces().values()) {
      // A keyspace can name a data centre that is gone. The operator then chooses its replication.
      keyspaces.add(keyspace.withReplication(new Replication.Simple(1)));
    }
    List<String> problems =
        new ArrayList<>(
            new SchemaRestore(keyspaces, ClusterMetadata.EMPTY, random::nextUuid).conflicts());
    for (SavedTable table : export.tables()) {
      if (schema.table(table.name()) == null) {
        problems.add("it is missing the schema of " + table.name());
      }
    }
    if (!problems.isEmpty()) {
      throw new BackupFolder.Refusal(
          "the backup could not be restored: " + String.join("; ", problems));
    }
  }
}

package io.quorate.node.api;

import io.quorate.node.api.Json.Inline;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The answers about snapshots and backups. */
public interface SnapshotAnswers {

  /** {@code /v1/snapshot}. */
  record Created(String snapshot, @Inline Contents contents) {}

  /** The time of expiry is 0 for a snapshot that never expires. */
  record Contents(
      String series,
      long createdMillis,
      long expiresMillis,
      long epoch,
      List<String> tables,
      int files,
      long bytes) {}

  /** An element of {@code /v1/snapshots}. A damaged snapshot has only a name and a state. */
  record ListedSnapshot(String snapshot, String state, @Inline @Nullable Intact intact) {}

  record Intact(@Inline Contents contents, long ownBytes, long newBytes) {}

  /** {@code /v1/snapshots/clear}. */
  record Cleared(String snapshot) {}

  /** {@code /v1/snapshots/verify}. */
  record Verified(String snapshot, List<String> problems) {}

  /** {@code /v1/snapshots/export}. */
  record Exported(String snapshot, int files, long bytes, int copiedFiles, long copiedBytes) {}

  /** {@code /v1/backups}. */
  record Backups(String directory, List<ListedBackup> backups) {}

  record ListedBackup(
      String backup,
      String state,
      long createdMillis,
      int nodes,
      int clusterNodes,
      List<String> tables,
      int files,
      long bytes) {}

  /** {@code GET /v1/backup}. The exports are the host IDs of those that the node finds. */
  record FoundBackup(
      String directory,
      @Nullable BackupManifest manifest,
      List<UUID> exports,
      List<String> keyspaces,
      int tables,
      boolean ownExportSuffices) {}

  /** {@code POST /v1/backup}, and the file that marks a backup as complete. */
  record BackupManifest(
      String backup,
      String cluster,
      String created,
      long epoch,
      List<String> tables,
      List<BackupNode> nodes) {}

  record BackupNode(UUID hostId, String address, boolean backedUp) {}

  /** {@code /v1/backup/schema}: the number of changes that are left for the next request. */
  record SchemaProgress(int left, List<String> notes, List<String> differences) {}
}

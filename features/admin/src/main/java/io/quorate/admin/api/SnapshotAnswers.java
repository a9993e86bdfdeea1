package io.quorate.admin.api;

import io.quorate.admin.api.Json.Inline;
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

  /**
   * An element of {@code /v1/auto-snapshots} and {@code /v1/auto-snapshots/clear}.
   *
   * @param subject the keyspace or table that was dropped or truncated
   * @param nodes the number of nodes that have it: 1, until nodetool adds up the answers
   */
  record AutoSnapshot(
      String snapshot,
      String subject,
      List<String> tables,
      long createdMillis,
      long expiresMillis,
      int nodes,
      long bytes) {}

  /** {@code /v1/snapshots/clear}. */
  record Cleared(String snapshot) {}

  /** {@code /v1/snapshots/verify}. */
  record Verified(String snapshot, List<String> problems) {}

  /** {@code /v1/snapshots/export}. */
  record Exported(String snapshot, int files, long bytes, int copiedFiles, long copiedBytes) {}

  /**
   * {@code /v1/backups}.
   *
   * @param directory a directory, or {@code s3://bucket/folder}
   */
  record Backups(
      String directory,
      @Nullable String s3Endpoint,
      @Nullable String s3Region,
      @Nullable String s3Addressing,
      List<ListedBackup> backups) {}

  /**
   * @param state {@code COMPLETE}, {@code PARTIAL}, {@code COLD}, {@code DAMAGED}, {@code
   *     UNVERIFIED} for a whole backup of another cluster, or {@code UNREADABLE} with only a name
   * @param keyspace empty for all keyspaces
   * @param table empty for all tables
   * @param otherCluster the name of the cluster that has made it; null if this cluster keeps it
   */
  record ListedBackup(
      String backup,
      String state,
      long createdMillis,
      boolean scheduled,
      String keyspace,
      String table,
      int nodes,
      int clusterNodes,
      long files,
      long bytes,
      @Nullable String otherCluster) {}

  /**
   * {@code /v1/backup/status}, and the answer to the commands for backups.
   *
   * @param newest the newest backup of the whole cluster that is complete
   * @param failure null if the last backup has not failed
   * @param sweeping whether the objects of old backups are still to be deleted
   * @param drilledMillis 0 if no drill has restored a backup
   */
  record BackupStatus(
      String directory,
      @Nullable ScheduleStatus schedule,
      @Nullable BackupProgress running,
      @Nullable ListedBackup newest,
      @Nullable FailedBackup failure,
      int kept,
      boolean sweeping,
      long drilledMillis) {}

  record ScheduleStatus(
      long everySeconds,
      long offsetSeconds,
      int keep,
      int keepDays,
      long nextMillis,
      @Nullable Integer keepWeeks,
      @Nullable Integer keepMonths) {}

  /**
   * @param waitsFor the addresses of at most five nodes
   */
  record BackupProgress(
      String backup,
      long createdMillis,
      String step,
      int uploadedNodes,
      int nodes,
      int leftOutNodes,
      List<String> waitsFor) {}

  record FailedBackup(String backup, long createdMillis, String reason, int failures) {}

  /** {@code GET /v1/backup}. The exports are the host IDs of those that the node finds. */
  record FoundBackup(
      String directory,
      @Nullable BackupManifest manifest,
      List<UUID> exports,
      List<String> keyspaces,
      int tables,
      boolean ownExportSuffices) {}

  /**
   * {@code /v1/backup/manifest}, and the object that marks a backup as complete. See
   * docs/snapshot-format.md.
   */
  record BackupManifest(
      int version,
      String backup,
      long number,
      String cluster,
      String created,
      long createdMillis,
      long epoch,
      String keyspace,
      String table,
      boolean scheduled,
      boolean partial,
      List<String> tables,
      long files,
      long bytes,
      List<String> keyIds,
      List<BackupNode> nodes,
      String checksum) {}

  /**
   * @param reason why the node was left out
   */
  record BackupNode(UUID hostId, String address, boolean backedUp, @Nullable String reason) {}
}

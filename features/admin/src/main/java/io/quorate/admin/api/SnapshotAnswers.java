package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.admin.api.Json.Inline;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.sstable.snapshot.SnapshotImport.Imported;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The answers about snapshots and backups. */
public interface SnapshotAnswers {
  /** The keyspace may also be a list of keyspaces and tables: {@code shop,bank.accounts}. */
  AdminRoute<Created> SNAPSHOT =
      post(
          "/v1/snapshot",
          Created.class,
          "name",
          "keyspace",
          "table",
          "series",
          "keep",
          "ttl_seconds",
          "wait");

  /** Includes the auto snapshots, whose state is AUTO. */
  AdminRoute<ListedSnapshot[]> SNAPSHOTS = get("/v1/snapshots", ListedSnapshot[].class);

  AdminRoute<Cleared> CLEAR_SNAPSHOT = post("/v1/snapshots/clear", Cleared.class, "name");
  AdminRoute<Verified> VERIFY_SNAPSHOT =
      post("/v1/snapshots/verify", Verified.class, "name", "wait");
  AdminRoute<Exported> EXPORT =
      post("/v1/snapshots/export", Exported.class, "name", "directory", "since", "wait");

  /** With {@code epoch}, the node first catches up with the metadata ring. */
  AdminRoute<Imported> IMPORT =
      RestoreAnswers.ofState(post("/v1/snapshots/import", Imported.class))
          .taking("epoch", "only_verify", "skip_damaged", "merge", "yes", "wait");

  AdminRoute<AutoSnapshot[]> AUTO_SNAPSHOTS = get("/v1/auto-snapshots", AutoSnapshot[].class);

  /** The name is that of a snapshot, a keyspace or a table. */
  AdminRoute<AutoSnapshot[]> CLEAR_AUTO_SNAPSHOTS =
      post("/v1/auto-snapshots/clear", AutoSnapshot[].class, "name", "all");

  AdminRoute<BackupStatus> BACKUP_STATUS = get("/v1/backup/status", BackupStatus.class);
  AdminRoute<Backups> BACKUPS = get("/v1/backups", Backups.class, "directory");
  AdminRoute<FoundBackup> FIND_BACKUP =
      get("/v1/backup", FoundBackup.class, "name", "directory", "keyspace", "table");
  AdminRoute<BackupManifest> MANIFEST =
      get("/v1/backup/manifest", BackupManifest.class, "name", "directory");
  AdminRoute<BackupStatus> BACKUP =
      post("/v1/backup", BackupStatus.class, "name", "keyspace", "table", "partial");
  AdminRoute<BackupStatus> CANCEL_BACKUP = post("/v1/backup/cancel", BackupStatus.class);

  /** Changes only the given values. */
  AdminRoute<BackupStatus> SCHEDULE =
      post(
          "/v1/backup/schedule",
          BackupStatus.class,
          "every_seconds",
          "offset_seconds",
          "keep",
          "keep_days",
          "keep_weeks",
          "keep_months",
          "yes");

  AdminRoute<StartedTasks> VERIFY_BACKUP =
      post("/v1/backup/verify", StartedTasks.class, "name", "directory");
  AdminRoute<BackupStatus> DELETE_BACKUP =
      post("/v1/backup/delete", BackupStatus.class, "name", "force");

  /** Keeps a backup for ten minutes. */
  AdminRoute<BackupStatus> LEASE =
      post("/v1/backup/lease", BackupStatus.class, "name", "directory", "reader");

  AdminRoute<BackupStatus> END_LEASE =
      post("/v1/backup/end-lease", BackupStatus.class, "name", "directory", "reader");
  AdminRoute<BackupStatus> TAKE_OVER = post("/v1/backup/take-over", BackupStatus.class, "yes");

  /** Records that a backup could be restored. */
  AdminRoute<BackupStatus> DRILLED = post("/v1/backup/drilled", BackupStatus.class);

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

  /** A damaged snapshot has only a name and a state. */
  record ListedSnapshot(String snapshot, String state, @Inline @Nullable Intact intact) {}

  record Intact(@Inline Contents contents, long ownBytes, long newBytes) {}

  /**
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

  record Cleared(String snapshot) {}

  record Verified(String snapshot, List<String> problems) {}

  record Exported(String snapshot, int files, long bytes, int copiedFiles, long copiedBytes) {}

  /**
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
   * The state of the backups, and the answer to their commands.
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

  /** The exports are the host IDs of those that the node finds. */
  record FoundBackup(
      String directory,
      @Nullable BackupManifest manifest,
      List<UUID> exports,
      List<String> keyspaces,
      int tables,
      boolean ownExportSuffices) {}

  /** The object that marks a backup as complete. See docs/snapshot-format.md. */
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

package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answers about restores. Times are in UTC, as in {@code 2026-12-18T16:36:23Z}. */
public interface RestoreAnswers {
  AdminRoute<RestorePlan> RESTORE_PLAN = ofState(get("/v1/restore", RestorePlan.class));

  AdminRoute<RestorableTimes> RESTORE_TIMES =
      ofState(get("/v1/restore/times", RestorableTimes.class));

  /** Begins a restore, unless the same one is running. */
  AdminRoute<RestoreStatus> RESTORE =
      ofState(post("/v1/restore", RestoreStatus.class))
          .taking(
              "merge",
              "replace",
              "partial",
              "this_node",
              "roles",
              "settings",
              "auto_snapshot",
              "yes");

  AdminRoute<RestoreStatus> RESTORE_STATUS = get("/v1/restore/status", RestoreStatus.class);
  AdminRoute<RestoreStatus> CANCEL_RESTORE = post("/v1/restore/cancel", RestoreStatus.class);

  /** Uploads the commit log of this node now. */
  AdminRoute<Object> ARCHIVE = post("/v1/archive", Object.class);

  AdminRoute<Backdated> BACKDATED =
      get("/v1/backup/backdated", Backdated.class, "keyspace", "table", "since_millis");

  /** Adds the parameters that name a state: a backup, a later time, a scope, and its new names. */
  static <T> AdminRoute<T> ofState(AdminRoute<T> route) {
    return route.taking("name", "directory", "to", "keyspace", "table", "as_keyspace", "as_table");
  }

  /**
   * The state that a restore would bring back.
   *
   * @param time null for the state of the backup
   * @param problems the reasons why it would be incomplete
   * @param restoresRoles true for a new cluster, which gets the roles without being told
   * @param restoresSettings the same for the settings
   */
  record RestorePlan(
      String backup,
      @Nullable String time,
      int keyspaces,
      int tables,
      List<String> problems,
      List<String> notes,
      boolean restoresRoles,
      boolean restoresSettings) {}

  /**
   * The running restore, or the last one.
   *
   * @param name the backup or the time that the operator has named
   * @param awaited the nodes that have not completed the step; empty when the restore has ended
   * @param progress lines about the steps so far, and about awaited nodes that are down
   * @param doneBytes the bytes that the answering node has read in this step
   * @param failure null unless the restore has ended without a result
   * @param result null unless the restore is complete
   */
  record RestoreStatus(
      long number,
      String name,
      String step,
      List<String> awaited,
      List<String> progress,
      long doneBytes,
      long totalBytes,
      @Nullable String failure,
      @Nullable Restored result) {}

  /**
   * The result of a restore, with descriptions of the nodes that were down.
   *
   * @param time null for the state of the backup
   */
  record Restored(
      String backup,
      String created,
      @Nullable String time,
      int nodes,
      List<String> tables,
      long damagedFiles,
      long missingFiles,
      List<String> notes,
      List<String> down) {}

  /** The times that can be restored. */
  record RestorableTimes(List<RestorableSpan> spans) {}

  /**
   * The writes of a table through one node since a time, whose timestamps were older than their
   * arrival.
   *
   * @param leastMicros none of them had a lower timestamp
   */
  record Backdated(long leastMicros) {}

  /**
   * @param last null if no time after this backup can be restored
   * @param end the reason why later times cannot be restored; empty if the next backup has them
   */
  record RestorableSpan(String backup, String first, @Nullable String last, String end) {}
}

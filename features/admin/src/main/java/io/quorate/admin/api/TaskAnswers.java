package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.admin.api.Json.Inline;
import io.quorate.sstable.compaction.CompactionStats;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answers about long-running tasks, such as compactions. */
public interface TaskAnswers {
  AdminRoute<Task[]> TASKS = get("/v1/tasks", Task[].class);
  AdminRoute<Task> TASK = get("/v1/tasks/*", Task.class, "id");
  AdminRoute<Task> CANCEL_TASK = post("/v1/tasks/cancel", Task.class, "id");
  AdminRoute<Compactions> COMPACTIONS = get("/v1/compactionstats", Compactions.class);
  AdminRoute<EndedCompaction[]> COMPACTION_HISTORY =
      get("/v1/compactionhistory", EndedCompaction[].class, "count");
  AdminRoute<StartedTasks> COMPACT = onTables("/v1/compact");
  AdminRoute<StartedTasks> CLEANUP = onTables("/v1/cleanup");
  AdminRoute<StartedTasks> SCRUB = onTables("/v1/scrub");
  AdminRoute<StartedTasks> VERIFY = onTables("/v1/verify");
  AdminRoute<StartedTasks> ACCEPT_LOSS = onTables("/v1/acceptloss");
  AdminRoute<StartedTasks> UPGRADE_SSTABLES = onTables("/v1/upgradesstables");

  /** Also rewrites the SSTables that are up to date. */
  AdminRoute<StartedTasks> UPGRADE_ALL_SSTABLES = onTables("/v1/upgradesstables/all");

  /** With {@code primary=true}, only the rows whose first replica is this node. */
  AdminRoute<StartedTasks> REPAIR = onTables("/v1/repair", "primary");

  AdminRoute<StartedTasks> REPAIR_PART =
      onTables(
          "/v1/repair/part",
          "primary",
          "start_token",
          "end_token",
          "datacenters",
          "nodes",
          "skip_down");

  /** Returns a route that starts tasks. With {@code wait=false}, it answers before they end. */
  private static AdminRoute<StartedTasks> onTables(String path, String... more) {
    return post(path, StartedTasks.class, "keyspace", "table", "wait").taking(more);
  }

  /** The answer to a request that starts tasks: their IDs. */
  record StartedTasks(@Nullable Integer tables, List<Long> tasks) {}

  /** A task. Its result is one of the {@link SnapshotAnswers}. */
  record Task(
      long id,
      @Inline Work work,
      long startedSecondsAgo,
      @Nullable String outcome,
      @Nullable Object result) {
    public boolean isDone() {
      return work.state().equals("DONE");
    }

    public boolean isOver() {
      return !work.state().equals("WAITING") && !work.state().equals("RUNNING");
    }
  }

  /** The work on a table or snapshot. The total is 0 while it is unknown. */
  record Work(String kind, String what, String state, long doneBytes, long totalBytes) {}

  /**
   * @param throughputBytesPerSecond 0 is no limit
   */
  record Compactions(
      @Inline CompactionStats stats,
      long throughputBytesPerSecond,
      boolean automatic,
      List<Task> tasks) {}

  record EndedCompaction(
      String table,
      String kind,
      long endedMillis,
      long tookMillis,
      int inputSstables,
      long inputBytes,
      long writtenBytes) {}
}

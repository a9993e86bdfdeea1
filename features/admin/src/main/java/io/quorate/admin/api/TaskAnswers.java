package io.quorate.admin.api;

import io.quorate.admin.api.Json.Inline;
import io.quorate.sstable.compaction.CompactionStats;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answers about long-running tasks, such as compactions. */
public interface TaskAnswers {

  /** The answer to a request that starts tasks: their IDs. */
  record StartedTasks(@Nullable Integer tables, List<Long> tasks) {}

  /** An element of {@code /v1/tasks}. A result is one of the {@link SnapshotAnswers}. */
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
   * {@code /v1/compactionstats}.
   *
   * @param throughputBytesPerSecond 0 is no limit
   */
  record Compactions(
      @Inline CompactionStats stats,
      long throughputBytesPerSecond,
      boolean automatic,
      List<Task> tasks) {}

  /** An element of {@code /v1/compactionhistory}. */
  record EndedCompaction(
      String table,
      String kind,
      long endedMillis,
      long tookMillis,
      int inputSstables,
      long inputBytes,
      long writtenBytes) {}
}

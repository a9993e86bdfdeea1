package io.quorate.sstable.compaction;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A job that runs, or waits for a thread.
 *
 * @param request null unless the reason is {@link JobReason#REQUEST}
 */
record ScheduledJob(
    CompactionJob job,
    StorageTask task,
    JobReason reason,
    long sinceNanos,
    @Nullable MaintenanceRequest request)
    implements CompactionScheduler.Job {

  Table table() {
    return job.table;
  }

  @Override
  public long inputBytes() {
    return job.inputBytes();
  }

  @Override
  public boolean isNeeded() {
    return reason != JobReason.REQUEST && reason != JobReason.STRONG_COMPRESSION;
  }

  /** A description of a job and its result, for the log. */
  String account(boolean cancelled, long nowNanos) {
    List<String> inputs = new ArrayList<>();
    for (SSTable input : job.inputs) {
      inputs.add(
          String.format(
              "%d (%d bytes, level %d)", input.number(), input.fileBytes(), input.level()));
    }
    IOException failure = job.failure();
    String result = "wrote " + job.writtenBytes + " bytes";
    if (failure != null) {
      result = "failed: " + failure.getMessage();
    } else if (cancelled) {
      result = "was cancelled";
    } else if (job.earlyEnd() != null) {
      result += " and " + job.earlyEnd();
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos);
    String why = request == null ? reason.text : task.kind().toString().toLowerCase(Locale.ROOT);
    return why + ": " + String.join(", ", inputs) + "; " + result + " in " + millis + " ms";
  }
}

package io.quorate.sstable.compaction;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.FileFailure;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request of an administrator for a table. It has one or more jobs, which can run at the same
 * time. Owned by the compaction thread.
 */
final class MaintenanceRequest {
  private static final String DROPPED = "the table was dropped";

  final Table table;
  final StorageTask task;
  private final Supplier<List<CompactionJob>> jobs;
  private final Callback<Done, IOException> answer;
  private final List<String> findings = new ArrayList<>();

  /** The jobs that have not ended. */
  final Set<CompactionJob> open = new LinkedHashSet<>();

  private boolean cancelled;
  private boolean isDropped;
  private @Nullable IOException failure;

  /**
   * @param jobs creates the jobs, when no other job runs on the table
   * @param answer told the first failure when all jobs have ended
   */
  MaintenanceRequest(
      Table table,
      StorageTask task,
      Supplier<List<CompactionJob>> jobs,
      Callback<Done, IOException> answer) {
    this.table = table;
    this.task = task;
    this.jobs = jobs;
    this.answer = answer;
  }

  List<CompactionJob> begin() {
    List<CompactionJob> begun = task.isCancelled() ? List.of() : jobs.get();
    cancelled = task.isCancelled();
    open.addAll(begun);
    task.begin(begun.stream().mapToLong(CompactionJob::inputBytes).sum());
    return begun;
  }

  /**
   * Returns whether the other SSTables of the table may be merged meanwhile. Such requests can take
   * hours. Those that deal with damage need the whole table.
   */
  boolean allowsMerges() {
    return switch (task.kind()) {
      case INDEX_BUILD, CLEANUP, UPGRADE, ENCRYPTION, VERIFY -> true;
      case MAJOR_COMPACTION -> !table.settings().compaction().hasLevels();
      default -> false;
    };
  }

  /** Notes the end of a job. */
  void ended(CompactionJob job, boolean wasCancelled) {
    open.remove(job);
    cancelled |= wasCancelled;
    String found = job.finding();
    if (found != null) {
      findings.add(found);
    }
    IOException failed = job.failure();
    if (failed != null) {
      findings.add(FileFailure.describe(failed));
      failure = failure == null ? failed : failure;
    }
  }

  boolean isOver() {
    return open.isEmpty();
  }

  /** Ends the request before it has begun, because its table was dropped. */
  void refuse() {
    noteDrop();
    end();
  }

  void noteDrop() {
    isDropped = true;
  }

  void end() {
    IOException failed = failure;
    String outcome = findings.isEmpty() ? null : String.join("; ", findings);
    if (isDropped) {
      task.end(StorageTask.State.CANCELLED, DROPPED);
      answer.failed(new IOException(DROPPED));
    } else if (failed != null) {
      task.end(StorageTask.State.FAILED, outcome);
      answer.failed(failed);
    } else if (cancelled) {
      task.end(StorageTask.State.CANCELLED, outcome);
      answer.failed(new IOException("it was cancelled"));
    } else {
      task.end(StorageTask.State.DONE, outcome);
      answer.succeeded(Done.DONE);
    }
  }
}

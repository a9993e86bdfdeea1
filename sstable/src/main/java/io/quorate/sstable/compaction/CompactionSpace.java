package io.quorate.sstable.compaction;

import io.quorate.environment.Clock;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The disk space that compaction jobs may use, and their waits for it. Owned by the deciding thread
 * of its {@link Compaction}.
 */
final class CompactionSpace {
  /** A snapshot that stays longer than this is probably not that of a backup. */
  private static final long MAX_SUSPENDED_NANOS = TimeUnit.DAYS.toNanos(1);

  private final Compaction compaction;
  private final CompactionScheduler<ScheduledJob, ?> scheduler;
  private final Clock clock;
  private final TableFiles files;
  private final StorageEvents events;

  /** The request that waits for the space of other jobs, and the end of that wait. */
  private @Nullable ScheduledJob awaitingSpace;

  private long spaceDeadlineNanos;

  CompactionSpace(
      Compaction compaction,
      CompactionScheduler<ScheduledJob, ?> scheduler,
      Clock clock,
      TableFiles files,
      StorageEvents events) {
    this.compaction = compaction;
    this.scheduler = scheduler;
    this.clock = clock;
    this.files = files;
    this.events = events;
  }

  /** Disk space that a further job may use. */
  long usableBytes(Table table) {
    try {
      long free = files.space(table).freeBytes();
      return (long) (free * compaction.options().maxSpaceShare()) - takenBytes();
    } catch (IOException e) {
      events.backgroundWorkFailed("asking for the free space of " + table.directory(), e);
      return 0;
    }
  }

  private long takenBytes() {
    return scheduler.running().stream()
        .filter(each -> !scheduler.isSuspended(each))
        .mapToLong(each -> each.job().spaceBytes())
        .sum();
  }

  /** Returns whether a requested job has to wait for other jobs. */
  boolean mustWait(ScheduledJob asked) {
    CompactionJob job = asked.job();
    long usable = usableBytes(job.table);
    boolean lacksSpace = job.spaceBytes() > usable;
    return scheduler.running().stream().anyMatch(each -> each.request() == asked.request())
        ? lacksSpace || job.followsEarlierJobs()
        : lacksSpace && mayAwaitSpace(asked, usable);
  }

  /** Notes that the requested job which waited longest begins. */
  void endWait() {
    awaitingSpace = null;
  }

  /** The wait is limited, because due merges may never all end, and other requests wait behind. */
  private boolean mayAwaitSpace(ScheduledJob asked, long usableBytes) {
    if (!asked.equals(awaitingSpace)) {
      awaitingSpace = asked;
      spaceDeadlineNanos = clock.nanos() + Compaction.REST_NANOS;
      compaction.later(Compaction.REST_NANOS, compaction::schedule);
    }
    long bytes = asked.job().spaceBytes();
    return bytes > 0
        && bytes <= usableBytes + takenBytes()
        && !asked.job().isCancelled()
        && spaceDeadlineNanos - clock.nanos() > 0;
  }

  /** Reports that a merge waits for disk space, and checks the table again after a while. */
  void postpone(Table table, long inputBytes) {
    CompactionQueue queue = compaction.queue(table);
    if (!queue.isShortOfSpace) {
      queue.isShortOfSpace = true;
      events.compactionPostponed(table.directory(), inputBytes, usableBytes(table));
      compaction.planCount(table);
      compaction.later(
          Compaction.REST_NANOS,
          () -> {
            queue.isShortOfSpace = false;
            compaction.considerNow(table);
          });
    }
  }

  /** The files of a suspended merge stay busy, which would stop all merges of a level. */
  boolean maySuspend(ScheduledJob work) {
    CompactionJob job = work.job();
    return work.reason() == JobReason.GARBAGE
        && job.pinnedBytes() > 0
        && !job.isCancelled()
        && job.generation == job.table.generation()
        && clock.nanos() - job.stageBeganNanos < MAX_SUSPENDED_NANOS
        && !job.table.settings().compaction().hasLevels();
  }

  /** Returns the failure of a requested job for which the disk has too little room. */
  IOException shortage(CompactionJob job, long neededBytes, long usableBytes) {
    boolean isPinned = files.pinned().bytesOf(job.inputs) > 0;
    return new IOException(
        String.format(
            "%d bytes are needed to rewrite SSTables, and only %d may be used%s",
            neededBytes,
            Math.max(0, usableBytes),
            isPinned ? "; snapshots keep the old files ('nodetool listsnapshots')" : ""));
  }
}

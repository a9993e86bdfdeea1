package io.quorate.sstable.compaction;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.strategy.CompactionCandidate;
import io.quorate.sstable.strategy.CompactionPlan;
import io.quorate.sstable.strategy.DiskSpace;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fits the merges of a table to the disk: it finds those that remove garbage, and makes jobs that
 * need little room. Made for one decision, on the compaction thread.
 */
final class Merges {
  private final Compaction compaction;
  private final TableFiles files;
  private final StorageEvents events;
  private final Table table;
  private final Map<Long, SSTable> byNumber = new HashMap<>();
  private final List<CompactionCandidate> candidates;
  private final long tableBytes;
  private final GarbageRule garbage;
  private final DiskSpace disk;

  /** The space that a further job may use. */
  private final long usableBytes;

  /**
   * @param tables the SSTables that may be merged
   */
  Merges(
      Compaction compaction,
      StorageEvents events,
      Table table,
      List<SSTable> tables,
      long usableBytes) {
    this.compaction = compaction;
    this.files = compaction.files();
    this.events = events;
    this.table = table;
    this.usableBytes = usableBytes;
    this.disk = files.lastSpace();
    this.candidates = compaction.queue(table).candidates(tables, disk);
    this.garbage = compaction.queue(table).garbage;
    this.tableBytes = CompactionJob.bytes(tables);
    tables.forEach(sstable -> byNumber.put(sstable.number(), sstable));
  }

  List<CompactionCandidate> candidates() {
    return candidates;
  }

  /**
   * Returns the plans of the {@link GarbageRule}. It leaves an SSTable alone if there is no room
   * for a copy of it. On a full disk it also leaves those of snapshots alone: merging them frees
   * nothing.
   */
  List<CompactionPlan> reclaiming() {
    long pinnedBytes = files.pinned().bytesOf(List.copyOf(byNumber.values()));
    boolean avoidsPinned = disk.isHalfFullWith(pinnedBytes);
    List<CompactionCandidate> useful =
        candidates.stream()
            .map(each ->
                each.bytes() > disk.freeBytes()
                        || (avoidsPinned && files.pinned().contains(sstable(each)))
                    ? each.asBusy()
                    : each)
            .toList();
    return garbage.due(
        table.settings().compaction().strategy(),
        useful,
        disk,
        (plan, rows) -> garbageShare(inputs(plan), rows));
  }

  /**
   * Returns a job that fits into the free space, for a plan or a smaller one; null if none fits.
   *
   * @param reclaims whether the job is for garbage. Then a smaller plan must have enough of it, too
   */
  @Nullable RewriteJob jobThatFits(CompactionPlan plan, boolean reclaims, StorageTask task) {
    RewriteJob job = sampledJob(plan, fragmentBytes(), task);
    if (job.spaceBytes() <= usableBytes) {
      return job;
    }
    for (CompactionPlan part = plan.smaller(); part != null; part = part.smaller()) {
      job = job(part, fragmentBytes(), task);
      if (job.spaceBytes() <= usableBytes) {
        return !reclaims
                || GarbageRule.isWorthwhile(garbageShare(job.inputs, GarbageSample.ROWS), disk)
            ? job
            : null;
      }
    }
    return null;
  }

  /**
   * Returns the job for a plan of an administrator. Its stages are as large as the disk easily
   * allows, because a merge in one stage purges more tombstones.
   */
  RewriteJob jobForRequest(CompactionPlan plan, StorageTask task) {
    return sampledJob(plan, Math.max(fragmentBytes(), usableBytes / 4), task);
  }

  /** Returns a job in one stage, for inputs that leave little or nothing. */
  RewriteJob jobInOneStage(CompactionPlan plan, StorageTask task) {
    return job(List.of(MergeStage.whole(inputs(plan))), plan, compaction.nowSeconds(), task);
  }

  /** Returns a job for one SSTable, whose result stays in its run; null if it does not fit. */
  @Nullable RewriteJob jobWithinRun(CompactionPlan plan, StorageTask task) {
    List<SSTable> only = inputs(plan);
    long writtenSeconds = only.getFirst().statistics().dropTimes().writtenSeconds();
    RewriteJob job = job(List.of(MergeStage.whole(only)), plan, writtenSeconds, task);
    return job.spaceBytes() <= usableBytes ? job : null;
  }

  private RewriteJob job(
      List<MergeStage> stages, CompactionPlan plan, long writtenSeconds, StorageTask task) {
    return RewriteJob.merging(
        compaction, table, stages, plan, fragmentBytes(), writtenSeconds, task);
  }

  private RewriteJob job(CompactionPlan plan, long stageBytes, StorageTask task) {
    return job(MergeStage.divide(inputs(plan), stageBytes), plan, compaction.nowSeconds(), task)
        .consultingWindows();
  }

  /** If the room is short, a sample tells how much smaller than its inputs the result will be. */
  private RewriteJob sampledJob(CompactionPlan plan, long stageBytes, StorageTask task) {
    RewriteJob job = job(plan, stageBytes, task);
    if (usableBytes > 0 && job.spaceBytes() > usableBytes / 2) {
      int depth = plan.depth();
      if (depth > 1 && depth <= GarbageRule.MOST_DEPTH) {
        job.expectGarbage(garbageShare(job.inputs, GarbageSample.ROWS));
      }
    }
    return job;
  }

  private long fragmentBytes() {
    return disk.fragmentBytes(tableBytes, garbage.isOverwritten());
  }

  List<SSTable> inputs(CompactionPlan plan) {
    return plan.inputs().stream().map(this::sstable).toList();
  }

  SSTable sstable(CompactionCandidate candidate) {
    return Objects.requireNonNull(byNumber.get(candidate.number()));
  }

  /** Returns the SSTables of other time windows that may cover rows of a window. */
  List<SSTable> covering(List<SSTable> window) {
    List<SSTable> all = candidates.stream().map(this::sstable).toList();
    return OtherWindows.covering(window, OtherWindows.of(table, window, all));
  }

  /** Estimates the garbage among all versions of the rows of a time window. */
  double coveredShare(List<SSTable> window, List<SSTable> covering) {
    List<SSTable> both = Stream.concat(window.stream(), covering.stream()).toList();
    return garbageShare(window, both, GarbageSample.ROWS / 8);
  }

  private double garbageShare(List<SSTable> sstables, long rows) {
    return garbageShare(sstables, sstables, rows);
  }

  /** Returns the result of a {@link GarbageSample}; 0 if the SSTables cannot be read. */
  private double garbageShare(List<SSTable> picked, List<SSTable> sstables, long rows) {
    List<SSTable> retained = table.retainAll();
    try {
      boolean areOpen = new HashSet<>(retained).containsAll(sstables);
      return areOpen ? GarbageSample.share(picked, sstables, rows) : 0;
    } catch (CorruptFileException damage) {
      files.quarantine(table, damage);
    } catch (IOException e) {
      events.backgroundWorkFailed("sampling the rows of " + table.directory(), e);
    } catch (RuntimeException bug) {
      // Reading changes nothing, so a bug in it need not end the node.
      String what = "the rows of " + table.directory() + " cannot be sampled: " + bug;
      files.bugs().report(new SetAsideWork(table.id(), null, what), bug);
    } finally {
      files.release(retained);
    }
    return 0;
  }
}

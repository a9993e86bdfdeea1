package io.quorate.sstable.compaction;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.strategy.CompactionCandidate;
import io.quorate.sstable.strategy.CompactionPlan;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.strategy.CompactionStrategy;
import io.quorate.sstable.strategy.DiskSpace;
import io.quorate.sstable.strategy.TombstoneRule;
import io.quorate.sstable.table.Backlog;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next compaction of a table, and counts those that wait. The order of urgency is:
 * expired SSTables, garbage, the merges of the {@link CompactionStrategy}, tombstones, old time
 * windows, strong compression. Owned by the deciding thread of its {@link Compaction}.
 */
record CompactionPlanner(
    Compaction compaction,
    CompactionScheduler<ScheduledJob, ?> scheduler,
    CompactionSpace space,
    TableFiles files,
    StorageEvents events) {
  /** A due job and the reason for it. */
  record Due(JobReason reason, CompactionJob job) {}

  private CompactionQueue queue(Table table) {
    return compaction.queue(table);
  }

  /**
   * Returns the most urgent job of a table; null when nothing is due. An SSTable that only changes
   * its level needs no job, and is moved at once.
   */
  @Nullable Due due(Table table, StorageTask task) {
    CompactionSettings settings = table.settings().compaction();
    if (!settings.enabled() || !queue(table).isOpen()) {
      return null;
    }
    List<SSTable> tables = compactable(table);
    if (tables.isEmpty()) {
      return null;
    }
    Merges merges = compaction.merges(table, tables);
    boolean isBesideRequest = queue(table).current != null; // then only the backlog cannot wait
    List<SSTable> expired =
        isBesideRequest ? List.of() : queue(table).expired(tables, received(table));
    if (!expired.isEmpty()) {
      return new Due(JobReason.EXPIRED, merges.jobInOneStage(rewriting(table, expired), task));
    }

    List<CompactionPlan> reclaiming =
        queue(table).reclaiming.isEmpty() && !isBesideRequest ? merges.reclaiming() : List.of();
    JobReason reason = JobReason.STRATEGY;
    List<CompactionPlan> plans = dueMerges(table, merges.candidates());
    if (plans.isEmpty() && !isBesideRequest) {
      reason = JobReason.TOMBSTONES;
      plans = alone(table, tables, settings.tombstones());
    }
    CompactionPlan postponed = null;
    for (CompactionPlan plan : Stream.concat(reclaiming.stream(), plans.stream()).toList()) {
      if (plan.isMove()) {
        move(table, merges.sstable(plan.inputs().getFirst()), plan.level());
        compaction.consider(table); // hundreds of moves may follow, so other work comes first
        return null;
      }
      boolean reclaims = reclaiming.contains(plan);
      CompactionJob job = merges.jobThatFits(plan, reclaims, task);

      if (job != null && reclaims) {
        queue(table).reclaiming.add(job);
      }
      if (job != null) {
        return new Due(reclaims ? JobReason.GARBAGE : reason, job);
      }
      postponed = plan;
    }

    if (queue(table).isIdle()) {
      Due window =
          queue(table)
              .windows
              .next(settings, merges, received(table), compaction.nowSeconds(), task);
      if (window != null) {
        return window;
      }
    }
    for (CompactionPlan plan : toCompress(table, tables)) {
      CompactionJob job = merges.jobWithinRun(plan, task);
      if (job != null) {
        return new Due(JobReason.STRONG_COMPRESSION, job);
      }
    }
    if (postponed != null) {
      space.postpone(table, postponed.inputBytes());
    }
    return null;
  }

  /** A plan that merges SSTables into one on the same level. */
  private CompactionPlan rewriting(Table table, List<SSTable> sstables) {
    return new CompactionPlan(
        queue(table).candidates(sstables, files.lastSpace()),
        sstables.getFirst().level(),
        List.of(),
        Long.MAX_VALUE,
        false);
  }

  private List<CompactionPlan> alone(Table table, List<SSTable> tables, TombstoneRule rule) {
    return queue(table).worthAlone(tables, rule, received(table), compaction.nowSeconds()).stream()
        .map(sstable -> rewriting(table, List.of(sstable)))
        .toList();
  }

  /** One at a time, and only beside no other job of the table, because this work can wait. */
  private List<CompactionPlan> toCompress(Table table, List<SSTable> tables) {
    long now = compaction.nowSeconds();
    boolean isHalfFull = files.lastSpace().isHalfFullWith(0);
    return tables.stream()
        .filter(sstable ->
            queue(table).isIdle()
                && !table.backlog().pacesWrites()
                && compaction.options().strong().isDue(sstable, table.settings(), now))
        .filter(sstable -> !(isHalfFull && files.pinned().contains(sstable)))
        .min(Comparator.comparingLong(SSTable::fileBytes))
        .map(sstable -> List.of(rewriting(table, List.of(sstable))))
        .orElse(List.of());
  }

  /** Returns the tombstones of a table that can be purged in all partitions. */
  private Purge received(Table table) {
    return compaction.horizon(table).everywhere();
  }

  private void move(Table table, SSTable sstable, int level) {
    try {
      table.move(sstable, level);
    } catch (IOException e) {
      events.backgroundWorkFailed("moving a table of " + table.directory(), e);
      compaction.pause(table, queue(table).backoff.nextNanos());
    }
  }

  /** Returns the SSTables of a table that are not set aside. */
  private List<SSTable> compactable(Table table) {
    return table.version().tables().stream()
        .filter(each -> !compaction.isSetAside(each.number()))
        .toList();
  }

  /** Returns a due merge that reads at most this many bytes; null if there is none. */
  @Nullable Due smallMerge(Table table, long mostBytes) {
    Merges merges = compaction.merges(table, compactable(table));
    StorageTask task = new StorageTask(StorageTask.Kind.COMPACTION, table.id());
    for (CompactionPlan plan : dueMerges(table, merges.candidates())) {
      boolean isSmall = plan.inputBytes() <= mostBytes && !plan.isMove();
      CompactionJob job = isSmall ? merges.jobThatFits(plan, false, task) : null;
      if (job != null) {
        return new Due(JobReason.STRATEGY, job);
      }
    }
    return null;
  }

  /**
   * The compactions that would be due without the inputs of the running ones. With these inputs,
   * the leveled strategy finds nothing due while it merges flushed SSTables, however many further
   * ones wait.
   */
  List<CompactionPlan> waiting(Table table) {
    CompactionSettings settings = table.settings().compaction();
    if (!settings.enabled() || queue(table).isClosed()) {
      return List.of();
    }
    List<CompactionCandidate> candidates =
        queue(table).candidates(compactable(table), files.lastSpace());
    return dueMerges(table, candidates.stream().filter(c -> !c.busy()).toList());
  }

  private List<CompactionPlan> dueMerges(Table table, List<CompactionCandidate> candidates) {
    return table.settings().compaction().strategy().due(candidates, compaction.nowSeconds());
  }

  /** Returns how far the merges of a table are behind its writes. */
  Backlog backlog(Table table) {
    CompactionQueue queue = queue(table);
    CompactionSettings settings = table.settings().compaction();
    if (!settings.enabled() || queue.isClosed()) {
      return Backlog.NONE;
    }
    DiskSpace disk = files.lastSpace();
    List<SSTable> all = compactable(table);
    Set<SSTable> held = queue.reserved();
    scheduler.suspended().forEach(each -> held.addAll(each.job().inputs));
    List<SSTable> mergeable = all.stream().filter(each -> !held.contains(each)).toList();
    int ofRuns = settings.strategy().backlog(CompactionQueue.candidates(mergeable, Set.of(), disk));
    int ofGarbage =
        queue.reclaiming.isEmpty() ? 0 : queue.garbage.backlog(CompactionJob.bytes(all), disk);
    int runs = Math.max(ofRuns, ofGarbage);
    boolean isBehind = runs > (table.backlog().pacesWrites() ? 0 : Backlog.PACED);
    return new Backlog(runs, ofGarbage > ofRuns, isBehind && canBeMerged(table));
  }

  /** Returns whether a merge of a table runs, or waits only for a thread. */
  private boolean canBeMerged(Table table) {
    CompactionQueue queue = queue(table);
    if (!compaction.options().isAutomatic()) {
      return false;
    }
    boolean isMerging =
        scheduler.running().stream()
            .anyMatch(each ->
                each.table() == table && each.request() == null && !scheduler.isSuspended(each));
    if (queue.isShortOfSpace) {
      return isMerging && queue.garbage.isOverwritten(); // only such merges make room
    }
    List<CompactionCandidate> candidates = queue.candidates(compactable(table), files.lastSpace());
    return isMerging || (queue.isOpen() && !dueMerges(table, candidates).isEmpty());
  }
}

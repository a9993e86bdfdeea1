package io.quorate.sstable.compaction;

import io.quorate.sstable.compaction.CompactionPlanner.Due;
import io.quorate.sstable.file.DropTimes;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.strategy.CompactionCandidate;
import io.quorate.sstable.strategy.CompactionPlan;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.strategy.TombstoneRule;
import io.quorate.sstable.table.StorageTask;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the time windows of a table that are worth a rewrite with the {@link OtherWindows}. A dry
 * run measures the garbage first, so a window without garbage is never rewritten.
 *
 * <p>The age of a window counts from its last SSTable, in intervals of the {@link TombstoneRule}.
 * In each interval, a window is rewritten if its garbage exceeds the threshold. In each tenth
 * interval, any garbage is enough. Owned by the compaction thread.
 */
final class WindowRule {
  private static final int THOROUGH_INTERVALS = 10;

  /** After a start all windows are unchecked. One decision samples only so many of them. */
  private static final int MOST_FIRST_CHECKS = 32;

  /** The last check of each window, by the numbers of its SSTables. */
  private Map<Set<Long>, Check> checks = Map.of();

  private static final class Check {
    long age;

    /** Set by the thread of the dry run. */
    volatile boolean isWorthwhile;
  }

  /** Returns the next job for a table on which none runs; null if none is due. */
  @Nullable Due next(
      CompactionSettings settings, Merges merges, Purge purge, long nowSeconds, StorageTask task) {
    TombstoneRule rule = settings.tombstones();
    if (!CompactionSettings.hasTimeWindows(settings.options()) || rule.threshold() >= 1) {
      return null;
    }
    Map<Set<Long>, Check> earlier = checks;
    checks = new HashMap<>();
    Due due = null;
    int firstChecks = 0;
    for (CompactionPlan window : settings.strategy().all(merges.candidates())) {
      Set<Long> numbers =
          window.inputs().stream().map(CompactionCandidate::number).collect(Collectors.toSet());
      Check check = earlier.getOrDefault(numbers, new Check());
      checks.put(numbers, check);
      if (due == null && check.isWorthwhile) {
        RewriteJob job = merges.jobThatFits(window, false, task);
        due = job == null ? null : new Due(JobReason.WINDOW_GARBAGE, job);
      } else if (due == null && firstChecks < MOST_FIRST_CHECKS) {
        boolean isFirst = check.age == 0;
        double enough = beginCheck(check, merges.inputs(window), rule, merges, purge, nowSeconds);
        firstChecks += isFirst && check.age > 0 ? 1 : 0;
        if (enough < 1 && window.depth() <= GarbageRule.MOST_DEPTH) {
          RewriteJob job = merges.jobInOneStage(window, task).consultingWindows();
          due =
              new Due(
                  JobReason.DRY_RUN, job.measuring(share -> check.isWorthwhile = share > enough));
        }
      }
    }
    return due;
  }

  /** Returns the share of garbage above which a window is rewritten; 1 if no dry run is due. */
  private static double beginCheck(
      Check check,
      List<SSTable> window,
      TombstoneRule rule,
      Merges merges,
      Purge purge,
      long nowSeconds) {
    long writtenSeconds = greatest(window, each -> each.dropTimes().writtenSeconds());
    long age = (nowSeconds - writtenSeconds) / rule.intervalSeconds();
    if (age <= 0 || age == check.age) {
      return 1;
    }
    // After a start, the earlier checks count as done. Otherwise each start would read the table.
    long lastAge = check.age == 0 ? age - 1 : check.age;
    check.age = age;

    // While values are expiring, a rewrite would only anticipate the end of the whole window.
    long endSeconds = greatest(window, SSTableStatistics::maxLocalSeconds);
    boolean endsSoon =
        endSeconds >= purge.beforeSeconds()
            && (endSeconds - nowSeconds) / rule.intervalSeconds() < THOROUGH_INTERVALS;
    double purgeable = 0;
    for (SSTable sstable : window) {
      DropTimes times = sstable.statistics().dropTimes();
      purgeable = Math.max(purgeable, endsSoon ? 0 : times.shareBefore(purge.beforeSeconds()));
    }
    List<SSTable> covering = merges.covering(window);
    if (age / THOROUGH_INTERVALS != lastAge / THOROUGH_INTERVALS && !endsSoon) {
      return purgeable > 0 || !covering.isEmpty() ? 0 : 1;
    }
    // The sample counts an overwritten row half, because its new version stays.
    boolean isLikely =
        purgeable > Math.max(0.5, rule.threshold())
            || (!covering.isEmpty()
                && merges.coveredShare(window, covering) > rule.threshold() / 2);
    return isLikely ? rule.threshold() : 1;
  }

  private static long greatest(List<SSTable> window, ToLongFunction<SSTableStatistics> value) {
    return window.stream().map(SSTable::statistics).mapToLong(value).max().orElseThrow();
  }
}

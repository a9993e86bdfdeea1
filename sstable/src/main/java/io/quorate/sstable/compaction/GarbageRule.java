package io.quorate.sstable.compaction;

import io.quorate.sstable.strategy.CompactionCandidate;
import io.quorate.sstable.strategy.CompactionPlan;
import io.quorate.sstable.strategy.CompactionStrategy;
import io.quorate.sstable.strategy.DiskSpace;
import io.quorate.sstable.table.Backlog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Limits the space amplification of one table. If the table has more garbage than the {@link
 * DiskSpace} allows, its SSTables are merged although its strategy would wait. A table that only
 * gets new rows has no garbage, so this rule never rewrites it. Owned by the compaction thread.
 */
final class GarbageRule {
  /** A merge reads at most this number of SSTables at once. The strategy first reduces more. */
  static final int MOST_DEPTH = 64;

  /** A table counts as overwritten once it had this much garbage for each live byte. */
  private static final double OVERWRITTEN = 0.03;

  /** Merges are behind when the garbage exceeds its limit by this factor. */
  private static final double BEHIND = 1.25;

  /** The numbers of the SSTables that the last estimate has seen. */
  private Set<Long> sampled = Set.of();

  /** The results of the last estimate. */
  private double garbageBytes;

  private double liveBytes;
  private List<Estimate> estimates = List.of();

  /** The token at which the last merge of garbage has stopped. */
  private long resumeToken = Long.MIN_VALUE;

  private boolean isCheckDue;
  private boolean isOverwritten;

  /** Estimates the share of garbage in the inputs of a plan; see {@link GarbageSample}. */
  interface Sampler {
    double share(CompactionPlan plan, long rows);
  }

  private record Estimate(CompactionPlan plan, double share) {}

  /** Lets any new SSTable cause an estimate. A few tombstones can cover much data. */
  void requestEstimate() {
    isCheckDue = true;
  }

  /**
   * Lets the next merge begin at a token. If requests often interrupt the merges of a large table,
   * they would otherwise never reach its last tokens.
   */
  void resumeAt(long token) {
    resumeToken = token;
  }

  boolean isOverwritten() {
    return isOverwritten;
  }

  /**
   * Returns the backlog for which the garbage counts on a disk that is half full. It begins at the
   * limit, and reaches {@link Backlog#PACED} when merges are behind.
   */
  int backlog(long tableBytes, DiskSpace disk) {
    if (!isExceeded(disk) || !disk.isHalfFullWith(0)) {
      return 0;
    }
    double excess = (tableBytes / liveBytes - 1) / disk.allowedGarbage() - 1;
    return Math.clamp((long) (Backlog.PACED * excess / (BEHIND - 1)), 0, Backlog.REFUSED);
  }

  private boolean isExceeded(DiskSpace disk) {
    return garbageBytes > disk.negligibleBytes()
        && garbageBytes > disk.allowedGarbage() * liveBytes;
  }

  /** Returns the merges that bring the garbage below its limit, the most useful first. */
  List<CompactionPlan> due(
      CompactionStrategy strategy,
      List<CompactionCandidate> tables,
      DiskSpace disk,
      Sampler sampler) {
    long tableBytes = tables.stream().mapToLong(CompactionCandidate::bytes).sum();
    if (tableBytes <= disk.negligibleBytes()) {
      return List.of();
    }
    if (isEstimateDue(tables, tableBytes, disk)) {
      estimate(strategy, tables, tableBytes, sampler);
    }
    if (!isExceeded(disk)) {
      return List.of();
    }
    return strategy.reclaiming(
        tables,
        estimates.stream()
            .filter(each -> isWorthwhile(each.share, disk))
            .sorted(Comparator.comparingDouble(Estimate::share).reversed())
            .map(each -> each.plan.from(resumeToken))
            .toList());
  }

  /** Returns whether SSTables with a share of garbage are above the limit. */
  static boolean isWorthwhile(double share, DiskSpace disk) {
    return share > disk.allowedGarbage() * (1 - share);
  }

  private void estimate(
      CompactionStrategy strategy,
      List<CompactionCandidate> tables,
      long tableBytes,
      Sampler sampler) {
    isCheckDue = false;
    sampled = freeNumbers(tables);
    garbageBytes = 0;
    estimates = new ArrayList<>();
    for (CompactionPlan plan : strategy.all(tables)) {
      int depth = plan.depth();
      if (depth > 1 && depth <= MOST_DEPTH) {
        double share = sampler.share(plan, GarbageSample.ROWS * plan.inputBytes() / tableBytes);
        estimates.add(new Estimate(plan, share));
        garbageBytes += share * plan.inputBytes();
      }
    }
    liveBytes = tableBytes - garbageBytes;
    isOverwritten |= garbageBytes > OVERWRITTEN * liveBytes;
  }

  private static Set<Long> freeNumbers(List<CompactionCandidate> tables) {
    return tables.stream()
        .filter(table -> !table.busy())
        .map(CompactionCandidate::number)
        .collect(Collectors.toSet());
  }

  /** An estimate takes some hundred reads. It is repeated when the garbage may have grown much. */
  private boolean isEstimateDue(List<CompactionCandidate> tables, long tableBytes, DiskSpace disk) {
    if (isExceeded(disk)) {
      return !sampled.equals(freeNumbers(tables)); // the plans must be those of the present files
    }
    long newBytes =
        tables.stream()
            .filter(table -> !table.busy() && !sampled.contains(table.number()))
            .mapToLong(CompactionCandidate::bytes)
            .sum();
    return newBytes > (isCheckDue ? 0 : tableBytes * disk.allowedGarbage() / 8);
  }
}

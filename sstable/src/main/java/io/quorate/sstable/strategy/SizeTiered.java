package io.quorate.sstable.strategy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Merges SSTables of similar size. With the default settings, each byte is rewritten about once for
 * each fourfold growth (the size-tiered strategy of Bigtable and Cassandra).
 *
 * @param bucketLow lower limit for the size of an SSTable in a tier, as a share of the tier's mean
 * @param bucketHigh upper limit for it
 * @param smallBytes SSTables below this size are in one tier, because merging them costs little
 */
record SizeTiered(
    int minThreshold, int maxThreshold, double bucketLow, double bucketHigh, long smallBytes)
    implements CompactionStrategy {
  private static final Comparator<Run> BY_SIZE =
      Comparator.comparingLong(Run::bytes).thenComparingLong(Run::number);

  static SizeTiered read(OptionReader in) {
    int minThreshold = in.clampedWhole("min_threshold", 4, 2, 2, 1_000);
    double bucketLow = in.clampedReal("bucket_low", 0.5, 0, 1);
    double bucketHigh = in.clampedReal("bucket_high", 1.5, 1, 1_000);
    return new SizeTiered(
        minThreshold,
        in.clampedWhole(
            "max_threshold", Math.max(32, minThreshold), minThreshold, minThreshold, 10_000),
        bucketLow,
        bucketHigh,
        in.wholeLong("min_sstable_size", 4 << 20, 0, Long.MAX_VALUE));
  }

  @Override
  public List<CompactionPlan> due(List<CompactionCandidate> tables) {
    List<CompactionPlan> plans = new ArrayList<>();
    for (List<Run> tier : tiers(tables)) {
      if (tier.size() >= minThreshold) {
        plans.add(CompactionPlan.intoOne(Run.first(maxThreshold, tier)));
      }
    }
    // The smallest SSTables come first: merging them costs least.
    return plans;
  }

  @Override
  public int backlog(List<CompactionCandidate> tables) {
    return tiers(tables).stream()
        .mapToInt(tier -> Overlap.depthAbove(minThreshold - 1, Run.first(tier.size(), tier)))
        .sum();
  }

  @Override
  public List<CompactionPlan> all(List<CompactionCandidate> tables) {
    List<CompactionCandidate> free = tables.stream().filter(table -> !table.busy()).toList();
    return free.isEmpty() ? List.of() : List.of(CompactionPlan.intoOne(free));
  }

  /** Divides the runs that are not busy into tiers of similar size, ascending. */
  private List<List<Run>> tiers(List<CompactionCandidate> tables) {
    List<List<Run>> tiers = new ArrayList<>();
    List<Run> tier = new ArrayList<>();
    double average = 0;
    for (Run run : Run.of(tables).stream().sorted(BY_SIZE).toList()) {
      long bytes = run.bytes();
      boolean similar =
          bytes < smallBytes || (bytes >= average * bucketLow && bytes <= average * bucketHigh);
      if (!tier.isEmpty() && !similar) {
        tiers.add(tier);
        tier = new ArrayList<>();
        average = 0;
      }
      average = (average * tier.size() + bytes) / (tier.size() + 1);
      tier.add(run);
    }
    if (!tier.isEmpty()) {
      tiers.add(tier);
    }
    return tiers;
  }
}

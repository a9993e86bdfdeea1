package io.quorate.sstable.compaction;

import io.quorate.sstable.file.DropTimes;
import io.quorate.sstable.file.SSTableStatistics;
import java.util.Comparator;
import java.util.List;

/**
 * Decides whether an SSTable is rewritten alone, to purge tombstones and expired values. The
 * options and their defaults are those of Cassandra.
 *
 * @param enabled false for time windows without any of the options: an old window expires as a
 *     whole
 * @param threshold the SSTable is rewritten when a greater share of its data is purgeable; never if
 *     it is 1 or more
 * @param intervalSeconds least age of the SSTable. The share is an estimate, and without this an
 *     SSTable could be rewritten again and again
 * @param unchecked whether to ignore older data in other SSTables, which keeps tombstones from
 *     being purged
 */
public record TombstoneRule(
    boolean enabled, double threshold, long intervalSeconds, boolean unchecked) {
  private static final List<String> NAMES =
      List.of(
          "tombstone_threshold", "tombstone_compaction_interval", "unchecked_tombstone_compaction");

  static TombstoneRule read(String strategy, OptionReader in) {
    return new TombstoneRule(
        !strategy.equals("TimeWindowCompactionStrategy") || NAMES.stream().anyMatch(in::isGiven),
        in.real(NAMES.get(0), 0.2, 0, Double.MAX_VALUE),
        Math.max(1, in.wholeLong(NAMES.get(1), 86_400, 0, Long.MAX_VALUE)),
        in.flag(NAMES.get(2), false));
  }

  /**
   * The share of an SSTable that rewriting it would probably free; 0 when it is not worth it.
   *
   * @param others the SSTables of the table. {@code statistics} is skipped if it is among them
   * @param purgeableBefore see {@code PurgeRule}
   */
  public double gain(
      SSTableStatistics statistics,
      List<SSTableStatistics> others,
      long purgeableBefore,
      long nowSeconds) {
    DropTimes times = statistics.dropTimes();
    if (!enabled || nowSeconds - times.writtenSeconds() < intervalSeconds) {
      return 0;
    }
    double share = times.shareBefore(purgeableBefore);
    if (share > threshold && !unchecked) {
      share *= 1 - coveredShare(statistics, others);
    }
    return share > threshold ? share : 0;
  }

  /** The share of an SSTable's tokens for which another SSTable may have older data. */
  @SuppressWarnings("ReferenceEquality")
  private static double coveredShare(SSTableStatistics of, List<SSTableStatistics> others) {
    List<SSTableStatistics> older =
        others.stream()
            .filter(other -> other != of && other.mayBeOlderThan(of))
            .sorted(Comparator.comparingLong(SSTableStatistics::minToken))
            .toList();
    double from = (double) of.minToken();
    double covered = 0;
    for (SSTableStatistics other : older) {
      double first = Math.max(from, (double) other.minToken());
      double behind = Math.min(of.maxToken(), other.maxToken()) + 1.0;
      covered += Math.max(0, behind - first);
      from = Math.max(from, behind);
    }
    return covered / ((double) of.maxToken() - of.minToken() + 1);
  }
}

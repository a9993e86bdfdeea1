package io.quorate.sstable.strategy;

import io.quorate.sstable.file.DropTimes;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.Purge;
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
   * @param purge the tombstones that can be purged in all partitions
   */
  public double gain(
      SSTableStatistics statistics, List<SSTableStatistics> others, Purge purge, long nowSeconds) {
    return Math.max(
        purgeableShare(statistics, others, purge, nowSeconds),
        expiredShare(statistics, purge, nowSeconds));
  }

  private double purgeableShare(
      SSTableStatistics statistics, List<SSTableStatistics> others, Purge purge, long nowSeconds) {
    DropTimes times = statistics.dropTimes();
    if (!enabled || nowSeconds - times.writtenSeconds() < intervalSeconds) {
      return 0;
    }
    long before = purge.beforeSeconds();
    if (purge
        .lag()
        .needs(statistics.maxTimestampMicros(), statistics.expiries().lastWriteSeconds())) {
      before = Math.min(before, purge.lag().receivedSeconds());
    }
    double share = times.shareBefore(before);
    if (share > threshold && !unchecked) {
      share *= 1 - coveredShare(statistics, others, purge.beforeSeconds());
    }
    return share > threshold ? share : 0;
  }

  /**
   * The share of the expired values, if they are kept only for an absent replica or a grace period.
   * A rewrite replaces them by tombstones, which have no value. It waits for the last expiry, and
   * so happens only once.
   */
  private double expiredShare(SSTableStatistics statistics, Purge purge, long nowSeconds) {
    long endSeconds = statistics.dropTimes().endSeconds();
    boolean isKeptForAbsent =
        endSeconds > purge.lag().receivedSeconds()
            && purge
                .lag()
                .needs(statistics.maxTimestampMicros(), statistics.expiries().lastWriteSeconds())
            && endSeconds <= Math.min(purge.beforeSeconds(), nowSeconds);
    double share = (double) statistics.expiries().expiringBytes() / statistics.dataBytes();
    return isKeptForAbsent && share > threshold ? share : 0;
  }

  /** The share of an SSTable's tokens for which another SSTable may have older, live values. */
  @SuppressWarnings("ReferenceEquality")
  private static double coveredShare(
      SSTableStatistics of, List<SSTableStatistics> others, long expiredSeconds) {
    List<SSTableStatistics> older =
        others.stream()
            .filter(other -> other != of && other.mayBeCoveredBy(of, expiredSeconds))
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

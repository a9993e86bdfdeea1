package io.quorate.sstable.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.file.DropTimes;
import io.quorate.sstable.file.Expiries;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.Lifetime;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, tombstones fill the disk, or SSTables are rewritten again and again for nothing.
 */
class TombstoneRuleTest {

  @Test
  void onlyTombstonesThatCoverNoOlderSSTableCount() {
    TombstoneRule rule = new TombstoneRule(true, 0.2, 100, false);
    SSTableStatistics half = statistics(0, 99, 50, 60, 0.5);
    assertThat(rule.gain(half, List.of(), new Purge(1_000, Long.MAX_VALUE), 1_000)).isEqualTo(0.5);
    assertThat(rule.gain(half, List.of(), new Purge(1_000, Long.MAX_VALUE), 99))
        .as("it is new")
        .isZero();
    assertThat(rule.gain(half, List.of(), new Purge(7, Long.MAX_VALUE), 1_000))
        .as("their grace")
        .isZero();
    SSTableStatistics newer = statistics(0, 99, 61, 70, 0);
    assertThat(rule.gain(half, List.of(newer), new Purge(1_000, Long.MAX_VALUE), 1_000))
        .isEqualTo(0.5);
    SSTableStatistics beside = statistics(100, 199, 1, 2, 0);
    assertThat(rule.gain(half, List.of(beside), new Purge(1_000, Long.MAX_VALUE), 1_000))
        .isEqualTo(0.5);
    SSTableStatistics first = statistics(-50, 29, 1, 2, 0);
    SSTableStatistics within = statistics(10, 19, 1, 2, 0);
    SSTableStatistics last = statistics(80, 199, 1, 2, 0);
    assertThat(
            rule.gain(half, List.of(last, within, first), new Purge(1_000, Long.MAX_VALUE), 1_000))
        .isEqualTo(0.25);
    SSTableStatistics more = statistics(20, 39, 60, 70, 0);
    assertThat(
            rule.gain(
                half, List.of(last, within, first, more), new Purge(1_000, Long.MAX_VALUE), 1_000))
        .isZero();
  }

  /**
   * Statistics of an SSTable that was written in second 0. A part of its data was deleted in second
   * 7.
   */
  private static SSTableStatistics statistics(
      long minToken, long maxToken, long minMicros, long maxMicros, double deleted) {
    long[] counts = {(long) (deleted * 100)};
    return new SSTableStatistics(
        100,
        100,
        counts[0],
        100,
        minMicros,
        maxMicros,
        7,
        Long.MAX_VALUE,
        minToken,
        maxToken,
        false,
        false,
        false,
        true,
        false,
        new int[0],
        RowKeys.LOWEST,
        RowKeys.highest(),
        null,
        new DropTimes(0, 100, 0, new long[] {7}, counts),
        new Expiries(7, Lifetime.UNLIMITED, 0),
        null,
        List.of());
  }
}

package io.quorate.sstable.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, SSTables are rewritten for tombstones that cannot be purged, or never rewritten.
 */
class DropTimesTest {

  /** The estimate is never too high, and not much too low. */
  @Test
  void theEstimateIsNeverTooHigh() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = Seeds.random(seed);
      DropTimesCollector collector = new DropTimesCollector();
      List<Long> times = new ArrayList<>();
      long span = 1L << (1 + random.nextInt(34));
      for (int i = 1 + random.nextInt(2_000); i > 0; i--) {
        long seconds = 1_700_000_000L + random.nextLong(span);
        for (int run = 1 + random.nextInt(3); run > 0; run--) {
          times.add(seconds);
          collector.add(seconds, 1);
        }
      }
      ByteWriter written = new ByteWriter(64);
      collector.dropTimes(9, 2L * times.size()).write(written);
      ByteReader in = new ByteReader();
      in.over(written.bytes(), 0, written.length());
      DropTimes read = DropTimes.read(in);
      assertThat(in.hasRemaining()).isFalse();
      assertThat(read.writtenSeconds()).isEqualTo(9);
      long first = times.stream().mapToLong(time -> time).min().orElseThrow();
      long last = times.stream().mapToLong(time -> time).max().orElseThrow();
      long stretch = Math.max(1, (last - first) / 15);
      for (int probe = 0; probe < 20; probe++) {
        long before = first + random.nextLong(last - first + 2);
        double share = read.shareBefore(before);
        assertThat(share).as("seed %d", seed).isLessThanOrEqualTo(exact(times, before));
        assertThat(share).isGreaterThanOrEqualTo(exact(times, before - stretch));
      }
      assertThat(read.shareBefore(Long.MAX_VALUE)).isEqualTo(0.5);
    }
  }

  private static double exact(List<Long> times, long before) {
    return times.stream().filter(time -> time < before).count() / (2.0 * times.size());
  }
}

package io.quorate.sstable.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, a bulk load delays ordinary writes, or ordinary writes starve hints. */
class WriteThrottleTest {
  private static final long MILLISECOND = 1_000_000;

  /** A byte takes a millisecond, and the first hundred are free. */
  private static final WriteThrottle.Rate RATE =
      new WriteThrottle.Rate(1_000, WriteThrottle.Cause.COMPACTION, false);

  private final WriteThrottle throttle = new WriteThrottle();

  @Test
  void ordinaryWritesDoNotWaitForBatchWrites() {
    assertThat(throttle.pay(400, true, RATE, 0)).isEqualTo(300 * MILLISECOND);
    assertThat(throttle.pay(50, false, RATE, 0)).isZero();
    assertThat(throttle.waitNanos(true, 0)).isEqualTo(350 * MILLISECOND);
  }

  @Test
  void batchWritesKeepAnEighth() {
    assertThat(throttle.pay(1_000_000, false, RATE, 0)).isEqualTo(WriteThrottle.LONGEST_NANOS);
    assertThat(throttle.pay(20, true, RATE, 0)).isEqualTo(60 * MILLISECOND);
  }
}

package io.quorate.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** If this breaks, a disk fills up without a warning, or each compaction causes one. */
class DiskForecastTest {
  /** Returns the hours until the disk is full, after its use has followed a function of hours. */
  private static @Nullable Double forecast(double hours, DoubleUnaryOperator used) {
    MetricLog log = new MetricLog();
    long millis = 0;
    for (; millis < hours * 3_600_000; millis += Period.SAMPLE_MILLIS) {
      double share = used.applyAsDouble(millis / 3_600_000.0);
      log.add(millis, _ -> share);
    }
    Long seconds = DiskForecast.secondsUntilFull(log, millis - Period.SAMPLE_MILLIS);
    return seconds == null ? null : seconds / 3_600.0;
  }

  /** Garbage grows to a twentieth of the disk in two hours, and is then removed. */
  private static double garbage(double hours) {
    return hours % 2 / 40;
  }

  @Test
  void steadyGrowthIsExtrapolated() {
    assertThat(forecast(30, hours -> 0.4 + hours / 300)).isBetween(140.0, 160.0);
    assertThat(forecast(0.05, hours -> 0.4 + hours)).as("a new node").isBetween(0.5, 0.6);
  }

  @Test
  void compactionsAloneAndASingleJumpPredictNothing() {
    for (double now = 26; now < 28; now += 0.25) {
      assertThat(forecast(now, hours -> 0.7 + garbage(hours))).isNull();
    }
    assertThat(forecast(30, hours -> hours < 29 ? 0.3 : 0.6)).isNull();
    assertThat(forecast(30, hours -> 0.8 - hours / 100)).isNull();
  }

  @Test
  void growthShowsThroughCompactions() {
    assertThat(forecast(29, hours -> 0.4 + hours / 300 + garbage(hours))).isBetween(120.0, 200.0);
  }

  @Test
  void suddenGrowthIsNoticedWithinMinutes() {
    assertThat(forecast(30, hours -> 0.5 + Math.max(0, hours - 29.8) / 4)).isBetween(1.6, 2.0);
  }
}

package io.quorate.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, busy replicas get each read twice, or a read waits too long for a silent replica.
 */
class ResponseTimesTest {
  private final ResponseTimes times = new ResponseTimes();
  private long nowMillis = 5_000;

  private void answers(int count, long tookMillis) {
    for (int i = 0; i < count; i++) {
      times.add(
          TimeUnit.MILLISECONDS.toNanos(nowMillis), TimeUnit.MILLISECONDS.toNanos(tookMillis));
    }
  }

  private long overdueMillis() {
    return TimeUnit.NANOSECONDS.toMillis(times.percentile95Nanos());
  }

  @Test
  void aFewSlowAnswersDoNotRaiseTheLimit() {
    answers(970, 3);
    answers(30, 200);
    answers(24, 3);
    assertThat(overdueMillis()).isBetween(3L, 6L);
  }

  @Test
  void manySlowAnswersRaiseTheLimit() {
    answers(900, 3);
    answers(124, 200);
    assertThat(overdueMillis()).isBetween(200L, 400L);
  }

  @Test
  void slowAnswersAreForgottenAfterTwoSeconds() {
    answers(1_024, 200);
    nowMillis += 1_000;
    answers(32, 3);
    assertThat(overdueMillis()).isBetween(200L, 400L);
    nowMillis += 1_000;
    answers(32, 3);
    assertThat(overdueMillis()).isBetween(3L, 6L);
  }

  private int takePermits() {
    int permits = 0;
    while (times.takePermit()) {
      permits++;
    }
    return permits;
  }

  @Test
  void oneOfTwentyRequestsMayBeRepeated() {
    assertThat(takePermits()).isEqualTo(ResponseTimes.MAX_PERMITS);
    answers(1_000, 200);
    assertThat(takePermits()).isEqualTo(50);
    answers(100_000, 3);
    assertThat(takePermits()).isEqualTo(ResponseTimes.MAX_PERMITS);
  }

  @Test
  void everyTimeBelongsToAClass() {
    answers(32, 0);
    assertThat(overdueMillis()).isBetween(0L, 2L);
    nowMillis += 10_000;
    answers(320, 3_600_000);
    assertThat(overdueMillis()).isGreaterThan(10_000);
  }
}

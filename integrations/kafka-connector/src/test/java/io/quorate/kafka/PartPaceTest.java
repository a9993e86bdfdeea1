package io.quorate.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, idle tables load the cluster, or a busy table lags. */
class PartPaceTest {
  private static final long SECOND = 1_000_000_000;

  private final PartPace pace = new PartPace(2 * SECOND, 0);

  @Test
  void onlyAnIdlePartPauses() {
    int requests = 0;
    for (long now = 0; now < 60 * SECOND; now += SECOND / 100) {
      if (pace.isDue(now)) {
        pace.gotPage(now, true, true);
        requests++;
      }
    }
    assertThat(requests).isBetween(30, 35);
    pace.gotPage(62 * SECOND, false, true);
    assertThat(pace.isDue(62 * SECOND)).isTrue();
    pace.gotPage(63 * SECOND, true, false);
    assertThat(pace.isDue(63 * SECOND)).isTrue();
  }

  @Test
  void theLagCountsFromTheLastCompletePage() {
    pace.gotPage(SECOND, false, true);
    pace.caughtUp();
    pace.gotPage(5 * SECOND, false, false);
    assertThat(pace.lagSeconds(6 * SECOND)).isEqualTo(5);
  }
}

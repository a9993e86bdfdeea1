package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, work that is merely slow is repeated for ever. */
class RetryTimeoutTest {
  private static final long SECOND = 1_000_000_000;

  private final RetryTimeout timeout = new RetryTimeout();

  @Test
  void itDoublesAfterEachLossUpToItsLimit() {
    timeout.expired(timeout.nanos(SECOND));
    assertThat(timeout.nanos(SECOND)).isEqualTo(2 * SECOND);
    for (int i = 0; i < 100; i++) {
      timeout.expired(timeout.nanos(SECOND));
    }
    assertThat(timeout.nanos(SECOND)).isEqualTo(RetryTimeout.MAX_NANOS);
  }

  @Test
  void itFollowsTheAnswersUpAndDown() {
    timeout.expired(60 * SECOND);
    timeout.answered(3 * SECOND);
    assertThat(timeout.nanos(SECOND)).isEqualTo(6 * SECOND);
    for (int i = 0; i < 50; i++) {
      timeout.answered(SECOND / 100);
    }
    assertThat(timeout.nanos(SECOND)).isEqualTo(SECOND);
  }
}

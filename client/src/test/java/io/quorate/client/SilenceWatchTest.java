package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.SilenceWatch.Finding;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, a short pause of a node delays requests, or requests are retried needlessly. */
class SilenceWatchTest {
  private final SilenceWatch watch = new SilenceWatch();
  private long now;

  /** Lets the time until the next check pass, and some more. */
  private Finding check(long lateMillis) {
    now += watch.nextCheckNanos(now) + TimeUnit.MILLISECONDS.toNanos(lateMillis);
    return watch.check(now, true);
  }

  @Test
  void aNodeIsSilentWhenItDoesNotAnswerASimpleQuestion() {
    assertThat(watch.sent(0)).isTrue();
    assertThat(check(0)).isEqualTo(Finding.ASK);
    assertThat(watch.isSilent()).isFalse();
    assertThat(check(0)).isEqualTo(Finding.SILENT);
    assertThat(watch.isSilent()).isTrue();
    watch.heard();
    assertThat(watch.isSilent()).isFalse();
  }

  @Test
  void aLongRequestIsLeftAloneWhenTheNodeAnswersTheQuestion() {
    watch.sent(0);
    assertThat(check(0)).isEqualTo(Finding.ASK);
    watch.heard();
    assertThat(check(0)).isEqualTo(Finding.DONE);
    assertThat(watch.sent(1)).isTrue();
  }

  /** The answers may have arrived while this client was paused, but are not read yet. */
  @Test
  void aPausedClientDoesNotTakeItsNodesForSilent() {
    watch.sent(0);
    assertThat(check(0)).isEqualTo(Finding.ASK);
    assertThat(check(500)).isEqualTo(Finding.WAIT);
    watch.heard();
    assertThat(check(0)).isEqualTo(Finding.DONE);
    assertThat(watch.isSilent()).isFalse();
  }

  @Test
  void theIntervalFollowsTheUsualResponseTime() {
    assertThat(intervalMillis(20, 20)).isBetween(50L, 80L);
    assertThat(intervalMillis(1, 1)).isEqualTo(4);
    assertThat(intervalMillis(1, 100)).isEqualTo(4); // one of a hundred is late, as after a backoff
    assertThat(intervalMillis(3_000, 3_000)).isEqualTo(150);
  }

  private long intervalMillis(long tookMillis, long eachHundredthTookMillis) {
    for (int i = 1; i <= 1_050; i++) {
      long millis = i % 100 == 0 ? eachHundredthTookMillis : tookMillis;
      watch.tookNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
    return TimeUnit.NANOSECONDS.toMillis(watch.nextCheckNanos(now) + 500_000);
  }
}

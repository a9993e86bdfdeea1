package io.quorate.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.coordinator.health.LinkProbe.Delay;
import io.quorate.coordinator.health.LinkProbe.Stamp;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** If this breaks, a slow link looks like a wrong clock. */
class LinkProbeTest {
  private static final long SECOND = 1_000_000;

  /** The monotonic clock of B minus that of A. */
  private long offset = 777 * SECOND;

  private final LinkProbe atA = new LinkProbe(0, 0);
  private final LinkProbe atB = new LinkProbe(offset, offset);
  private long now;

  /** Sends a message from A to B and one back, and returns what A knows about the second one. */
  private Delay exchange(long thereMicros, long backMicros) {
    Stamp there = atA.stamp(now);
    now += thereMicros;
    atB.received(there, now + offset);
    now += 30_000;
    Stamp back = atB.stamp(now + offset);
    now += backMicros;
    Delay delay = atA.received(back, now);
    atA.tick();
    return delay;
  }

  @Test
  void theTrueDelayIsWithinTheBoundsWhileTheClocksDrift() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      long back = random.nextLong(10L << random.nextInt(21));
      Delay delay = exchange(random.nextLong(10L << random.nextInt(21)), back);
      assertThat(back).isBetween(delay.leastMicros(), delay.mostMicros());
      now += SECOND;
      offset += random.nextInt(-400, 400);
    }
  }

  @Test
  void aQuickRoundTripBoundsALaterSlowMessage() {
    exchange(1_000, 1_000);
    Delay delay = exchange(1_000, 15 * SECOND);

    assertThat(delay.mostMicros() - delay.leastMicros()).isLessThan(SECOND / 20);
  }

  @Test
  void theBoundsBeginAgainAfterTheOtherMachineWasSuspended() {
    exchange(1_000, 1_000);
    offset -= 100 * SECOND;
    Delay delay = exchange(1_000, 1_000);

    assertThat(1_000L).isBetween(delay.leastMicros(), delay.mostMicros());
  }

  @Test
  void oneSlowRoundTripDoesNotChangeTheUsualOne() {
    exchange(100, 100);
    exchange(100, 100);
    exchange(SECOND, SECOND);

    assertThat(atA.roundTripMicros()).isEqualTo(200);
  }

  @Test
  void aMessageWithoutAnEchoHasNoBounds() {
    assertThat(atA.received(atB.stamp(offset), 0)).isNull();
  }

  @Test
  void readingsThatCouldOverflowAreRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Stamp(Long.MIN_VALUE, 0, 0, false));
  }
}

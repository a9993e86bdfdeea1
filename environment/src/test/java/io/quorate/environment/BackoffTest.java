package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedWorld;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** If this breaks, nodes retry all at once, in a busy loop, or after a very long time. */
class BackoffTest {
  private static final long MILLI = 1_000_000;

  private final Backoff backoff = new Backoff(new SimulatedWorld(1).random(), 10, 50);

  @Test
  void pausesDoubleUpToTheirBound() {
    for (long limit : new long[] {10, 20, 40, 50, 50}) {
      assertThat(backoff.nextNanos()).isBetween(limit * MILLI / 2, limit * MILLI);
    }
    backoff.reset();
    assertThat(backoff.nextNanos()).isBetween(5 * MILLI, 10 * MILLI);
  }

  @Test
  void pausesAreSpreadAndStayBounded() {
    long[] pauses = LongStream.generate(backoff::nextNanos).skip(3).limit(1_000).sorted().toArray();
    assertThat(pauses[0]).isBetween(25 * MILLI, 26 * MILLI);
    assertThat(pauses[999]).isBetween(49 * MILLI, 50 * MILLI);
  }
}

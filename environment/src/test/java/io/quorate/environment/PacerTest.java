package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedWorld;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** If this breaks, background work delays clients, or takes hours on an idle cluster. */
class PacerTest {
  private static final long SECOND = 1_000_000_000;
  private static final long STEP_NANOS = 2_000_000;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Pacer pacer = new Pacer(world.addHost("a", 2).boot());

  private void serve(int requestsPerSecond) {
    pacer.watch(() -> world.elapsedNanos() * requestsPerSecond / SECOND);
    world.runFor(3 * SECOND);
  }

  /** Returns the percentage of ten seconds for which each of some jobs works. */
  private long[] shares(LongUnaryOperator... pauses) {
    long[] steps = new long[pauses.length];
    for (int job = 0; job < pauses.length; job++) {
      step(pauses[job], steps, job);
    }
    world.runFor(10 * SECOND);
    return Arrays.stream(steps)
        .map(count -> Math.round(count * 10.0 * STEP_NANOS / SECOND))
        .toArray();
  }

  private void step(LongUnaryOperator pause, long[] steps, int job) {
    steps[job]++;
    world.after(
        STEP_NANOS,
        () -> world.after(pause.applyAsLong(STEP_NANOS), () -> step(pause, steps, job)));
  }

  @Test
  void withoutClientsNothingPauses() {
    serve(3);
    assertThat(
            shares(nanos -> pacer.afterNeeded(nanos, 0), pacer::afterElastic, pacer::afterOptional))
        .containsOnly(100);
  }

  @Test
  void besideClientsEachClassHasItsShare() {
    serve(1_000);
    assertThat(
            shares(
                nanos -> pacer.afterNeeded(nanos, 0),
                nanos -> pacer.afterNeeded(nanos, 1),
                pacer::afterElastic,
                pacer::afterOptional))
        .containsExactly(25, 100, 25, 5);
  }

  @Test
  void elasticJobsDivideOneShare() {
    serve(1_000);
    assertThat(shares(pacer::afterElastic, pacer::afterElastic, pacer::afterElastic))
        .containsOnly(8);
  }

  @Test
  void aSlowSyncCausesNoLongPause() {
    serve(1_000);
    assertThat(pacer.afterElastic(30 * SECOND)).isBetween(SECOND / 10, SECOND / 2);
    assertThat(pacer.afterNeeded(30 * SECOND, 0)).isLessThan(SECOND / 2);
  }

  @Test
  void longStepsHoldUpNeitherShortOnesNorLaterJobs() {
    serve(1_000);
    for (int i = 0; i < 100; i++) {
      assertThat(pacer.afterElastic(SECOND / 10)).isPositive();
    }
    assertThat(pacer.afterElastic(STEP_NANOS)).isLessThan(SECOND / 10);
    world.runFor(SECOND);
    assertThat(pacer.afterElastic(STEP_NANOS)).isEqualTo(3 * STEP_NANOS);
  }
}

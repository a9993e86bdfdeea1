package io.quorate.coordinator.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Clock;
import io.quorate.environment.Histogram;
import io.quorate.environment.simulated.SimulatedWorld;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** If this breaks, a join slows the clients down, or busy clients keep a join from ending. */
class StreamPaceTest {
  private static final long MIB = 1 << 20;
  private static final long SECOND = 1_000_000_000L;

  /** The time that the disks and the network take for a MiB. */
  private static final long MIB_NANOS = SECOND / 200;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Clock clock = world.addHost("node", 1).boot().clock();
  private final long[] requests = new long[Histogram.BUCKETS];
  private final StreamPace pace = new StreamPace(clock, () -> new Histogram(requests));

  StreamPaceTest() {
    requests[Histogram.bucketOf(1_000)] = 1_000;
  }

  /**
   * Streams for some seconds, and returns the mean rate in MiB/s.
   *
   * @param micros gives the latency of the clients for the rate of the stream
   */
  private long stream(int seconds, LongUnaryOperator micros) {
    long mib = 0;
    for (long end = clock.nanos() + seconds * SECOND; clock.nanos() < end; mib++) {
      long nanos = Math.max(MIB_NANOS, pace.pauseNanos(MIB));
      world.runFor(nanos);
      requests[Histogram.bucketOf(micros.applyAsLong(SECOND / nanos))] += nanos / 1_000_000;
    }
    return mib / seconds;
  }

  @Test
  void aStreamThatDelaysNobodyHasNoLimit() {
    assertThat(stream(30, rate -> 1_500)).isGreaterThan(190);
  }

  @Test
  void theRateStaysNearTheOneThatClientsBearAndThenRecovers() {
    LongUnaryOperator micros = rate -> rate > 40 ? 20_000 : 1_000;
    stream(10, micros);
    assertThat(stream(60, micros)).isBetween(15L, 45L);

    stream(20, rate -> 1_000);
    assertThat(stream(10, rate -> 1_000)).isGreaterThan(190);
  }

  @Test
  void aLatencyWithAnotherCauseSlowsAStreamOnlyForAWhile() {
    stream(40, rate -> 50_000);
    assertThat(stream(10, rate -> 50_000)).isGreaterThan(190);
  }
}

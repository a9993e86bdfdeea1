package io.quorate.coordinator.stream;

import io.quorate.environment.Clock;
import io.quorate.environment.Histogram;
import io.quorate.environment.Throttle;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Slows streaming down while it delays the clients of this node. The node pays here for the bytes
 * that it fetches, and for the files that it sends.
 *
 * <p>Once a second, the latency of the clients is compared with its <em>usual</em> value, from the
 * time before the stream. If it has more than doubled, the rate is halved. Otherwise the rate grows
 * by a quarter, until it limits nothing. If the latency stays high at the lowest rate, streaming is
 * not the cause, and that latency is the usual one from then on. So a stream always makes progress.
 *
 * <p>Safe for concurrent use.
 */
public final class StreamPace {
  static final long LOWEST_BYTES_PER_SECOND = 2 << 20;

  /** The latency is that which this share of the requests does not exceed. */
  private static final double PERCENTILE = 0.95;

  /** The latency may grow by this much besides doubling. No client notices less. */
  private static final double TOLERANCE_MICROS = 1_000;

  /** Fewer requests say nothing about the latency. */
  private static final int LEAST_REQUESTS = 20;

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After a pause of this length, a new stream begins. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final double UNKNOWN = Double.POSITIVE_INFINITY;

  private final Clock clock;
  private final Supplier<Histogram> requestMicros;
  private final Throttle throttle;

  /** The present limit; 0 for none. */
  private long bytesPerSecond;

  private double usualMicros = UNKNOWN;
  private long windowBeganNanos;
  private long windowBytes;
  private Histogram beforeWindow = Histogram.EMPTY;

  /**
   * @param requestMicros returns the durations of all requests of clients since the node's start
   */
  public StreamPace(Clock clock, Supplier<Histogram> requestMicros) {
    this.clock = clock;
    this.requestMicros = requestMicros;
    this.throttle = new Throttle(clock, 0);
    this.windowBeganNanos = clock.nanos() - IDLE_NANOS;
  }

  /** Pays for bytes that were just streamed. Returns the pause before the next ones. */
  synchronized long pauseNanos(long bytes) {
    long windowNanos = clock.nanos() - windowBeganNanos;
    if (windowNanos >= WINDOW_NANOS) {
      endWindow(windowNanos);
    }
    windowBytes += bytes;
    return throttle.pauseNanos(bytes);
  }

  private void endWindow(long windowNanos) {
    Histogram all = requestMicros.get();
    Histogram window = all.minus(beforeWindow);
    double micros = window.count() < LEAST_REQUESTS ? UNKNOWN : window.percentile(PERCENTILE);
    if (windowNanos >= IDLE_NANOS) {
      usualMicros = micros;
      bytesPerSecond = 0;
    } else {
      adapt(micros, (long) (windowBytes * 1e9 / windowNanos));
    }
    throttle.limitTo(bytesPerSecond);
    beforeWindow = all;
    windowBeganNanos += windowNanos;
    windowBytes = 0;
  }

  private void adapt(double micros, long reachedBytesPerSecond) {
    if (micros == UNKNOWN || micros <= 2 * usualMicros + TOLERANCE_MICROS) {
      boolean limitsNothing = bytesPerSecond > 2 * reachedBytesPerSecond;
      bytesPerSecond = limitsNothing ? 0 : bytesPerSecond + bytesPerSecond / 4;
      if (micros < usualMicros) { // slowly, so that one quiet second does not become the measure
        usualMicros = usualMicros == UNKNOWN ? micros : (7 * usualMicros + micros) / 8;
      }
    } else if (bytesPerSecond == LOWEST_BYTES_PER_SECOND) {
      usualMicros = micros;
    } else {
      bytesPerSecond = Math.max(LOWEST_BYTES_PER_SECOND, reachedBytesPerSecond / 2);
    }
  }
}

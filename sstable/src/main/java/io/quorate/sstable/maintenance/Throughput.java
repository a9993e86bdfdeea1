package io.quorate.sstable.maintenance;

import io.quorate.environment.Clock;
import io.quorate.environment.Throttle;

/**
 * Limits the bytes that compactions read a second, and lets them pause while shards are busy. If
 * much work waits, the limit rises and the pauses end, so that SSTables do not pile up.
 *
 * <p>Safe for concurrent use.
 */
final class Throughput {
  /** A shard that takes longer than this to begin a task is busy. */
  static final long BUSY_NANOS = 1_000_000;

  private static final long LONGEST_YIELD_NANOS = 20_000_000;

  /**
   * If the waiting work would take longer than this, the limit rises in proportion. A large
   * compaction takes minutes, and small ones that wait meanwhile are no reason for more load.
   */
  private static final double USUAL_WAIT_SECONDS = 120;

  private static final double MOST_RAISE = 4;

  /** From this multiple of the limit on, compactions do not pause for busy shards. */
  private static final double URGENT_RAISE = 2;

  private final Throttle throttle;
  private volatile long bytesPerSecond;
  private volatile long waitingBytes;

  /** The current limit, as a multiple of {@link #bytesPerSecond}. */
  private volatile double factor = 1;

  Throughput(Clock clock, long bytesPerSecond) {
    this.throttle = new Throttle(clock, bytesPerSecond);
    this.bytesPerSecond = bytesPerSecond;
  }

  void set(long bytes) {
    bytesPerSecond = bytes;
    adapt();
  }

  /** Notes how many bytes the due compactions will read that wait for others to end. */
  void setWaiting(long bytes) {
    waitingBytes = bytes;
    adapt();
  }

  private void adapt() {
    long rate = bytesPerSecond == 0 ? CompactionOptions.DEFAULT.bytesPerSecond() : bytesPerSecond;
    factor = Math.clamp(waitingBytes / (rate * USUAL_WAIT_SECONDS), 1, MOST_RAISE);
    throttle.limitTo((long) (bytesPerSecond * factor));
  }

  /** Time to wait after reading bytes, so that the limit is kept. */
  long pauseNanos(long bytes) {
    return throttle.pauseNanos(bytes);
  }

  /**
   * Time to pause so that requests go first.
   *
   * @param lateNanos time that a shard has taken to begin a task
   */
  long yieldNanos(long lateNanos) {
    return lateNanos <= BUSY_NANOS || factor >= URGENT_RAISE
        ? 0
        : Math.min(lateNanos, LONGEST_YIELD_NANOS);
  }
}

package io.quorate.environment.connections;

import java.util.concurrent.TimeUnit;

/**
 * The number of requests that background work keeps in flight to a distant node. It begins small,
 * and doubles with each round trip while the answers are prompt, like the slow start of TCP (RFC
 * 5681). Late answers have waited in a queue, so they make it shrink. The work then fills a fast
 * link, and does not pile up before a slow one.
 *
 * <p>Not thread-safe.
 */
public final class CongestionWindow {
  /** An answer is prompt if it takes at most twice the usual time, and this much more. */
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final int least;
  private int size;

  public CongestionWindow(int least) {
    this.least = least;
    this.size = least;
  }

  public int size() {
    return size;
  }

  /**
   * Records answers.
   *
   * @param usualNanos the time that it takes on an idle link
   * @param most the limit of the size
   */
  public void answered(int count, long tookNanos, long usualNanos, int most) {
    int step = tookNanos <= 2 * usualNanos + TOLERANCE_NANOS ? count : -count;
    size = Math.max(least, Math.min(size + step, most));
  }

  /** Returns to the least size, as after a failure. */
  public void restart() {
    size = least;
  }
}

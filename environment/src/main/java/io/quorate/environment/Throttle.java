package io.quorate.environment;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes a second of all its users together. A user works on one page, {@linkplain
 * #pauseNanos pays} for it, and pauses before its next page.
 *
 * <p>Pauses end in the order of the payments, and each user has only one page that is not paid off.
 * So the users take turns, and none starves: it waits for at most one page of each other user.
 *
 * <p>Safe for concurrent use.
 */
public final class Throttle {
  /**
   * Users also spend time on their work and are woken up late. They may make up for this much of
   * it, so that their rate reaches the limit.
   */
  private static final long MOST_CREDIT_NANOS = 100_000_000;

  private final Clock clock;
  private volatile long bytesPerSecond;

  /** The time until which the bytes so far use up the rate. */
  private final AtomicLong paidUntilNanos = new AtomicLong(Long.MIN_VALUE);

  /**
   * @param bytesPerSecond 0 for no limit
   */
  public Throttle(Clock clock, long bytesPerSecond) {
    this.clock = clock;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Changes the limit for the bytes that follow; 0 for no limit. */
  public void limitTo(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  /** Returns the limit; 0 if there is none. */
  public long bytesPerSecond() {
    return bytesPerSecond;
  }

  /** Pays for bytes that were just read or sent. Returns the pause that keeps the limit. */
  public long pauseNanos(long bytes) {
    long rate = bytesPerSecond;
    if (rate == 0 || bytes == 0) {
      return 0;
    }
    long now = clock.nanos();
    long cost = (long) (bytes * 1e9 / rate);
    long until =
        paidUntilNanos.updateAndGet(paid -> Math.max(paid, now - MOST_CREDIT_NANOS) + cost);
    return Math.max(0, until - now);
  }
}

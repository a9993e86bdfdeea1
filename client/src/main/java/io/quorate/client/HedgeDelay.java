package io.quorate.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * An estimate of the time in which 99 of 100 responses to a statement arrive. A read that takes
 * longer is also sent to a second node. The estimate is never less than 50 ms, so that busy nodes
 * do not get each read twice.
 *
 * <p>Safe for concurrent use. If two threads change the estimate at the same time, one of the
 * changes is lost, which does no harm.
 */
final class HedgeDelay {
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * One of so many faster responses lowers the estimate by a sixth, and each slower one raises it
   * by a quarter. So it settles where one response of a hundred is slower.
   */
  private static final int SAMPLED = 64;

  private volatile long nanos = FIRST_NANOS;

  /** Adds the time of a response. For most statements, this only reads. */
  void add(long tookNanos) {
    long usual = nanos;
    if (tookNanos > usual) {
      nanos = usual + usual / 4;
    } else if (usual > LEAST_NANOS && ThreadLocalRandom.current().nextInt(SAMPLED) == 0) {
      nanos = Math.max(LEAST_NANOS, usual - usual / 6);
    }
  }

  /** Returns whether a response that has not arrived after this time is late. */
  boolean isExceededBy(long waitedNanos) {
    return waitedNanos > nanos;
  }
}

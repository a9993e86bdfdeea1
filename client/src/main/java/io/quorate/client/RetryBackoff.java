package io.quorate.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff for a statement that no node could execute. After each delay, a new round
 * tries all nodes again. The delay doubles from 10 ms to 320 ms. Jitter shortens it by up to half,
 * so that many clients do not retry at the same moment.
 */
final class RetryBackoff {
  /** The maximum number of retry rounds. Their delays add up to at most 0.63 seconds. */
  static final int MAX_ROUNDS = 6;

  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private RetryBackoff() {}

  /**
   * Returns true if a statement may back off again.
   *
   * @param number the number of earlier backoffs
   * @param leftNanos the rest of the statement's time limit
   */
  static boolean isAllowed(int number, long delayNanos, long leftNanos) {
    return number < MAX_ROUNDS && delayNanos < leftNanos;
  }

  /**
   * Returns the next delay.
   *
   * @param number the number of earlier backoffs
   */
  static long delayNanos(int number) {
    long longest = FIRST_NANOS << number;
    return ThreadLocalRandom.current().nextLong(longest / 2, longest + 1);
  }
}

package io.quorate.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The pauses of a statement that no node could execute: after each one, all nodes are tried again.
 * The pauses double, from 10 ms to 320 ms. Each is shortened by up to a half at random, so that the
 * statements of many clients do not return at the same time.
 */
final class RetryPauses {
  /** The greatest number of pauses. Together they take at most 0.63 seconds. */
  static final int MAX_PAUSES = 6;

  private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private RetryPauses() {}

  /**
   * Returns true if a statement may make another pause.
   *
   * @param number the number of pauses before it
   * @param leftNanos the rest of the statement's time limit
   */
  static boolean isAllowed(int number, long pauseNanos, long leftNanos) {
    return number < MAX_PAUSES && pauseNanos < leftNanos;
  }

  /**
   * Returns the length of a pause.
   *
   * @param number the number of pauses before it
   */
  static long pauseNanos(int number) {
    long longest = FIRST_NANOS << number;
    return ThreadLocalRandom.current().nextLong(longest / 2, longest + 1);
  }
}

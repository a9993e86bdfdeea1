package io.quorate.environment;

import java.util.concurrent.TimeUnit;

/**
 * The time after which an attempt counts as lost. It follows the measured times of earlier
 * attempts, and grows after an attempt without an answer, like the retransmission timeout of TCP
 * (RFC 6298). So work that is merely slow is never repeated for ever.
 *
 * <p>Example: answers take 3 s, and the caller waits for at least 1 s. The first attempt expires
 * after 1 s and the second one after 2 s. The third one may take 4 s, and succeeds.
 *
 * <p>Not thread-safe.
 */
public final class RetryTimeout {
  /** The longest timeout. No node works on a request for longer. */
  public static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

  private long meanNanos;
  private long deviationNanos;

  /** The least timeout until the next answer. */
  private long raisedNanos;

  /** Records the time that an attempt has taken. */
  public void answered(long tookNanos) {
    raisedNanos = 0;
    if (meanNanos == 0) {
      meanNanos = tookNanos;
    } else {
      deviationNanos += (Math.abs(tookNanos - meanNanos) - deviationNanos) / 4;
      meanNanos += (tookNanos - meanNanos) / 8;
    }
  }

  /** Records that an attempt has had no answer for some time, and was given up. */
  public void expired(long waitedNanos) {
    raisedNanos = Math.max(raisedNanos, 2 * Math.min(waitedNanos, MAX_NANOS));
  }

  /** Returns the usual time of an attempt; 0 before the first answer. */
  public long meanNanos() {
    return meanNanos;
  }

  /** Returns the timeout of the next attempt, which is not below {@code leastNanos}. */
  public long nanos(long leastNanos) {
    long measuredNanos = meanNanos + Math.max(meanNanos, 4 * deviationNanos);
    return Math.max(leastNanos, Math.min(Math.max(measuredNanos, raisedNanos), MAX_NANOS));
  }
}

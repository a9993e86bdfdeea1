package io.quorate.coordinator.health;

import java.util.Arrays;

/**
 * The response times of other nodes for reads during the last seconds. A read that waits longer
 * than 95 % of them asks one more replica. This adds at most 5 % of requests, even if all nodes are
 * busy (hedged requests; Dean and Barroso, "The Tail at Scale", 2013).
 *
 * <p>When all nodes suddenly become slow, this limit follows a moment later. So every 20 answers
 * permit only one read to ask early. Unused permits are kept up to a limit. They are used when a
 * node stops answering, until {@link SlowReplicas} contains it.
 *
 * <p>Times are counted in buckets, each of which has twice the limit of the previous one.
 *
 * <p>Owned by its shard; not thread-safe.
 */
public final class ResponseTimes {
  private static final long WINDOW_NANOS = 1_000_000_000;

  /** Logarithm of the limit of the first bucket: about a millisecond. */
  private static final int FIRST_CLASS_BITS = 20;

  private static final int CLASSES = 16;

  /** Number of answers after which the percentile is computed again. */
  private static final int ANSWERS_PER_UPDATE = 32;

  private static final int ANSWERS_PER_PERMIT = 20;

  public static final int MAX_PERMITS = 128;

  private int[] thisWindow = new int[CLASSES];
  private int[] lastWindow = new int[CLASSES];
  private long windowBeganNanos;
  private int answers;
  private long percentile95Nanos;

  /** Answers for which no permit was used yet. */
  private int unusedAnswers = MAX_PERMITS * ANSWERS_PER_PERMIT;

  /**
   * Adds one answer.
   *
   * @param now current time, by this node's clock
   * @param tookNanos time since the request was sent
   */
  public void add(long now, long tookNanos) {
    if (now - windowBeganNanos >= WINDOW_NANOS) {
      int[] oldest = lastWindow;
      lastWindow = thisWindow;
      thisWindow = oldest;
      Arrays.fill(thisWindow, 0);
      windowBeganNanos = now;
    }
    int bits = Long.SIZE - Long.numberOfLeadingZeros(tookNanos >> FIRST_CLASS_BITS);
    thisWindow[Math.min(bits, CLASSES - 1)]++;
    unusedAnswers = Math.min(unusedAnswers + 1, MAX_PERMITS * ANSWERS_PER_PERMIT);
    if (++answers % ANSWERS_PER_UPDATE == 0) {
      percentile95Nanos = computePercentile95();
    }
  }

  private long computePercentile95() {
    int total = Arrays.stream(thisWindow).sum() + Arrays.stream(lastWindow).sum();
    int slower = 0;
    int slowest = CLASSES;
    while (slower * 20 <= total) {
      slowest--;
      slower += thisWindow[slowest] + lastWindow[slowest];
    }
    return 1L << (FIRST_CLASS_BITS + slowest);
  }

  /** Returns whether a read may ask a further replica early. If so, uses a permit. */
  public boolean takePermit() {
    if (unusedAnswers < ANSWERS_PER_PERMIT) {
      return false;
    }
    unusedAnswers -= ANSWERS_PER_PERMIT;
    return true;
  }

  /** Returns the time in which 95 % of the answers came; 0 while there are too few answers. */
  public long percentile95Nanos() {
    return percentile95Nanos;
  }
}

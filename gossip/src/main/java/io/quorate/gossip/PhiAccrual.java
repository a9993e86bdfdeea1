package io.quorate.gossip;

/**
 * The phi accrual failure detector: Hayashibara, Défago, Yared and Katayama, <i>The φ Accrual
 * Failure Detector</i>, SRDS 2004, section 4. {@code phi} is {@code -log10} of the probability that
 * a heartbeat arrives later than now, if the intervals are normally distributed. It grows with the
 * silence, and faster for a node with regular heartbeats. Therefore one threshold suits fast and
 * slow links.
 *
 * <p>Owned by the core; not thread-safe.
 */
final class PhiAccrual {
  private static final int WINDOW = 100;

  private final double minDeviation;
  private final long[] intervals = new long[WINDOW];
  private int count;
  private int next;
  private double sum;
  private double sumOfSquares;
  private long lastNanos;

  /** Starts with an estimated interval, to detect a node that dies after its first heartbeat. */
  PhiAccrual(long nowNanos, long firstGuessNanos, long minDeviationNanos) {
    this.minDeviation = minDeviationNanos;
    this.lastNanos = nowNanos;
    add(firstGuessNanos - firstGuessNanos / 4);
    add(firstGuessNanos + firstGuessNanos / 4);
  }

  /** Records a heartbeat. */
  void arrived(long nowNanos) {
    add(nowNanos - lastNanos);
    lastNanos = nowNanos;
  }

  /** Records another sign of life. It ends the silence and does not change the statistics. */
  void heard(long nowNanos) {
    lastNanos = nowNanos;
  }

  /** Excludes a time in which this node itself was paused, and which ends now. */
  void skip(long pausedNanos, long nowNanos) {
    lastNanos = Math.min(lastNanos + pausedNanos, nowNanos);
  }

  long silenceNanos(long nowNanos) {
    return nowNanos - lastNanos;
  }

  /** Returns whether the silence is longer than the mean interval. Until then phi is below 0.31. */
  boolean isOverdue(long nowNanos) {
    return silenceNanos(nowNanos) * (double) count > sum;
  }

  double phi(long nowNanos) {
    double mean = sum / count;
    double variance = Math.max(0, sumOfSquares / count - mean * mean);
    double deviation = Math.max(Math.sqrt(variance), minDeviation);
    double y = (silenceNanos(nowNanos) - mean) / deviation;
    // A logistic approximation of the normal distribution's tail, within 1.4e-4 (Bowling et al.,
    // Journal of Industrial Engineering and Management, 2009).
    double e = Math.exp(-y * (1.5976 + 0.070566 * y * y));
    return y > 0 ? -Math.log10(e / (1 + e)) : -Math.log10(1 - 1 / (1 + e));
  }

  private void add(long interval) {
    if (count == WINDOW) {
      double oldest = intervals[next];
      sum -= oldest;
      sumOfSquares -= oldest * oldest;
    } else {
      count++;
    }
    intervals[next] = interval;
    next = (next + 1) % WINDOW;
    sum += interval;
    sumOfSquares += (double) interval * interval;
  }
}

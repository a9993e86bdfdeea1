package io.quorate.client;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * The response times of a node, as numbers of requests in buckets. The upper limit of a bucket is
 * at most an eighth above its lower one, so a percentile is exact to 12 %. Immutable.
 */
public final class Latencies {
  /** Each power of two is divided into so many buckets of equal width. */
  private static final int PARTS = 8;

  private static final int PARTS_BITS = 3;

  /** Longer times, from 73 minutes, count as this. */
  private static final long HIGHEST_NANOS = (1L << 42) - 1;

  static final int BUCKETS = bucket(HIGHEST_NANOS) + 1;

  private final long[] counts;
  private final long count;

  Latencies(long[] counts) {
    this.counts = counts;
    this.count = Arrays.stream(counts).sum();
  }

  /** The bucket of a time. The first ones are one nanosecond wide. */
  static int bucket(long nanos) {
    long value = Math.max(0, Math.min(HIGHEST_NANOS, nanos));
    if (value < PARTS) {
      return (int) value;
    }
    int shift = Long.SIZE - 1 - Long.numberOfLeadingZeros(value) - PARTS_BITS;
    return (shift + 1) * PARTS + (int) (value >>> shift) % PARTS;
  }

  /** The longest time in a bucket. */
  static long highestNanos(int bucket) {
    if (bucket < PARTS) {
      return bucket;
    }
    int shift = bucket / PARTS - 1;
    return ((PARTS + bucket % PARTS + 1L) << shift) - 1;
  }

  /** The number of responses. */
  public long count() {
    return count;
  }

  /**
   * Returns the time within which a share of the responses arrived, such as 99 percent. Returns
   * zero if there are none.
   */
  public Duration percentile(double percent) {
    if (!(percent >= 0 && percent <= 100)) {
      throw new IllegalArgumentException("a percentile must be between 0 and 100, not " + percent);
    }
    long rank = Math.max(1, (long) Math.ceil(count * percent / 100));
    long seen = 0;
    for (int bucket = 0; bucket < counts.length; bucket++) {
      seen += counts[bucket];
      if (seen >= rank) {
        return Duration.ofNanos(highestNanos(bucket));
      }
    }
    return Duration.ZERO;
  }

  /** Returns the response times since an earlier snapshot of the same node. */
  public Latencies since(Latencies earlier) {
    long[] difference = new long[counts.length];
    for (int bucket = 0; bucket < difference.length; bucket++) {
      difference[bucket] = Math.max(0, counts[bucket] - earlier.counts[bucket]);
    }
    return new Latencies(difference);
  }

  /** Such as {@code p50 0.21 ms, p99 1.15 ms, p99.9 8.39 ms}. */
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "p50 %.2f ms, p99 %.2f ms, p99.9 %.2f ms",
        millis(50),
        millis(99),
        millis(99.9));
  }

  private double millis(double percent) {
    return percentile(percent).toNanos() / 1e6;
  }
}

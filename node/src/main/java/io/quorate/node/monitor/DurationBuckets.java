package io.quorate.node.monitor;

import java.util.Arrays;

/**
 * The buckets of a histogram of durations. There are two for each power of two, from 64 us to 17 s,
 * and one for longer durations. So the bucket of a duration is found by a few operations on bits.
 *
 * <pre>
 * bucket              0    1    2    3    4  …  35    36      37
 * greatest duration  64   96  128  192  256  …  12.6  16.8 s  any
 *                    us   us   us   us   us     s
 * </pre>
 */
public final class DurationBuckets {
  /** The exponents of the first and the last boundary, which are powers of two in microseconds. */
  private static final int FIRST_EXPONENT = 6;

  private static final int LAST_EXPONENT = 24;

  public static final int COUNT = 2 * (LAST_EXPONENT - FIRST_EXPONENT) + 2;

  private DurationBuckets() {}

  /** Returns the bucket of a duration. */
  static int indexOf(long nanos) {
    // Rounded down from one less: a duration that equals a boundary belongs to the lower bucket.
    long micros = (nanos - 1) / 1_000;
    if (micros < 1L << FIRST_EXPONENT) {
      return 0;
    }
    int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros);
    int half = (int) (micros >>> (exponent - 1)) & 1;
    return Math.min(2 * (exponent - FIRST_EXPONENT) + half + 1, COUNT - 1);
  }

  /** Returns the greatest duration of each bucket, in seconds. */
  static double[] boundsSeconds() {
    double[] bounds = new double[COUNT];
    for (int i = 0; i < COUNT - 1; i++) {
      bounds[i] = boundMicros(i) / 1e6;
    }
    bounds[COUNT - 1] = Double.POSITIVE_INFINITY;
    return bounds;
  }

  /** Returns the greatest duration of a bucket that has one. */
  private static long boundMicros(int bucket) {
    return (2L + bucket % 2) << (FIRST_EXPONENT - 1 + bucket / 2);
  }

  /** Returns a lower bound of the durations, in microseconds; 0 if there are no requests. */
  public static long leastMicros(long[] counts) {
    for (int i = 0; i < COUNT; i++) {
      if (counts[i] > 0) {
        return i == 0 ? 0 : boundMicros(i - 1);
      }
    }
    return 0;
  }

  /** Returns the longest duration of the last bucket that is used, in microseconds. */
  public static long greatestMicros(long[] counts) {
    for (int i = COUNT - 1; i >= 0; i--) {
      if (counts[i] > 0) {
        return boundMicros(Math.min(i, COUNT - 2));
      }
    }
    return 0;
  }

  /**
   * Returns a duration that a share of the requests keep, in microseconds; 0 if there are no
   * requests. The durations in a bucket are taken to be spread evenly.
   *
   * @param counts number of requests in each bucket
   * @param share such as 0.99
   */
  public static long percentileMicros(long[] counts, double share) {
    double rank = share * Arrays.stream(counts).sum();
    long below = 0;
    for (int i = 0; i < COUNT - 1; i++) {
      if (counts[i] > 0 && below + counts[i] >= rank) {
        long least = i == 0 ? 0 : boundMicros(i - 1);
        return Math.max(
            1, Math.round(least + (boundMicros(i) - least) * (rank - below) / counts[i]));
      }
      below += counts[i];
    }
    return counts[COUNT - 1] == 0 ? 0 : boundMicros(COUNT - 2);
  }
}

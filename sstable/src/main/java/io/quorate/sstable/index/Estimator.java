package io.quorate.sstable.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the <em>closeness</em> of one point to the points of a {@link CodeList}. The closeness
 * is the product of two points, or else minus half the square of their distance.
 *
 * <p>The query is rounded to four bits in each dimension, and stored as four planes of bits. Its
 * product with a code then takes four bit counts for 64 dimensions. Not thread-safe.
 */
final class Estimator {
  private static final int PLANES = 4;
  private static final int MAX_LEVEL = (1 << PLANES) - 1;

  /** The best step of 16 levels for a normal distribution, in standard deviations (Max, 1960). */
  private static final float STEP = 0.335f;

  /** The standard error of an estimate, divided by the factor and by the length of the query. */
  private static final float ERROR = 0.61f;

  /** The same for the error that rounding adds. */
  private static final float ROUNDING_ERROR = 0.11f;

  /** The two errors for codes with two bits, whose factors are less than half as large. */
  private static final float TWO_BIT_ERROR = 0.65f;

  private static final float TWO_BIT_ROUNDING_ERROR = 0.2f;

  /**
   * A query is rounded once for all lists. If a centroid is nearer to it than the origin by this
   * factor, that is too rough. Then the query minus the centroid is rounded for that list.
   */
  private static final float NEAR = 4;

  private final boolean isProduct;
  private final int bits;
  private final float[] difference;
  private final Rounded query;
  private final Rounded nearQuery;
  private float[] point;
  private float[] estimates = new float[0];

  Estimator(float[] point, boolean isProduct) {
    this.isProduct = isProduct;
    this.bits = CodeList.bitsPerDimension(point.length);
    this.difference = new float[point.length];
    this.query = new Rounded(point.length);
    this.nearQuery = new Rounded(point.length);
    this.point = point;
    query.set(point);
  }

  /** Takes another point as the query. */
  void reset(float[] other) {
    point = other;
    query.set(other);
  }

  /**
   * Returns an array that begins with the estimate for each code. It is valid until the next call.
   *
   * @param errors the number of standard errors that is added to each estimate
   */
  float[] estimate(CodeList list, float errors) {
    return estimate(list, null, list.count(), errors);
  }

  /**
   * Returns an array that begins with the estimates for some codes.
   *
   * @param numbers begins with the numbers of {@code count} codes; null for the first codes
   */
  float[] estimate(CodeList list, int @Nullable [] numbers, int count, float errors) {
    float ofCentroid = exact(list.centroid);
    float squares = isProduct ? query.squares : -2 * ofCentroid;
    Rounded rounded = query;
    if (NEAR * NEAR * squares < query.squares) {
      rounded = nearQuery;
      rounded.set(difference);
    }
    float ofCode = bits == 1 ? ERROR : TWO_BIT_ERROR;
    float ofRounding = bits == 1 ? ROUNDING_ERROR : TWO_BIT_ROUNDING_ERROR;
    float variance = ofCode * ofCode * squares + ofRounding * ofRounding * rounded.squares;
    if (estimates.length < count) {
      estimates = new float[2 * count];
    }
    scan(list, numbers, count, rounded, errors * (float) Math.sqrt(variance), ofCentroid);
    return estimates;
  }

  /** Returns the closeness of the query to a point. */
  float exact(float[] other) {
    if (isProduct) {
      return VectorSpace.product(point, other);
    }
    VectorSpace.subtract(point, other, difference);
    return -VectorSpace.product(difference, difference) / 2;
  }

  private void scan(
      CodeList list,
      int @Nullable [] numbers,
      int count,
      Rounded rounded,
      float error,
      float ofCentroid) {
    byte[] records = list.records;
    long[] planes = rounded.planes;
    float step = rounded.step;
    // A level l stands for (l - 7.5) * step, and a bit b for 2b - 1. A first bit counts twice.
    float constant =
        ((1 << bits) - 1) * step * (MAX_LEVEL / 2f * point.length - rounded.sumOfLevels) + error;
    float ofSquares = isProduct ? 0 : -0.5f;
    float ofOffset = isProduct || rounded == nearQuery ? 0 : -1;
    for (int next = 0; next < count; next++) {
      int at = list.recordsOffset + (numbers == null ? next : numbers[next]) * list.recordBytes;
      int sum = product(records, at, planes);
      at += point.length / Byte.SIZE;
      if (bits == 2) {
        sum = 2 * sum + product(records, at, planes);
        at += point.length / Byte.SIZE;
      }
      float product =
          step * sum + constant + CodeList.floatAt(records, at + 2 * Float.BYTES) * ofOffset;
      estimates[next] =
          ofCentroid
              + CodeList.floatAt(records, at) * product
              + CodeList.floatAt(records, at + Float.BYTES) * ofSquares;
    }
  }

  /** Returns the sum of 2l - 15 for the levels l of the dimensions whose bit is set. */
  private static int product(byte[] records, int offset, long[] planes) {
    int weighted = 0;
    int ones = 0;
    for (int i = 0, at = offset; i < planes.length; i += PLANES, at += Long.BYTES) {
      long code = (long) CodeList.LONGS.get(records, at);
      ones += Long.bitCount(code);
      weighted +=
          Long.bitCount(code & planes[i])
              + 2 * Long.bitCount(code & planes[i + 1])
              + 4 * Long.bitCount(code & planes[i + 2])
              + 8 * Long.bitCount(code & planes[i + 3]);
    }
    return 2 * weighted - MAX_LEVEL * ones;
  }

  /** A point with 16 levels in each dimension. */
  private static final class Rounded {
    private final byte[] levels;
    final long[] planes;
    float squares;
    float step;
    int sumOfLevels;

    Rounded(int width) {
      this.levels = new byte[width];
      this.planes = new long[width / Long.SIZE * PLANES];
    }

    void set(float[] values) {
      squares = VectorSpace.product(values, values);
      step = STEP * (float) Math.sqrt(squares / values.length);
      float inverse = step == 0 ? 0 : 1 / step;
      int sum = 0;
      for (int i = 0; i < values.length; i++) {
        // The sum with 1.5 * 2^23 has the nearest integer in its low bits. A cast would be slower.
        int nearest = Float.floatToRawIntBits(values[i] * inverse + 7.5f + 0x1.8p23f) - 0x4B40_0000;
        int level = Math.min(Math.max(nearest, 0), MAX_LEVEL);
        levels[i] = (byte) level;
        sum += level;
      }
      sumOfLevels = sum;
      Arrays.fill(planes, 0);
      for (int i = 0; i < levels.length; i += Long.BYTES) {
        long eight = (long) CodeList.LONGS.get(levels, i);
        for (int plane = 0; plane < PLANES; plane++) {
          // The product gathers one bit of each of the eight bytes in its top byte.
          long bits =
              (((eight >>> plane) & 0x0101_0101_0101_0101L) * 0x0102_0408_1020_4080L) >>> 56;
          planes[i / Long.SIZE * PLANES + plane] |= bits << (i % Long.SIZE);
        }
      }
    }
  }
}

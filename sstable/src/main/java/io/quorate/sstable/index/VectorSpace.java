package io.quorate.sstable.index;

import io.quorate.sstable.row.RowReader;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one indexed column. The index works on <em>points</em>: a point is a vector that
 * was filled up with zeros and rotated. For the cosine, it also has the length 1. The rotation
 * keeps all distances, and spreads each vector evenly over the dimensions. So the sign of each
 * dimension tells about equally much.
 *
 * <p>The rotation consists of sign changes and Walsh-Hadamard transforms (Ailon and Chazelle, The
 * Fast Johnson-Lindenstrauss Transform, 2009). It is part of the file format. Immutable.
 */
public final class VectorSpace {
  public static final int MAX_DIMENSION = 16_384;

  /** Shorter codes would estimate the distances of short vectors too roughly. */
  private static final int MIN_WIDTH = 128;

  private static final int ROUNDS = 3;

  private final int columnId;
  private final int dimension;
  private final VectorMeasure measure;
  private final int width;
  private final String signature;

  public VectorSpace(int columnId, int dimension, VectorMeasure measure) {
    if (dimension < 1 || dimension > MAX_DIMENSION) {
      throw new IllegalArgumentException("a vector index of " + dimension + " dimensions");
    }
    this.signature = measure.name().toLowerCase(Locale.ROOT) + " " + columnId + " " + dimension;
    this.columnId = columnId;
    this.dimension = dimension;
    this.measure = measure;
    this.width = Math.max(MIN_WIDTH, Math.ceilDiv(dimension, Long.SIZE) * Long.SIZE);
  }

  /** Returns the {@link SecondaryIndex#signature} of the index. */
  public String signature() {
    return signature;
  }

  public int columnId() {
    return columnId;
  }

  public int dimension() {
    return dimension;
  }

  public VectorMeasure measure() {
    return measure;
  }

  /** Returns the number of dimensions of a point, which is a multiple of 64. */
  public int width() {
    return width;
  }

  /**
   * Returns the vector of a row; null if it has none that can be searched.
   *
   * @param row positioned before its first cell
   * @param nowSeconds a vector that expires up to this time has expired
   */
  public float @Nullable [] vectorOf(RowReader row, long nowSeconds) {
    while (row.nextCell() && row.columnId() <= columnId) {
      if (row.columnId() == columnId && row.isLiveCell(nowSeconds)) {
        return vectorOf(row.bytes(), row.valueOffset(), row.valueLength());
      }
    }
    return null;
  }

  /** Decodes a value. Returns null if it cannot be searched. */
  public float @Nullable [] vectorOf(byte[] value, int offset, int length) {
    if (length != dimension * Float.BYTES) {
      return null;
    }
    float[] vector = VectorMeasure.floats(value, offset, length);
    return measure.refusal(vector) == null ? vector : null;
  }

  /** Returns the point of a row; null if it has none. */
  public float @Nullable [] pointOf(byte[] body, int offset, int length) {
    float[] vector = vectorOf(new RowReader().reset(body, offset, length), Long.MIN_VALUE);
    return vector == null ? null : point(vector);
  }

  /** Returns the point of a vector that its measure does not refuse. */
  public float[] point(float[] vector) {
    double scale = measure == VectorMeasure.COSINE ? 1 / length(vector) : 1;
    float[] point = new float[width];
    for (int i = 0; i < dimension; i++) {
      point[i] = (float) (vector[i] * scale);
    }
    int size = Integer.highestOneBit(width);
    for (int round = 0; round < ROUNDS; round++) {
      // A transform needs a power of two. So the rounds take turns at both ends of the point.
      transform(point, round % 2 == 0 ? 0 : width - size, size, round);
    }
    return point;
  }

  private static double length(float[] vector) {
    double sum = 0;
    for (float value : vector) {
      sum += (double) value * value;
    }
    return Math.sqrt(sum);
  }

  private static void transform(float[] point, int start, int size, int round) {
    int end = start + size;
    int scale = Float.floatToRawIntBits((float) (1 / Math.sqrt(size)));
    for (int word = start; word < end; word += Long.SIZE) {
      long signs = mix(((long) round << Integer.SIZE) | word);
      for (int bit = 0; bit < Long.SIZE; bit++) {
        point[word + bit] *= Float.intBitsToFloat(scale | ((int) (signs >>> bit) << 31));
      }
    }
    int step = 1;
    for (; 4 * step <= size; step *= 4) { // two steps of the transform at once
      for (int block = start; block < end; block += 4 * step) {
        for (int i = block; i < block + step; i++) {
          float sum = point[i] + point[i + step];
          float difference = point[i] - point[i + step];
          float nextSum = point[i + 2 * step] + point[i + 3 * step];
          float nextDifference = point[i + 2 * step] - point[i + 3 * step];
          point[i] = sum + nextSum;
          point[i + step] = difference + nextDifference;
          point[i + 2 * step] = sum - nextSum;
          point[i + 3 * step] = difference - nextDifference;
        }
      }
    }
    for (int i = start; step < size && i < start + step; i++) {
      float first = point[i];
      point[i] = first + point[i + step];
      point[i + step] = first - point[i + step];
    }
  }

  /** The output function of SplitMix64 (Steele, Lea and Flood, 2014). */
  static long mix(long number) {
    long bits = (number + 1) * 0x9E37_79B9_7F4A_7C15L;
    bits = (bits ^ (bits >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D0_49BB_1331_11EBL;
    return bits ^ (bits >>> 31);
  }

  /** Returns the product of two points. Four sums, in a fixed order, are faster than one. */
  static float product(float[] left, float[] right) {
    float a = 0;
    float b = 0;
    float c = 0;
    float d = 0;
    for (int i = 0; i < left.length; i += 4) {
      a += left[i] * right[i];
      b += left[i + 1] * right[i + 1];
      c += left[i + 2] * right[i + 2];
      d += left[i + 3] * right[i + 3];
    }
    return a + b + (c + d);
  }

  /** Returns the square of the distance of two points. */
  public static float squaredDistance(float[] left, float[] right) {
    float even = 0;
    float odd = 0;
    for (int i = 0; i < left.length; i += 2) {
      float first = left[i] - right[i];
      float second = left[i + 1] - right[i + 1];
      even += first * first;
      odd += second * second;
    }
    return even + odd;
  }

  static void subtract(float[] left, float[] right, float[] difference) {
    for (int i = 0; i < difference.length; i++) {
      difference[i] = left[i] - right[i];
    }
  }
}

package io.quorate.sstable.index;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A measure for the similarity of two vectors of floats. Its <em>score</em> is 1 for equal vectors
 * of length 1, and smaller for others. The sums are floats, as in Cassandra. They are computed in a
 * fixed order, so all nodes get the same score.
 */
public enum VectorMeasure {
  COSINE,
  DOT_PRODUCT,
  EUCLIDEAN;

  /** The squares of larger values could overflow a float when they are added. */
  private static final float MAX_VALUE = 1e17f;

  /** Decodes a CQL value of the type {@code vector<float, n>}. */
  public static float[] floats(byte[] bytes, int offset, int length) {
    float[] floats = new float[length / Float.BYTES];
    ByteBuffer.wrap(bytes, offset, length).asFloatBuffer().get(floats);
    return floats;
  }

  public static boolean isZero(float[] vector) {
    for (float value : vector) {
      if (value != 0) {
        return false;
      }
    }
    return true;
  }

  public float score(float[] left, float[] right) {
    return switch (this) {
      case COSINE -> (1 + cosine(left, right, false)) / 2;
      case DOT_PRODUCT -> (1 + product(left, right)) / 2;
      case EUCLIDEAN -> 1 / (1 + squaredDistance(left, right));
    };
  }

  /** Returns the score by which rows are ordered. A score that is not a number comes last. */
  public float rank(float[] left, float[] right) {
    float score = this == COSINE ? (1 + cosine(left, right, true)) / 2 : score(left, right);
    return Float.isNaN(score) ? Float.NEGATIVE_INFINITY : score;
  }

  /** Returns the reason why a vector can be neither indexed nor searched for; null if it can. */
  public @Nullable String refusal(float[] vector) {
    for (int i = 0; i < vector.length; i++) {
      if (!(Math.abs(vector[i]) <= MAX_VALUE)) {
        String kind = Float.isFinite(vector[i]) ? "Out-of-bounds" : "non-finite";
        return kind + " value at vector[" + i + "]=" + vector[i];
      }
    }
    return this == COSINE && isZero(vector)
        ? "Zero vectors cannot be indexed or queried with cosine similarity"
        : null;
  }

  /** Converts the closeness of two points ({@link CodeList}) to the score of their vectors. */
  float scoreOf(float closeness) {
    return switch (this) {
      case COSINE -> 1 + Math.min(0, closeness) / 2;
      case DOT_PRODUCT -> (1 + closeness) / 2;
      case EUCLIDEAN -> 1 / (1 + Math.max(0, -2 * closeness));
    };
  }

  /**
   * @param widens whether to use doubles if a sum is too small or too large for a float.
   *     Cassandra's function does not
   */
  private static float cosine(float[] left, float[] right, boolean widens) {
    float both = 0;
    float ofLeft = 0;
    float ofRight = 0;
    for (int i = 0; i < left.length; i++) {
      both += left[i] * right[i];
      ofLeft += left[i] * left[i];
      ofRight += right[i] * right[i];
    }
    float squares = ofLeft * ofRight;
    float least = Math.min(squares, Math.min(ofLeft, ofRight));
    boolean fits = least >= Float.MIN_NORMAL && squares <= Float.MAX_VALUE;
    return widens && !fits ? wideCosine(left, right) : (float) (both / Math.sqrt(squares));
  }

  private static float wideCosine(float[] left, float[] right) {
    double both = 0;
    double ofLeft = 0;
    double ofRight = 0;
    for (int i = 0; i < left.length; i++) {
      both += (double) left[i] * right[i];
      ofLeft += (double) left[i] * left[i];
      ofRight += (double) right[i] * right[i];
    }
    return (float) (both / Math.sqrt(ofLeft * ofRight));
  }

  private static float product(float[] left, float[] right) {
    float sum = 0;
    for (int i = 0; i < left.length; i++) {
      sum += left[i] * right[i];
    }
    return sum;
  }

  private static float squaredDistance(float[] left, float[] right) {
    float sum = 0;
    for (int i = 0; i < left.length; i++) {
      float difference = left[i] - right[i];
      sum += difference * difference;
    }
    return sum;
  }
}

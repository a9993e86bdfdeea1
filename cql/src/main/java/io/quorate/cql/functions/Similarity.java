package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The similarity of two vectors of floats. It is 1 for equal vectors of length 1, and smaller for
 * others. The sums are floats, as in Cassandra.
 */
final class Similarity {
  private Similarity() {}

  @FunctionalInterface
  private interface Measure {
    float of(float[] left, float[] right);
  }

  static List<Template> templates() {
    return List.of(
        template("similarity_cosine", (left, right) -> (1 + cosine(left, right)) / 2),
        template("similarity_dot_product", (left, right) -> (1 + product(left, right)) / 2),
        template("similarity_euclidean", (left, right) -> 1 / (1 + squaredDistance(left, right))));
  }

  private static Template template(String name, Measure measure) {
    return new Template(
        name,
        List.of("vector<float, n>", "vector<float, n>"),
        call -> {
          VectorType type = type(call, 0);
          if (!type.equals(type(call, 1))) {
            throw new InvalidValueException("All arguments must have the same vector dimensions");
          }
          return new ScalarFunction(
              name, List.of(type, type), Scalar.FLOAT, (context, of) -> apply(measure, of));
        });
  }

  /** Returns the type of an argument, or that of the other argument if it has none. */
  private static VectorType type(Template.Call call, int index) {
    CqlType own = ownType(call.arguments().get(index));
    CqlType type = own != null ? own : call.type(index, ownType(call.arguments().get(1 - index)));
    if (type instanceof VectorType vector && vector.element() == Scalar.FLOAT) {
      return vector;
    }
    throw call.wrongType(index, type, "a float vector argument");
  }

  private static @Nullable CqlType ownType(Argument argument) {
    int length = argument.listLength();
    return length > 0 ? new VectorType(Scalar.FLOAT, length) : argument.preferredType();
  }

  private static byte @Nullable [] apply(Measure measure, List<byte @Nullable []> vectors) {
    byte[] left = vectors.get(0);
    byte[] right = vectors.get(1);
    return left == null || right == null
        ? null
        : JavaValues.encode(Scalar.FLOAT, measure.of(floats(left), floats(right)));
  }

  private static float[] floats(byte[] vector) {
    float[] floats = new float[vector.length / Float.BYTES];
    ByteBuffer.wrap(vector).asFloatBuffer().get(floats);
    return floats;
  }

  private static float cosine(float[] left, float[] right) {
    if (isZero(left) || isZero(right)) {
      throw new InvalidValueException(
          "Function system.similarity_cosine doesn't support all-zero vectors.");
    }
    return (float) (product(left, right) / Math.sqrt(product(left, left) * product(right, right)));
  }

  private static boolean isZero(float[] vector) {
    return IntStream.range(0, vector.length).allMatch(i -> vector[i] == 0);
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

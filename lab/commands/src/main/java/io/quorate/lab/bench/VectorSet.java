package io.quorate.lab.bench;

import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** The numbered vectors of {@code bench vectors}, all of length 1. Immutable. */
final class VectorSet {
  private static final int CLUSTERS = 1_000;

  /** The distance of a vector from the centre of its cluster, relative to the centre's length. */
  private static final double SPREAD = 0.7;

  private final float[][] vectors;

  private VectorSet(float[][] vectors) {
    for (float[] vector : vectors) {
      float length = (float) Math.sqrt(dot(vector, vector));
      for (int i = 0; i < vector.length; i++) {
        vector[i] /= length;
      }
    }
    this.vectors = vectors;
  }

  /** Returns the first vectors of a file that consists of little-endian floats of 32 bits. */
  static VectorSet read(Path file, int count, int dimensions) {
    long vectorBytes = (long) dimensions * Float.BYTES;
    try (FileChannel channel = FileChannel.open(file)) {
      if (channel.size() % vectorBytes != 0 || channel.size() / vectorBytes < count) {
        throw new CommandFailed(
            "%s does not have %s vectors of %s dimensions, for the rows and the queries"
                .formatted(file, count, dimensions));
      }
      FloatBuffer floats =
          channel
              .map(FileChannel.MapMode.READ_ONLY, 0, count * vectorBytes)
              .order(ByteOrder.LITTLE_ENDIAN)
              .asFloatBuffer();
      float[][] vectors = new float[count][dimensions];
      for (float[] vector : vectors) {
        floats.get(vector);
      }
      return new VectorSet(vectors);
    } catch (IOException e) {
      throw new CommandFailed("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** Returns vectors that have normal distributions around a thousand random centres. */
  static VectorSet clustered(int count, int dimensions) {
    SplittableRandom random = new SplittableRandom(1);
    float[][] centres = new float[CLUSTERS][];
    for (int i = 0; i < CLUSTERS; i++) {
      centres[i] = near(new float[dimensions], 1, random);
    }
    float[][] vectors = new float[count][];
    for (int i = 0; i < count; i++) {
      vectors[i] = near(centres[random.nextInt(CLUSTERS)], SPREAD, random);
    }
    return new VectorSet(vectors);
  }

  private static float[] near(float[] centre, double deviation, SplittableRandom random) {
    float[] vector = new float[centre.length];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (float) random.nextGaussian(centre[i], deviation);
    }
    return vector;
  }

  /** Returns a vector, which the caller must not change. */
  float[] get(int number) {
    return vectors[number];
  }

  float cosine(int first, int second) {
    return dot(vectors[first], vectors[second]);
  }

  private static float dot(float[] first, float[] second) {
    float sum = 0;
    for (int i = 0; i < first.length; i++) {
      sum += first[i] * second[i];
    }
    return sum;
  }
}

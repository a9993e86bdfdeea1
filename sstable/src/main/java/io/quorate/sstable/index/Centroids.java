package io.quorate.sstable.index;

import io.quorate.sstable.row.RowKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The centroids of the lists of one segment, found by k-means (Lloyd, 1982). The centroid for a
 * point is found as a search finds rows: codes of the centroids name a few, and exact distances
 * decide. The same points always give the same centroids. Not thread-safe.
 */
public final class Centroids {
  private static final int ROUNDS = 4;

  /** The number of centroids whose exact distance to a point is computed. */
  private static final int COMPARED = 4;

  private final float[] mean;
  private final List<float[]> centroids;
  private final CodeList codes;
  private final Estimator estimator;

  private Centroids(float[] mean, List<float[]> centroids) {
    this.mean = mean;
    this.centroids = centroids;
    this.estimator = new Estimator(mean, false);
    CodeList.Builder builder = new CodeList.Builder(mean);
    centroids.forEach(centroid -> builder.add(centroid, RowKeys.LOWEST, 0, 0));
    this.codes = builder.list();
  }

  /** Returns up to {@code count} centroids for some points, of which there are at least as many. */
  public static Centroids of(List<float[]> points, int count) {
    float[] mean = mean(points);
    if (count == 1) {
      return new Centroids(mean, List.of(mean));
    }
    List<float[]> first = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      first.add(points.get((int) ((long) i * points.size() / count)));
    }
    Centroids centroids = new Centroids(mean, first);
    for (int round = 0; round < ROUNDS; round++) {
      centroids = centroids.movedTo(points);
    }
    return centroids;
  }

  /** Moves each centroid to the mean of its points. A centroid without points is dropped. */
  private Centroids movedTo(List<float[]> points) {
    List<List<float[]>> members = new ArrayList<>();
    centroids.forEach(centroid -> members.add(new ArrayList<>()));
    points.forEach(point -> members.get(nearest(point)).add(point));
    return new Centroids(
        mean, members.stream().filter(some -> !some.isEmpty()).map(Centroids::mean).toList());
  }

  private static float[] mean(List<float[]> points) {
    float[] mean = new float[points.getFirst().length];
    float share = 1f / points.size();
    for (float[] point : points) {
      for (int i = 0; i < mean.length; i++) {
        mean[i] += share * point[i];
      }
    }
    return mean;
  }

  /** Returns the mean of all points. */
  public float[] mean() {
    return mean;
  }

  public List<float[]> all() {
    return centroids;
  }

  /** Returns the number of a centroid that is probably the nearest one to a point. */
  public int nearest(float[] point) {
    if (centroids.size() == 1) {
      return 0;
    }
    estimator.reset(point);
    float[] estimates = estimator.estimate(codes, 1);
    int[] best = new int[Math.min(COMPARED, centroids.size())];
    float[] ofBest = new float[best.length];
    Arrays.fill(ofBest, Float.NEGATIVE_INFINITY);
    for (int number = 0; number < centroids.size(); number++) {
      for (int at = best.length - 1; at >= 0 && estimates[number] > ofBest[at]; at--) {
        if (at + 1 < best.length) {
          best[at + 1] = best[at];
          ofBest[at + 1] = ofBest[at];
        }
        best[at] = number;
        ofBest[at] = estimates[number];
      }
    }
    int nearest = best[0];
    float closest = Float.NEGATIVE_INFINITY;
    for (int number : best) {
      float closeness = estimator.exact(centroids.get(number));
      if (closeness > closest) {
        closest = closeness;
        nearest = number;
      }
    }
    return nearest;
  }
}

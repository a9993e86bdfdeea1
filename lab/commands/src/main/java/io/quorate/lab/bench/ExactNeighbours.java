package io.quorate.lab.bench;

import java.util.BitSet;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The right answer to a vector search, against which its recall is measured.
 *
 * @param query the number of the vector that is searched for
 * @param matching the rows that exist and match the filter
 * @param count the number of neighbours: {@link #WANTED}, unless fewer rows match
 * @param leastCosine the similarity of the last neighbour
 */
record ExactNeighbours(
    VectorSet vectors, int query, BitSet matching, int count, float leastCosine) {
  static final int WANTED = 10;

  /** Equal vectors are equally good answers, and sums of floats are not exact. */
  private static final float TOLERANCE = 1e-6f;

  static ExactNeighbours of(VectorSet vectors, int query, BitSet matching) {
    PriorityQueue<Float> best = new PriorityQueue<>();
    matching.stream()
        .forEach(row -> {
          float cosine = vectors.cosine(query, row);
          if (best.size() < WANTED || cosine > best.element()) {
            best.add(cosine);
          }
          if (best.size() > WANTED) {
            best.remove();
          }
        });
    return new ExactNeighbours(
        vectors, query, matching, best.size(), best.isEmpty() ? 0 : best.element());
  }

  /**
   * Returns the number of neighbours among the first {@link #WANTED} rows of an answer.
   *
   * @throws ApacheClient.WrongAnswer if a row does not match, or is there twice
   */
  int foundIn(List<Integer> rows) {
    if (!rows.stream().allMatch(matching::get) || rows.stream().distinct().count() < rows.size()) {
      throw new ApacheClient.WrongAnswer("a row is deleted, does not match, or is there twice");
    }
    return (int)
        rows.stream()
            .limit(WANTED)
            .filter(row -> vectors.cosine(query, row) >= leastCosine - TOLERANCE)
            .count();
  }
}

package io.quorate.sstable.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Finds the intervals that meet a range, in logarithmic time for each (Cormen et al., "Introduction
 * to Algorithms", section "Interval trees"). The tree is a list in the order of the starts: the
 * root of each part of the list is its middle. Immutable.
 */
final class IntervalTree<T> {
  private final List<T> sorted;
  private final ToLongFunction<T> firstOf;
  private final ToLongFunction<T> lastOf;

  /** The greatest end in the subtree of each interval. */
  private final long[] greatestEnds;

  /** Both ends belong to an interval. */
  IntervalTree(List<T> intervals, ToLongFunction<T> firstOf, ToLongFunction<T> lastOf) {
    this.sorted = new ArrayList<>(intervals);
    this.firstOf = firstOf;
    this.lastOf = lastOf;
    this.greatestEnds = new long[sorted.size()];
    sorted.sort(Comparator.comparingLong(firstOf));
    computeEnds(0, sorted.size());
  }

  private long computeEnds(int from, int to) {
    if (from == to) {
      return Long.MIN_VALUE;
    }
    int root = (from + to) >>> 1;
    long below = Math.max(computeEnds(from, root), computeEnds(root + 1, to));
    greatestEnds[root] = Math.max(below, lastOf.applyAsLong(sorted.get(root)));
    return greatestEnds[root];
  }

  /** Returns the intervals that meet a range, in the order of their starts. */
  List<T> between(long first, long last) {
    List<T> found = new ArrayList<>();
    collect(0, sorted.size(), first, last, found);
    return found;
  }

  private void collect(int from, int to, long first, long last, List<T> found) {
    int root = (from + to) >>> 1;
    if (from == to || greatestEnds[root] < first) {
      return;
    }
    collect(from, root, first, last, found);
    T interval = sorted.get(root);
    if (firstOf.applyAsLong(interval) <= last) {
      if (lastOf.applyAsLong(interval) >= first) {
        found.add(interval);
      }
      collect(root + 1, to, first, last, found);
    }
  }
}

package io.quorate.coordinator.read;

import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The candidates for several conditions that must all hold. The lists begin at the same position
 * and have about the same length. So the list that reaches furthest belongs to the rarest
 * condition, and it leads. The other lists remove candidates as far as they reach.
 *
 * <pre>
 *   condition     candidates   complete up to
 *   color = red   a, b, d      d
 *   size = 5      b, c, k      k
 *   both          b, k         k                 c is not red; k may be
 * </pre>
 *
 * <p>Only the coordinator can do this. A replica, or one of its SSTables, may have the newest value
 * of one column and an old value of the other.
 */
final class CandidateLists {
  /** The list that reaches furthest comes last; among equal ones, the shortest. */
  private static final Comparator<OfCondition> RAREST_LAST =
      Comparator.<OfCondition, RangePosition>comparing(
              list -> list.candidates.reached(), Comparator.nullsLast(Comparator.naturalOrder()))
          .thenComparing(list -> !list.isOfPartitions)
          .thenComparingInt(list -> -list.candidates.positions().size());

  private final List<OfCondition> lists = new ArrayList<>();

  private record OfCondition(Candidates candidates, boolean isOfPartitions) {
    /** Returns whether a row, or some row of a partition, may meet this condition. */
    boolean allows(RangePosition candidate) {
      RangePosition wanted =
          isOfPartitions
              ? RangePosition.afterPartition(candidate.token(), candidate.key())
              : candidate;
      List<RangePosition> positions = candidates.positions();
      int at = Collections.binarySearch(positions, wanted);
      if (at >= 0 || !candidates.covers(wanted)) {
        return true;
      }
      int before = -at - 2;
      return !wanted.isInsidePartition()
          && before >= 0
          && Arrays.equals(positions.get(before).key(), wanted.key());
    }
  }

  /**
   * @param isOfPartitions whether the candidates are whole partitions
   */
  void add(Candidates candidates, boolean isOfPartitions) {
    lists.add(new OfCondition(candidates, isOfPartitions));
  }

  /** Returns the candidates that may meet all conditions. */
  Candidates intersection() {
    Candidates leading = Collections.max(lists, RAREST_LAST).candidates;
    if (lists.size() == 1) {
      return leading;
    }
    return new Candidates(
        leading.positions().stream()
            .filter(candidate -> lists.stream().allMatch(list -> list.allows(candidate)))
            .toList(),
        leading.reached());
  }
}

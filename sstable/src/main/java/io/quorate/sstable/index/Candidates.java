package io.quorate.sstable.index;

import io.quorate.sstable.row.RangePosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a search in an index: rows that may match.
 *
 * @param positions the position just after each candidate, in order. A candidate is a row or a
 *     whole partition
 * @param reached the position up to which the search is complete; null if it reached its end
 */
public record Candidates(List<RangePosition> positions, @Nullable RangePosition reached) {
  /** Returns whether all candidates up to a position are known. */
  public boolean covers(RangePosition position) {
    return reached == null || position.compareTo(reached) <= 0;
  }
}

package io.quorate.sstable.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the range tombstones of several sources, one range at a time and in either direction. A
 * merged range ends where a range of any source starts or ends. So adjacent ranges may have the
 * same deletion. Reused, not thread-safe.
 *
 * <pre>
 *   source 1   [a, d) at 5
 *   source 2        [b, c) at 7
 *   merged     [a, b) at 5     [b, c) at 7     [c, d) at 5
 * </pre>
 */
final class RangeMerger {
  static final int FORWARD = 1;
  static final int BACKWARD = -1;

  private final List<Source> sources = new ArrayList<>();
  private int direction = FORWARD;

  /** A source, with the result of its last search. */
  private final class Source {
    final RangeTombstones ranges;
    byte @Nullable [] searchedFrom;
    int searchedDirection;
    @Nullable RangeTombstone found;

    Source(RangeTombstones ranges) {
      this.ranges = ranges;
    }

    /** Finds the first range that reaches beyond a bound. */
    void find(byte[] from) throws IOException {
      boolean isKnown =
          searchedFrom != null
              && searchedDirection == direction
              && !precedes(from, searchedFrom)
              && (found == null || precedes(from, exit(found)));
      if (!isKnown) {
        found =
            direction == FORWARD ? ranges.firstEndingAfter(from) : ranges.lastStartingBefore(from);
        searchedFrom = from;
        searchedDirection = direction;
      }
    }
  }

  void clear() {
    sources.clear();
  }

  void add(RangeTombstones ranges) {
    sources.add(new Source(ranges));
  }

  /** Removes the sources that the deletion of the partition covers. */
  void removeCovered(Deletion partition) {
    if (!sources.isEmpty()) {
      sources.removeIf(source -> partition.deletesAllUpTo(source.ranges.newestMicros()));
    }
  }

  boolean isEmpty() {
    return sources.isEmpty();
  }

  /**
   * Returns the first merged range on the way from one bound to another, cut at these bounds; null
   * if there is none.
   *
   * @param direction {@link #FORWARD} or {@link #BACKWARD}
   */
  @Nullable RangeTombstone next(byte[] from, byte[] to, int direction) throws IOException {
    this.direction = direction;
    byte[] entry = to;
    for (Source source : sources) {
      source.find(from);
      if (source.found != null && precedes(entry(source.found), entry)) {
        entry = entry(source.found);
      }
    }
    entry = precedes(entry, from) ? from : entry;
    if (!precedes(entry, to)) {
      return null;
    }
    Deletion deletion = Deletion.NONE;
    for (Source source : sources) {
      if (source.found != null && !precedes(entry, entry(source.found))) {
        deletion = deletion.or(source.found.deletion());
      }
    }
    byte[] exit = to;
    for (Source source : sources) {
      RangeTombstone range = source.found;
      if (range != null && !deletion.deletesAllUpTo(source.ranges.newestMicros())) {
        byte[] change = precedes(entry, entry(range)) ? entry(range) : exit(range);
        exit = precedes(change, exit) ? change : exit;
      }
    }
    return direction == FORWARD
        ? new RangeTombstone(entry, exit, deletion)
        : new RangeTombstone(exit, entry, deletion);
  }

  private boolean precedes(byte[] bound, byte[] other) {
    return Arrays.compareUnsigned(bound, other) * direction < 0;
  }

  /** Returns the bound at which the merge enters a range. */
  private byte[] entry(RangeTombstone range) {
    return direction == FORWARD ? range.start() : range.end();
  }

  private byte[] exit(RangeTombstone range) {
    return direction == FORWARD ? range.end() : range.start();
  }
}

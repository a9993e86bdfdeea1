package io.quorate.sstable.file;

import java.util.Arrays;

/** Collects the {@link DropTimes} of an SSTable while it is written. Not thread-safe. */
final class DropTimesCollector {
  /** The stretches so far, ascending, with room for one too many. */
  private final long[] stretches = new long[DropTimes.MOST_STRETCHES + 1];

  private final long[] counts = new long[stretches.length];
  private int size;
  private int lengthBits;

  /** The index for the last time. Many times in a row are in the same stretch. */
  private int last;

  /** Adds a number of items with the same time. */
  void add(long seconds, int count) {
    long stretch = seconds >> lengthBits;
    if (last >= size || stretches[last] != stretch) {
      last = indexOf(stretch);
    }
    counts[last] += count;
    while (size > DropTimes.MOST_STRETCHES) {
      doubleLength();
    }
  }

  /** Returns the index of a stretch, which is inserted if it is new. */
  private int indexOf(long stretch) {
    int found = Arrays.binarySearch(stretches, 0, size, stretch);
    if (found >= 0) {
      return found;
    }
    int at = -found - 1;
    System.arraycopy(stretches, at, stretches, at + 1, size - at);
    System.arraycopy(counts, at, counts, at + 1, size - at);
    stretches[at] = stretch;
    counts[at] = 0;
    size++;
    return at;
  }

  private void doubleLength() {
    lengthBits++;
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (kept > 0 && stretches[kept - 1] == stretches[i] >> 1) {
        counts[kept - 1] += counts[i];
      } else {
        stretches[kept] = stretches[i] >> 1;
        counts[kept++] = counts[i];
      }
    }
    size = kept;
  }

  DropTimes dropTimes(long writtenSeconds, long itemCount) {
    return new DropTimes(
        writtenSeconds,
        itemCount,
        lengthBits,
        Arrays.copyOf(stretches, size),
        Arrays.copyOf(counts, size));
  }
}

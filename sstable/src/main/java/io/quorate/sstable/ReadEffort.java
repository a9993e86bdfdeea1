package io.quorate.sstable;

import io.quorate.environment.Invariant;

/**
 * The limits of one answer to a read. The reader continues after the end of the answer. So a large
 * partition, or one with many tombstones, is read in parts of bounded size and time.
 *
 * @param bytes the answer ends with the row that reaches this size
 * @param rows the answer ends after this number of rows, visible or not, and range tombstones
 */
public record ReadEffort(int bytes, int rows) {
  public static final ReadEffort DEFAULT = new ReadEffort(4 << 20, 100_000);

  public ReadEffort {
    Invariant.check(bytes > 0 && rows > 1, "a read may cost something", bytes, rows);
  }
}

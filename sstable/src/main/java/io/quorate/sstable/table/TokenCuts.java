package io.quorate.sstable.table;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;

/** Cuts tokens by the size of their data in some SSTables. Reads nothing from the disk. */
public final class TokenCuts {
  private TokenCuts() {}

  /** Estimates the size of some ranges. */
  public static long bytesIn(List<SSTable> sstables, List<TokenRange> ranges) {
    return sstables.stream().mapToLong(sstable -> sstable.bytesIn(ranges)).sum();
  }

  /**
   * Returns the token at which the data of sorted ranges reaches a size, or else their last one.
   */
  public static long tokenAt(List<SSTable> sstables, List<TokenRange> ranges, long bytes) {
    long low = ranges.getFirst().first();
    long high = ranges.getLast().last();
    while (low < high) {
      long middle = low + ((high - low) >>> 1);
      List<TokenRange> below = List.of(new TokenRange(Long.MIN_VALUE, middle));
      if (bytesIn(sstables, TokenRange.intersection(ranges, below)) < bytes) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Divides the tokens from the first to the last of sorted ranges, so that each result has about
   * the same share of these ranges' data.
   *
   * @param leastBytes less data is not worth a range of its own
   */
  public static List<TokenRange> divide(
      List<SSTable> sstables, List<TokenRange> ranges, int most, long leastBytes) {
    long bytes = bytesIn(sstables, ranges);
    int count = Math.clamp(bytes / leastBytes, 1, most);
    List<TokenRange> cut = new ArrayList<>();
    long first = ranges.getFirst().first();
    long end = ranges.getLast().last();
    for (int i = 1; i < count; i++) {
      long last = tokenAt(sstables, ranges, bytes / count * i);
      if (first <= last && last < end) {
        cut.add(new TokenRange(first, last));
        first = last + 1;
      }
    }
    cut.add(new TokenRange(first, end));
    return cut;
  }
}

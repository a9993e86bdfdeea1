package io.quorate.sstable.file;

import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;

/** Collects the tokens of unreadable blocks. Not thread-safe. */
public final class LostTokens {
  private final List<TokenRange> ranges = new ArrayList<>();

  /** The least token that the SSTable may have. */
  private long leastToken = Long.MIN_VALUE;

  /** Tells that the SSTable has no token below this one. */
  void beginAt(long token) {
    leastToken = token;
  }

  /** Adds the tokens of one or more blocks. */
  void add(long first, long last) {
    ranges.add(new TokenRange(Math.clamp(leastToken, first, last), last));
  }

  public int blocks() {
    return ranges.size();
  }

  public List<TokenRange> ranges() {
    return TokenRange.union(ranges);
  }
}

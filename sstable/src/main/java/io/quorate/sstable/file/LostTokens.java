package io.quorate.sstable.file;

import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;

/** Collects the tokens of unreadable blocks. Not thread-safe. */
public final class LostTokens {
  private final List<TokenRange> ranges = new ArrayList<>();
  private int blocks;

  /** The least token that the SSTable may have. */
  private long leastToken = Long.MIN_VALUE;

  /** Tells that the SSTable has no token below this one. */
  void beginAt(long token) {
    leastToken = token;
  }

  /** Adds the tokens of one or more blocks. Blocks must come in order. */
  void add(long first, long last) {
    TokenRange block = new TokenRange(Math.clamp(leastToken, first, last), last);
    blocks++;
    if (!ranges.isEmpty() && ranges.getLast().last() >= block.first() - 1) {
      TokenRange before = ranges.removeLast();
      ranges.add(
          new TokenRange(
              Math.min(before.first(), block.first()), Math.max(before.last(), block.last())));
    } else {
      ranges.add(block);
    }
  }

  public int blocks() {
    return blocks;
  }

  public List<TokenRange> ranges() {
    return ranges;
  }
}

package io.quorate.sstable.row;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A set of tokens, as ranges that can be searched. Immutable. */
public final class TokenSet {
  /** The ranges by their last tokens. They neither overlap nor touch. */
  private final NavigableMap<Long, TokenRange> ranges = new TreeMap<>();

  public TokenSet(List<TokenRange> tokens) {
    TokenRange.union(tokens).forEach(range -> ranges.put(range.last(), range));
  }

  /** Returns the first range that does not end before a token; null if there is none. */
  public @Nullable TokenRange from(long token) {
    Map.Entry<Long, TokenRange> found = ranges.ceilingEntry(token);
    return found == null ? null : found.getValue();
  }

  public boolean contains(long token) {
    return meets(token, token);
  }

  /** Returns whether the set has a token from {@code first} to {@code last}. */
  public boolean meets(long first, long last) {
    TokenRange range = from(first);
    return range != null && range.first() <= last;
  }

  /** Returns whether the set has all tokens from {@code first} to {@code last}. */
  public boolean containsAll(long first, long last) {
    TokenRange range = from(first);
    return range != null && range.first() <= first && last <= range.last();
  }

  /**
   * Moves a cursor to the first entry whose token is in the set, and not below a given token.
   * Returns false if there is none.
   */
  public boolean seek(EntryCursor cursor, long from) throws IOException {
    long token = from;
    for (TokenRange range = from(token); range != null; range = from(token)) {
      byte[] key = StoreKey.firstOf(Math.max(token, range.first()));
      if (!cursor.seekAtOrAfter(key, key.length)) {
        return false;
      }
      token = StoreKey.token(cursor.keyBytes(), cursor.keyOffset());
      if (token <= range.last()) {
        return true;
      }
    }
    return false;
  }
}

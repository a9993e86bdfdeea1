package io.quorate.sstable.row;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.LongUnaryOperator;

/**
 * A range of tokens.
 *
 * @param first least token, inclusive
 * @param last greatest token, inclusive
 */
public record TokenRange(long first, long last) {
  public static final TokenRange ALL = new TokenRange(Long.MIN_VALUE, Long.MAX_VALUE);

  public TokenRange {
    if (first > last) {
      throw new IllegalArgumentException("a token range from " + first + " to " + last);
    }
  }

  public static boolean anyContains(List<TokenRange> ranges, long token) {
    for (TokenRange range : ranges) {
      if (token >= range.first && token <= range.last) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a token from {@code first} to {@code last} is in one of the ranges. */
  public static boolean anyMeets(List<TokenRange> ranges, long first, long last) {
    return ranges.stream().anyMatch(range -> range.first <= last && first <= range.last);
  }

  /** Returns whether all tokens from {@code first} to {@code last} are in the ranges. */
  public static boolean allContain(List<TokenRange> ranges, long first, long last) {
    return !anyMeets(complement(ranges), first, last);
  }

  /** Returns the tokens that are in both lists. If the lists are in order, so is the result. */
  public static List<TokenRange> intersection(List<TokenRange> some, List<TokenRange> others) {
    List<TokenRange> both = new ArrayList<>();
    for (TokenRange one : some) {
      for (TokenRange other : others) {
        if (one.first <= other.last && other.first <= one.last) {
          both.add(
              new TokenRange(Math.max(one.first, other.first), Math.min(one.last, other.last)));
        }
      }
    }
    return both;
  }

  /** Returns the same tokens in order, as ranges that neither overlap nor touch. */
  public static List<TokenRange> union(List<TokenRange> ranges) {
    return complement(complement(ranges));
  }

  /** Returns the tokens that are in none of the ranges, in order. */
  public static List<TokenRange> complement(List<TokenRange> ranges) {
    List<TokenRange> gaps = new ArrayList<>();
    long next = Long.MIN_VALUE;
    for (TokenRange range :
        ranges.stream().sorted(Comparator.comparingLong(TokenRange::first)).toList()) {
      if (range.first > next) {
        gaps.add(new TokenRange(next, range.first - 1));
      }
      if (range.last == Long.MAX_VALUE) {
        return gaps;
      }
      next = Math.max(next, range.last + 1);
    }
    gaps.add(new TokenRange(next, Long.MAX_VALUE));
    return gaps;
  }

  public boolean contains(long token) {
    return first <= token && token <= last;
  }

  /**
   * Divides this range into consecutive parts. A part is computed only when it is needed.
   *
   * @param lastOfPart returns the last token of the part that begins with a token. It may be after
   *     the end of this range
   */
  public Iterable<TokenRange> split(LongUnaryOperator lastOfPart) {
    return () ->
        new Iterator<>() {
          private long next = first;
          private boolean hasNext = true;

          @Override
          public boolean hasNext() {
            return hasNext;
          }

          @Override
          public TokenRange next() {
            if (!hasNext) {
              throw new NoSuchElementException();
            }
            TokenRange part = new TokenRange(next, Math.min(lastOfPart.applyAsLong(next), last));
            hasNext = part.last < last;
            next = part.last + 1;
            return part;
          }
        };
  }
}

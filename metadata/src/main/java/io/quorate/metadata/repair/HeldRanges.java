package io.quorate.metadata.repair;

import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The token ranges of one keyspace whose horizon stands still, because their holders have changed.
 * {@link RepairRounds} has the rule. Adjacent ranges with the same state are one entry. So the join
 * of a node adds about one entry for each of its tokens, whatever the size of the cluster.
 *
 * <p>Immutable.
 *
 * @param ranges in the order of their tokens, without overlaps
 */
public record HeldRanges(List<Range> ranges) {
  public static final HeldRanges NONE = new HeldRanges(List.of());

  /** The progress of a held range. Each further change of its holders starts it again. */
  public enum Stage {
    /** The range has old and new replicas. Rounds skip it. */
    MOVING,
    /** The move has ended after the newest round began. This round skips the range. */
    MOVED,
    /** The newest round compares the replicas. */
    DUE,
    /** The present replicas were compared. The hold ends when no holder is absent. */
    COMPARED
  }

  /**
   * The state of a held range.
   *
   * @param horizonSeconds tombstones from before this wall time can be purged
   * @param sinceMicros least timestamp of the data in which the present replicas may differ
   */
  public record Hold(Stage stage, long horizonSeconds, long sinceMicros) {
    /** Returns whether the newest round skips the range. */
    public boolean isSkipped() {
      return stage == Stage.MOVING || stage == Stage.MOVED;
    }
  }

  /** Tokens with the same state. */
  public record Range(TokenRange tokens, Hold hold) {}

  /** Computes the next state of some tokens. */
  public interface Update {
    /**
     * @param token the first of the tokens
     * @param hold the present state; null if the tokens are not held
     * @return null if the tokens are not held afterwards
     */
    @Nullable Hold apply(long token, @Nullable Hold hold);
  }

  public HeldRanges {
    ranges = List.copyOf(ranges);
  }

  /** Returns the state of a token; null if it is not held. */
  public @Nullable Hold at(long token) {
    Range range = firstFrom(token);
    return range != null && range.tokens.contains(token) ? range.hold : null;
  }

  /** Returns the last token, from {@code token} on, that has the same state. */
  public long lastTokenOfRange(long token) {
    Range range = firstFrom(token);
    if (range == null) {
      return Long.MAX_VALUE;
    }
    return range.tokens.contains(token) ? range.tokens.last() : range.tokens.first() - 1;
  }

  /** Returns whether the newest round has to compare one of the ranges. */
  public boolean hasDue() {
    return ranges.stream().anyMatch(range -> range.hold.stage == Stage.DUE);
  }

  /** Returns the first range that ends at or after a token; null if there is none. */
  private @Nullable Range firstFrom(long token) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ranges.get(middle).tokens.last() < token) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == ranges.size() ? null : ranges.get(low);
  }

  /** Updates the held ranges only. */
  public HeldRanges map(UnaryOperator<Hold> next) {
    return update(token -> Long.MAX_VALUE, (token, hold) -> hold == null ? null : next.apply(hold));
  }

  /**
   * Updates all tokens.
   *
   * @param lastAlike returns the last token, from a token on, for which one update holds
   */
  public HeldRanges update(LongUnaryOperator lastAlike, Update next) {
    List<Range> updated = new ArrayList<>();
    for (TokenRange tokens :
        TokenRange.ALL.split(
            token -> Math.min(lastAlike.applyAsLong(token), lastTokenOfRange(token)))) {
      long first = tokens.first();
      Hold hold = next.apply(first, at(first));
      if (hold != null) {
        Range before = updated.isEmpty() ? null : updated.getLast();
        boolean isNext =
            before != null && before.tokens.last() == first - 1 && before.hold.equals(hold);
        long from = isNext ? updated.removeLast().tokens.first() : first;
        updated.add(new Range(new TokenRange(from, tokens.last()), hold));
      }
    }
    return new HeldRanges(updated);
  }
}

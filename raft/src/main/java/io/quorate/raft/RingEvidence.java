package io.quorate.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member's knowledge of its ring, from which a {@link RecoveryPlan} is made.
 *
 * @param leader the leader that it knows, possibly itself, or null
 * @param leaderlessMillis the time since it lost its leader; 0 when it knows one
 * @param commitIndex the last index that it knows to be committed
 * @param terms the terms in its log, from the entry before the first one in memory; ascending
 * @param lastIndex the last index in its log
 * @param voters the latest voters in its log
 * @param outgoing the previous voters while the configuration is joint
 * @param failure why it does not take part in the ring, or null if it does
 * @param withholdsVote whether it takes part without a vote, because it may lack entries that it
 *     once acknowledged
 */
public record RingEvidence(
    PeerId self,
    Ring ring,
    long term,
    @Nullable PeerId leader,
    long leaderlessMillis,
    long commitIndex,
    List<TermRun> terms,
    long lastIndex,
    List<PeerId> voters,
    List<PeerId> outgoing,
    @Nullable String failure,
    boolean withholdsVote) {

  /** The {@link #failure} of a member that is writing the log of its next ring. */
  public static final String MOVING = "it is moving to a new ring";

  /** A run of entries with the same term: from {@code fromIndex} up to the next run. */
  public record TermRun(long fromIndex, long term) {}

  public RingEvidence {
    terms = List.copyOf(terms);
    voters = List.copyOf(voters);
    outgoing = List.copyOf(outgoing);
  }

  /** The term of an entry, or -1 when it is not in memory. */
  long termAt(long index) {
    long term = -1;
    for (TermRun run : terms) {
      if (run.fromIndex() <= index && index <= lastIndex) {
        term = run.term();
      }
    }
    return term;
  }

  long lastTerm() {
    return termAt(lastIndex);
  }

  /** Returns whether the log has this entry with this term. All committed entries are equal. */
  boolean has(long index, long term) {
    return commitIndex >= index || termAt(index) == term;
  }

  /** The last entry that two logs share, as far as both are in memory. */
  long lastInCommon(RingEvidence other) {
    long index = Math.min(lastIndex, other.lastIndex);
    long certain = Math.min(commitIndex, other.commitIndex);
    while (index > certain && (termAt(index) != other.termAt(index) || termAt(index) < 0)) {
      index--;
    }
    return index;
  }
}

package io.quorate.coordinator.replica;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Answer;

/**
 * Holds reads back until the rows have the updates that this replica has accepted, but not applied
 * yet. Called on the shard that owns the tokens.
 */
public interface ReadBarrier {
  /** Returns whether a read of a token can run at once. Called for each read above ONE. */
  boolean isClear(long token);

  /**
   * Returns the last token up to which a range has no update that has been pending for long. This
   * is the last one of the range if the first token has such an update.
   */
  default long endBeforeBlocked(AwaitedRange range) {
    return range.lastToken();
  }

  /**
   * Runs a read once the updates that are pending in its range have been applied.
   *
   * @param answer gets a refusal if that takes too long
   */
  void await(AwaitedRange range, Answer<?, ReplicaRefusal> answer, Runnable read);
}

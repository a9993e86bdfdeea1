package io.quorate.paxos.lock;

import io.quorate.sstable.row.ReadLimits;
import java.util.UUID;

/**
 * A message about an attempt to the proposer of one of its partitions. Each may be repeated, also
 * at another proposer.
 */
public sealed interface Step {

  UUID attemptId();

  /** Returns whether a reply can be the result of this step. */
  default boolean isAnsweredBy(StepReply reply) {
    if (!(reply instanceof StepReply.Vote vote)) {
      return this instanceof Lock && !(reply instanceof StepReply.Redirect);
    }
    return switch (vote.state()) {
      case ABSENT -> true;
      case STAGED, COMMITTED -> !(this instanceof Lock || this instanceof Validate);
      case VALID -> this instanceof Validate;
      case BUSY, TOO_LARGE, NO_MEMORY -> this instanceof Lock;
      case WAITING, CROWDED, UNKNOWN, REFUSED -> false;
    };
  }

  /**
   * Takes a lock and reads its rows. Answered by {@link StepReply.Locked}, {@link StepReply.Known},
   * {@code BUSY} or {@code TOO_LARGE}.
   *
   * @param number grows with each time that the attempt asks for this lock after a release
   * @param request identifies the transaction, across its attempts
   * @param mayWait whether the step waits for other locks. It always waits for intents
   * @param readsMajority whether a majority is read. Otherwise the proposer reads its own rows, and
   *     {@link Stage} or {@link Validate} proves them
   */
  record Lock(
      UUID attemptId,
      int number,
      UUID request,
      ReadLimits rows,
      Claim claim,
      boolean mayWait,
      boolean readsMajority)
      implements Step {}

  /** A step that ends a lock. It is answered {@code ABSENT} if the lock or its rows were lost. */
  sealed interface Redemption extends Step {
    Attempt attempt();

    long ticket();

    /** Returns the time at which the transaction has considered expiring values. */
    long nowSeconds();

    @Override
    default UUID attemptId() {
      return attempt().id();
    }
  }

  /** Replaces a lock by an intent. Answered {@code STAGED}. */
  record Stage(Intent intent, long ticket, long nowSeconds) implements Redemption {
    @Override
    public Attempt attempt() {
      return intent.attempt();
    }
  }

  /** Ends the lock of an attempt that changes nothing. Answered {@code VALID}. */
  record Validate(Attempt attempt, long ticket, long nowSeconds) implements Redemption {}

  /** Removes the attempt's lock, and asks: {@code STAGED}, {@code COMMITTED} or {@code ABSENT}. */
  record Query(UUID attemptId) implements Step {}

  /** Applies or drops an intent. Answered {@code COMMITTED} if a commit record exists. */
  record Resolve(UUID attemptId, boolean commits) implements Step {}

  /** Removes a commit record. Sent after all partitions have answered {@link Resolve}. */
  record Clear(UUID attemptId) implements Step {}

  /**
   * Keeps the lock and the waiting steps of an attempt from expiring. Answered at once: {@code
   * WAITING}, {@code CROWDED} or {@code UNKNOWN}. With the id of a statement, it asks whether
   * transactions hold that statement up.
   */
  record Renew(UUID attemptId) implements Step {}

  /** Gives up a lock, or the wait for it. */
  record Release(UUID attemptId, int number) implements Step {}
}

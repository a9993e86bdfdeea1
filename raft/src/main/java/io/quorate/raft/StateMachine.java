package io.quorate.raft;

import java.util.function.UnaryOperator;

/**
 * The state machine that the log drives. Every member applies the same commands in the same order
 * and must reach the same state, so it may use no clock, no randomness and no other outside input.
 * Called on the ring's shard. An exception is a bug and stops the member.
 */
public interface StateMachine {

  /**
   * Returns a function with which the leader turns proposed commands into those that it logs. It is
   * asked for when the whole log is applied. Its results become the next entries, in their order.
   *
   * <p>The function throws an exception for a command that cannot be applied. That would stop every
   * member, again after each restart, so the leader drops it.
   */
  default UnaryOperator<byte[]> decider() {
    return UnaryOperator.identity();
  }

  /**
   * Applies a committed command, once.
   *
   * @param index its index in the log, greater than that of all earlier commands
   * @return the result for the proposer. Keep it small, because it is remembered for retries
   */
  byte[] apply(long index, byte[] command);

  /**
   * The index of the last command whose effects are complete. They may take longer than {@link
   * #apply}. If they take longer than an election timeout, the leader transfers its leadership.
   */
  long settledIndex();

  /**
   * Runs a task on the calling thread when a start need not repeat the commands that were applied
   * so far. Only then a snapshot replaces them.
   */
  default void whenReplayIsNeedless(Runnable then) {
    then.run();
  }

  /**
   * Returns a hash of the whole state after the last applied command, even if its effects are not
   * complete. Called every {@link RaftConfig#stateHashEveryEntries} entries.
   */
  StateHash stateHash();

  /** Returns the index of a command that a snapshot should replace at once; 0 for none. */
  default long snapshotWantedAt() {
    return 0;
  }

  /** Returns the whole state after the last applied command. */
  byte[] snapshot();

  /**
   * Replaces the whole state by a {@link #snapshot} of this or another member.
   *
   * @param index the last command that the snapshot covers
   */
  void restore(long index, byte[] snapshot);
}

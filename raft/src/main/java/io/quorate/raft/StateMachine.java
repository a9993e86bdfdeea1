package io.quorate.raft;

/**
 * The state machine that the log drives. Every member applies the same commands in the same order
 * and must reach the same state, so it may use no clock, no randomness and no other outside input.
 * Called on the ring's shard. An exception is a bug and stops the member.
 */
public interface StateMachine {

  /**
   * Applies a committed command, once.
   *
   * @param index its index in the log, greater than that of all earlier commands
   * @return the result for the proposer. Keep it small, because it is remembered for retries
   */
  byte[] apply(long index, byte[] command);

  /**
   * Returns whether a command from another member can be applied. A command that cannot be applied
   * would stop every member, again after each restart, so a leader does not append it.
   */
  default boolean accepts(byte[] command) {
    return true;
  }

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

  /** Returns the whole state after the last applied command. */
  byte[] snapshot();

  /**
   * Replaces the whole state by a {@link #snapshot} of this or another member.
   *
   * @param index the last command that the snapshot covers
   */
  void restore(long index, byte[] snapshot);
}

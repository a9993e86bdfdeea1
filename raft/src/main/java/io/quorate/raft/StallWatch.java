package io.quorate.raft;

/**
 * Measures for how long a process that works through indexes has been stalled: the age of the
 * oldest index that was requested and is not reached. Steady progress is no stall, however much
 * work is left. Owned by its member's shard.
 */
final class StallWatch {
  private long waitedFor;
  private long sinceTick;
  private long lastReached;
  private long lastWaitTicks;

  /**
   * Records the progress. Call this at each tick.
   *
   * @param wanted the index to reach
   * @param reached the index that is reached
   * @return the number of ticks for which an index has been waiting; 0 when none is
   */
  long stalledTicks(long wanted, long reached, long tick) {
    if (reached >= waitedFor) {
      lastWaitTicks = reached == lastReached ? lastWaitTicks : tick - sinceTick - 1;
      lastReached = reached;
      waitedFor = wanted;
      sinceTick = tick;
    }
    return reached >= wanted ? 0 : tick - sinceTick;
  }

  /** Returns the whole ticks for which the last index that was reached has waited. */
  long lastWaitTicks() {
    return lastWaitTicks;
  }
}

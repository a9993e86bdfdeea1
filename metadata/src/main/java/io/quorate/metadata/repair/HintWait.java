package io.quorate.metadata.repair;

/**
 * The wait of the purge for hints and logged batches (rule A19). A repair round compares replicas,
 * so it proves nothing about a write that only a hint or a batch log has. Any node can hold such a
 * write for any row. So the horizon of the {@link MarkedTables} stands still while a node is
 * absent, or reports that it has undelivered writes. A second wait concerns all tables.
 *
 * <p>The wait has no time limit. After a limit, the node with such a write could only lose it, or
 * risk undoing a deletion.
 *
 * @param isOn false if the newest round was begun without {@code purge_waits_for_hints}
 * @param roundsLeft the number of further rounds that must be closed without a reason to wait
 * @param horizonSeconds tombstones from before this wall time can be purged; {@link Long#MAX_VALUE}
 *     if the purge does not wait
 * @param fence the fence at the start of the wait; {@link Long#MAX_VALUE} if the purge does not
 *     wait. A client can give its write any timestamp, so only its epoch shows that it is younger
 * @param sinceSeconds the wall time of the round in which the wait began
 */
public record HintWait(
    boolean isOn, int roundsLeft, long horizonSeconds, long fence, long sinceSeconds) {
  public static final HintWait NONE = idle(true);

  /** One round delivers the writes and compares their replicas. The next one is their fence. */
  private static final int ROUNDS = 2;

  private static HintWait idle(boolean isOn) {
    return new HintWait(isOn, 0, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public boolean isWaiting() {
    return fence != Long.MAX_VALUE;
  }

  /** Does not end a wait at once, because a horizon may rise only together with the fence. */
  public HintWait switched(boolean on) {
    return new HintWait(on, on ? roundsLeft : 0, horizonSeconds, fence, sinceSeconds);
  }

  /** Begins the wait at the present fence and horizon, or prolongs it. */
  public HintWait waiting(long presentHorizonSeconds, long presentFence, long nowSeconds) {
    if (!isOn) {
      return this;
    }
    return isWaiting()
        ? new HintWait(true, ROUNDS, horizonSeconds, fence, sinceSeconds)
        : new HintWait(true, ROUNDS, presentHorizonSeconds, presentFence, nowSeconds);
  }

  /** Returns the wait after all nodes have closed a round. */
  public HintWait afterRound() {
    return roundsLeft == 0
        ? idle(isOn)
        : new HintWait(isOn, roundsLeft - 1, horizonSeconds, fence, sinceSeconds);
  }

  /** Lowers the horizon, because the clocks have gone back. */
  public HintWait withHorizonUpTo(long seconds) {
    return isWaiting()
        ? new HintWait(
            isOn,
            roundsLeft,
            Math.min(horizonSeconds, seconds),
            fence,
            Math.min(sinceSeconds, seconds))
        : this;
  }
}

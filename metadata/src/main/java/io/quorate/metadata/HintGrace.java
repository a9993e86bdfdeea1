package io.quorate.metadata;

/**
 * The wait of the purge for hints and logged batches (rule A19). A repair round compares replicas,
 * so it proves nothing about a write that only a hint or a batch log has. Any node can hold such a
 * write for any row. So the horizon of all ranges stands still while a node is absent, or reports
 * that it has undelivered writes. It stays behind the common horizon by at most the grace period.
 *
 * @param periodSeconds the longest wait; 0 if the purge does not wait
 * @param roundsLeft the number of further rounds that must be closed without a reason to wait
 * @param epoch the writes that were planned since this epoch can still be applied; {@link
 *     Long#MAX_VALUE} if the purge does not wait
 * @param horizonSeconds tombstones from before this wall time can be purged; {@link Long#MAX_VALUE}
 *     if the purge does not wait
 */
public record HintGrace(long periodSeconds, int roundsLeft, long epoch, long horizonSeconds) {
  public static final HintGrace NONE = idle(0);

  /** One round delivers the writes and compares their replicas. The next one is their fence. */
  private static final int ROUNDS = 2;

  private static HintGrace idle(long periodSeconds) {
    return new HintGrace(periodSeconds, 0, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  public boolean isWaiting() {
    return horizonSeconds != Long.MAX_VALUE;
  }

  HintGrace withPeriod(long seconds) {
    return new HintGrace(seconds, roundsLeft, epoch, horizonSeconds);
  }

  /** Begins the wait at the present fence and horizon, or prolongs it. */
  HintGrace waiting(long fence, long presentHorizonSeconds) {
    return periodSeconds == 0
        ? this
        : new HintGrace(
            periodSeconds,
            ROUNDS,
            Math.min(epoch, fence),
            Math.min(horizonSeconds, presentHorizonSeconds));
  }

  /**
   * Returns the wait after all nodes have closed a round.
   *
   * @param commonSeconds the horizon without this wait
   */
  HintGrace afterRound(long round, long commonSeconds) {
    if (roundsLeft == 0) {
      return idle(periodSeconds);
    }
    long leastSeconds = commonSeconds - periodSeconds;
    return horizonSeconds < leastSeconds
        ? new HintGrace(periodSeconds, roundsLeft - 1, round, leastSeconds)
        : new HintGrace(periodSeconds, roundsLeft - 1, epoch, horizonSeconds);
  }

  /** Lowers the horizon, because the clocks have gone back. */
  HintGrace withHorizonUpTo(long seconds) {
    return isWaiting()
        ? new HintGrace(periodSeconds, roundsLeft, epoch, Math.min(horizonSeconds, seconds))
        : this;
  }
}

package io.quorate.metadata;

import io.quorate.sstable.row.PlanTime;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The wait of the purge for hints and logged batches (rule A19). A repair round compares replicas,
 * so it proves nothing about a write that only a hint or a batch log has. Any node can hold such a
 * write for any row. So the horizon of all ranges stands still while a node is absent, or reports
 * that it has undelivered writes. After the grace period, it follows the common horizon at that
 * distance, in steps of a sixteenth of the period.
 *
 * <p>A client can give its write any timestamp, so only the {@link PlanTime} of a write shows its
 * age. The wait therefore remembers the fence at each of its steps, with the start of the newest
 * round.
 *
 * @param periodSeconds the least time for which a write can wait
 * @param roundsLeft the number of further rounds that must be closed without a reason to wait
 * @param horizonSeconds tombstones from before this wall time can be purged; {@link Long#MAX_VALUE}
 *     if the purge does not wait
 * @param fences the fence at the time when the common horizon had each of these values. Has the
 *     present step, the coming ones, and the earlier ones at which some range still stands
 */
public record HintGrace(
    long periodSeconds, int roundsLeft, long horizonSeconds, NavigableMap<Long, PlanTime> fences) {
  public static final HintGrace NONE = idle(0);

  /** One round delivers the writes and compares their replicas. The next one is their fence. */
  private static final int ROUNDS = 2;

  private static final int STEPS_IN_PERIOD = 16;

  public HintGrace {
    fences = Collections.unmodifiableNavigableMap(new TreeMap<>(fences));
  }

  private static HintGrace idle(long periodSeconds) {
    return new HintGrace(periodSeconds, 0, Long.MAX_VALUE, new TreeMap<>());
  }

  /**
   * Returns a time such that a horizon has passed no write that was planned since then.
   *
   * @param presentFence the epoch to use if no step is at or after {@code seconds}
   */
  PlanTime fenceAt(long seconds, long presentFence) {
    Map.Entry<Long, PlanTime> step = fences.ceilingEntry(seconds);
    return step == null ? new PlanTime(presentFence, Long.MAX_VALUE) : step.getValue();
  }

  HintGrace withPeriod(long seconds) {
    return new HintGrace(seconds, roundsLeft, horizonSeconds, fences);
  }

  /** Begins the wait at the present fence and horizon, or prolongs it. */
  HintGrace waiting(PlanTime fence, long commonSeconds) {
    return fences.isEmpty()
        ? new HintGrace(
            periodSeconds, ROUNDS, commonSeconds, new TreeMap<>(Map.of(commonSeconds, fence)))
        : new HintGrace(periodSeconds, ROUNDS, horizonSeconds, fences);
  }

  /**
   * Returns the wait after all nodes have closed a round.
   *
   * @param commonSeconds the horizon without this wait
   * @param standing the horizons of the absent nodes and of the held ranges
   */
  HintGrace afterRound(PlanTime fence, long commonSeconds, SortedSet<Long> standing) {
    if (roundsLeft == 0) {
      return idle(periodSeconds);
    }
    NavigableMap<Long, PlanTime> steps = new TreeMap<>(fences);
    if (commonSeconds - steps.lastKey() > periodSeconds / STEPS_IN_PERIOD) {
      steps.put(commonSeconds, fence);
    }
    long horizon = horizonSeconds;
    for (Map.Entry<Long, PlanTime> step : steps.entrySet()) {
      // The first round after a long pause has an old horizon, but its fence covers recent writes.
      if (step.getKey() <= commonSeconds - periodSeconds
          && step.getValue().seconds() <= fence.seconds() - periodSeconds) {
        horizon = Math.max(horizon, step.getKey());
      }
    }
    NavigableMap<Long, PlanTime> needed = new TreeMap<>(steps.tailMap(horizon));
    for (long seconds : standing.headSet(horizon)) {
      needed.put(steps.ceilingKey(seconds), steps.ceilingEntry(seconds).getValue());
    }
    return new HintGrace(periodSeconds, roundsLeft - 1, horizon, needed);
  }

  /** Lowers the horizon, because the clocks have gone back. What it has passed stays passed. */
  HintGrace withHorizonUpTo(long seconds) {
    if (fences.isEmpty()) {
      return this;
    }
    long horizon = Math.min(horizonSeconds, seconds);
    NavigableMap<Long, PlanTime> steps = new TreeMap<>(fences.headMap(seconds));
    steps.put(horizon, fenceAt(horizonSeconds, Long.MAX_VALUE));
    return new HintGrace(periodSeconds, roundsLeft, horizon, steps);
  }
}

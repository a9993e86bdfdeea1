package io.quorate.coordinator.clock;

import io.quorate.environment.Clock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Write timestamps in microseconds since the Unix epoch: the monotonic clock plus a lead, which
 * {@link ClusterClock} synchronises between all nodes. Timestamps are strictly increasing on this
 * node, unless the clocks return from a leap into the future.
 *
 * <p>Safe for concurrent use. Called for each write, so it takes only one reading of the monotonic
 * clock and one atomic update.
 */
public final class HybridClock {
  /** Returned instead of a timestamp while this node gives none. */
  public static final long NONE = Long.MIN_VALUE;

  /**
   * Stored timestamps up to this lead over the clock come from clocks that differ, and their effect
   * ends soon. A later timestamp is a mistake of a client.
   */
  public static final long MAX_LEAD_MICROS = 60_000_000;

  private final Clock clock;
  private final AtomicLong lastMicros = new AtomicLong();

  /** The lead over the monotonic clock, or null while this node gives no timestamps. */
  private volatile @Nullable ClockPace pace;

  HybridClock(Clock clock) {
    this.clock = clock;
    this.pace = new ClockPace(clock.wallLeadMicros(), 0, 0);
  }

  long monotonicMicros() {
    return clock.nanos() / 1_000;
  }

  /** Returns the next timestamp, or {@link #NONE}. */
  long nextMicros() {
    ClockPace followed = pace;
    if (followed == null) {
      return NONE;
    }
    long now = nowMicros(followed);
    while (true) {
      long last = lastMicros.get();
      long next = Math.max(now, last + 1);
      if (lastMicros.compareAndSet(last, next)) {
        return next;
      }
    }
  }

  /** Returns a time that is not below any timestamp so far, or {@link #NONE}. Uses none up. */
  long readMicros() {
    ClockPace followed = pace;
    return followed == null ? NONE : Math.max(nowMicros(followed), lastMicros.get());
  }

  private long nowMicros(ClockPace followed) {
    long monotonic = monotonicMicros();
    return monotonic + followed.leadAt(monotonic);
  }

  /** Sets the lead; null stops this node from giving timestamps. */
  void follow(@Nullable ClockPace next) {
    ClockPace before = pace;
    pace = next;
    if (next != null) {
      long now = nowMicros(next);
      boolean hasGoneBack = before != null && nowMicros(before) - now > ClockLead.MAX_AHEAD_MICROS;
      lastMicros.updateAndGet(
          last -> hasGoneBack || last - now > ClockLead.LEAP_MICROS ? now : last);
    }
  }
}

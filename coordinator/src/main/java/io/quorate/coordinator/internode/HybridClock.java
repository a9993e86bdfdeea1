package io.quorate.coordinator.internode;

import io.quorate.environment.Clock;
import java.util.concurrent.atomic.AtomicLong;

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

  /** The lead over the monotonic clock, or {@link #NONE}. */
  private volatile long leadMicros;

  HybridClock(Clock clock) {
    this.clock = clock;
    this.leadMicros = clock.wallLeadMicros();
  }

  long monotonicMicros() {
    return clock.nanos() / 1_000;
  }

  /** Returns the next timestamp, or {@link #NONE}. */
  long nextMicros() {
    long lead = leadMicros;
    if (lead == NONE) {
      return NONE;
    }
    long now = monotonicMicros() + lead;
    while (true) {
      long last = lastMicros.get();
      long next = Math.max(now, last + 1);
      if (lastMicros.compareAndSet(last, next)) {
        return next;
      }
    }
  }

  /** Sets the lead; {@link #NONE} stops this node from giving timestamps. */
  void lead(long micros) {
    leadMicros = micros;
    if (micros != NONE) {
      long now = monotonicMicros() + micros;
      lastMicros.updateAndGet(last -> last - now > ClockLead.LEAP_MICROS ? now : last);
    }
  }
}

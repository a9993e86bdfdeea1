package io.quorate.coordinator.clock;

import io.quorate.environment.Clock;
import java.util.OptionalLong;

/**
 * The wall clock of this node, checked against the clocks of the other nodes. Values get their
 * expiry from this clock, and expire by it, so that one wrong clock destroys no data. {@link
 * ClusterClock} supplies the comparisons.
 *
 * <p>Example: the true time is 10:00, and node C starts with a clock that shows 10:40.
 *
 * <pre>
 *   C has heard   wallMicros   confirmedSeconds
 *   no node       10:40        0, before every expiry
 *   A             10:00        10:00, the earlier of two clocks; the time is disputed
 *   A and B       10:00        10:00, the median
 * </pre>
 *
 * <p>Between two comparisons the monotonic clock carries the time on. So a jump of the wall clock
 * has no effect before it was compared. The only node of a cluster has to trust its own clock.
 *
 * <p>A node that hears no other clock does not follow its own clock back, which would shorten TTLs.
 * It does follow it forward, because the end of a suspension of the machine looks the same.
 *
 * <p>Safe for concurrent use; only one shard supplies comparisons.
 */
public final class CheckedClock implements Clock {
  /** Two clocks agree if they differ by no more than this. */
  public static final long TOLERANCE_SECONDS = ClockLead.MAX_AHEAD_MICROS / 1_000_000;

  private static final long NO_LEAD = Long.MIN_VALUE / 2;

  private final Clock own;
  private volatile Reference reference = new Reference(Evidence.NONE, 0);

  /** The least lead over the monotonic clock while this node hears no other clock. */
  private volatile long leastLeadMicros = NO_LEAD;

  /** The lead of the other clock in the last dispute, unless two clocks have agreed since. */
  private volatile long dissentingLeadMicros = NO_LEAD;

  /** True if the cluster had passed a later time than this node's clock showed at its start. */
  private volatile boolean hasStartedSlow;

  private enum Evidence {
    /** This node has heard no other clock since its start. */
    NONE,
    /** The cluster has no other node. */
    ALONE,
    /** This node hears no other clock any more. The reference is not too late, but may be early. */
    CUT_OFF,
    /** This node hears one other clock, which differs. The reference is the earlier of the two. */
    DISPUTED,
    /** Two clocks have agreed on the reference, or it lies between two other clocks. */
    AGREED
  }

  /**
   * @param leadMicros the lead of the reference time over the monotonic clock
   */
  private record Reference(Evidence evidence, long leadMicros) {
    boolean overrules() {
      return evidence == Evidence.AGREED || evidence == Evidence.DISPUTED;
    }
  }

  public CheckedClock(Clock own) {
    this.own = own;
  }

  /** Returns the clocks of the machine. */
  Clock unchecked() {
    return own;
  }

  /** Notes a wall time that this node has seen. It counts until two clocks agree on another. */
  void hasSeen(long wallMicros) {
    if (reference.evidence == Evidence.NONE) {
      leastLeadMicros = Math.max(leastLeadMicros, wallMicros - own.nanos() / 1_000);
    }
  }

  /** Notes a wall time that the cluster has passed. A clock that shows an earlier one is slow. */
  void hasPassed(long wallMicros) {
    hasStartedSlow |= wallMicros > leastMicros() + ClockLead.MAX_AHEAD_MICROS;
    hasSeen(wallMicros);
  }

  /**
   * Uses the newest comparison of the clocks.
   *
   * @param isAlone true if the cluster has no other node
   */
  void follow(ClockLead clocks, boolean isAlone) {
    Reference last = reference;
    long median = clocks.medianLead();
    if (isAlone || clocks.isMedianConfirmed()) {
      leastLeadMicros = median;
      dissentingLeadMicros = NO_LEAD;
    }
    if (isAlone) {
      reference = new Reference(Evidence.ALONE, median);
    } else if (clocks.isMedianConfirmed()) {
      reference = new Reference(Evidence.AGREED, median);
    } else if (clocks.samples() > 0 && last.evidence != Evidence.AGREED) {
      dissentingLeadMicros = clocks.latestOtherLead();
      reference = new Reference(Evidence.DISPUTED, median);
    } else if (clocks.samples() == 0 && last.evidence != Evidence.NONE) {
      // The monotonic clock stands still while a machine is suspended, and no node would tell.
      reference = new Reference(Evidence.CUT_OFF, last.leadMicros);
    }
    // Otherwise two clocks differ that have agreed before. The time of their agreement goes on.
  }

  @Override
  public long nanos() {
    return own.nanos();
  }

  /** Returns this node's wall time, or that of the other nodes if they contradict it. */
  @Override
  public long wallMicros() {
    Reference now = reference;
    long wall = own.wallMicros();
    long agreed = expectedMicros(now, wall);
    return Math.abs(wall - agreed) <= ClockLead.MAX_AHEAD_MICROS ? wall : agreed;
  }

  /** Called for each request. The machine gives seconds faster than microseconds. */
  @Override
  public long wallSeconds() {
    Reference now = reference;
    long wall = own.wallSeconds();
    long agreed = expectedMicros(now, wall * 1_000_000) / 1_000_000;
    return Math.abs(wall - agreed) < TOLERANCE_SECONDS ? wall : wallMicros() / 1_000_000;
  }

  private long expectedMicros(Reference now, long wallMicros) {
    if (now.overrules()) {
      return micros(now);
    }
    return now.evidence == Evidence.ALONE ? wallMicros : Math.max(wallMicros, leastMicros());
  }

  /**
   * Returns whether the time may be far too early, so that no lifetime may begin with it. Either
   * the only other clock differs, or no other clock tells by how much this one is slow. A later
   * clock still counts when this node does not hear it any more.
   */
  public boolean isDisputed() {
    return switch (reference.evidence) {
      case ALONE, AGREED -> false;
      case DISPUTED -> true;
      case NONE -> hasStartedSlow && own.wallMicros() < leastMicros();
      case CUT_OFF ->
          wallMicros() + ClockLead.MAX_AHEAD_MICROS < own.nanos() / 1_000 + dissentingLeadMicros;
    };
  }

  /** Returns whether several clocks agree that a time is more than two minutes in the future. */
  public boolean isFarAhead(long seconds) {
    Reference now = reference;
    return now.evidence == Evidence.AGREED
        && seconds > (micros(now) + 2 * HybridClock.MAX_LEAD_MICROS) / 1_000_000;
  }

  /**
   * Returns a wall time that has passed even if one clock is wrong; 0 if there is none yet. Only
   * this time may decide a step that cannot be undone.
   */
  @Override
  public long confirmedSeconds() {
    Reference now = reference;
    return switch (now.evidence) {
      case NONE -> 0;
      case ALONE -> own.wallSeconds();
      case CUT_OFF, DISPUTED, AGREED -> Math.min(wallMicros(), micros(now)) / 1_000_000;
    };
  }

  /** Returns the time on which the clocks of the cluster agree now, if this node knows one. */
  public OptionalLong agreedSeconds() {
    Reference now = reference;
    return switch (now.evidence) {
      case NONE, CUT_OFF, DISPUTED -> OptionalLong.empty();
      case ALONE -> OptionalLong.of(own.wallSeconds());
      case AGREED -> OptionalLong.of(micros(now) / 1_000_000);
    };
  }

  /** Returns the agreed time, or else the earliest time that may be right. */
  public long earliestSeconds() {
    return agreedSeconds().orElse(Math.min(own.wallSeconds(), wallSeconds()));
  }

  private long leastMicros() {
    return own.nanos() / 1_000 + leastLeadMicros;
  }

  private long micros(Reference of) {
    return own.nanos() / 1_000 + of.leadMicros;
  }
}

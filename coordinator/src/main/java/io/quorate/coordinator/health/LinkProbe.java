package io.quorate.coordinator.health;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Measures the link to one node by the clock messages in both directions, like the symmetric mode
 * of NTP (RFC 5905, section 8). Each message has the monotonic clock of its sender, and repeats
 * that of the last message in the other direction. This gives a round trip, and bounds for the time
 * that each message has taken.
 *
 * <p>Example: A sends at 100 by its clock. B gets that, holds it for 30, and sends. A gets this
 * message at 180. The round trip has taken 50, so B's message has taken between 0 and 50. The
 * difference of the two monotonic clocks hardly changes, so a quick round trip also bounds later
 * messages that are slow.
 *
 * <p>All times are microseconds. Does no I/O and reads no clock. Not thread-safe.
 */
public final class LinkProbe {
  /** Two monotonic clocks drift apart by at most 1 ms a second. */
  private static final long DRIFT_DIVISOR = 1_000;

  /** An older echo says nothing about the present round trip. */
  private static final long FRESH_MICROS = 3_000_000;

  /** The round trip is the median of so many samples. */
  private static final int SAMPLES = 15;

  private static final long NOTHING = -1;

  /**
   * The part of a clock message that measures the link.
   *
   * @param sentMicros the monotonic clock of the sender
   * @param echoMicros that of the last message which the sender has got from the receiver
   * @param heldMicros the time since that message has arrived; negative if there was none
   * @param isNew true if the sender has had no round trip yet, and wants an answer at once
   */
  public record Stamp(long sentMicros, long echoMicros, long heldMicros, boolean isNew) {
    public static final int BYTES = 3 * Long.BYTES + 1;

    /** Keeps sums and differences of readings from overflowing. */
    private static final long LIMIT_MICROS = 1L << 54;

    public Stamp {
      if (Math.min(Math.min(sentMicros, echoMicros), heldMicros) < -LIMIT_MICROS
          || Math.max(Math.max(sentMicros, echoMicros), heldMicros) > LIMIT_MICROS) {
        throw new IllegalArgumentException("invalid readings of a monotonic clock");
      }
    }

    public void write(ByteBuffer out) {
      out.putLong(sentMicros).putLong(echoMicros).putLong(heldMicros).put((byte) (isNew ? 1 : 0));
    }
  }

  /** The least and the most time that a message can have taken. */
  public record Delay(long leastMicros, long mostMicros) {}

  private final long begunMicros;
  private final long[] roundTrips = new long[SAMPLES];
  private long sampleCount;
  private long latestRoundTrip = NOTHING;
  private long medianMicros;

  /** The last message of the other node; null before the first one. */
  private @Nullable Stamp last;

  private long heardMicros;

  /** The latest time at which this node has sent a message that has arrived. */
  private long confirmedMicros;

  // The bounds of the other node's monotonic clock minus that of this node.
  private boolean hasBounds;
  private long lowMicros;
  private long highMicros;

  /**
   * @param begunMicros the start of this node. Earlier echoes are of another clock
   */
  LinkProbe(long begunMicros, long nowMicros) {
    this.begunMicros = begunMicros;
    this.heardMicros = nowMicros;
    this.confirmedMicros = nowMicros;
  }

  /** Returns the stamp for a message to the other node. */
  Stamp stamp(long nowMicros) {
    return last == null
        ? new Stamp(nowMicros, 0, NOTHING, true)
        : new Stamp(nowMicros, last.sentMicros(), nowMicros - heardMicros, !hasBounds);
  }

  /** Records a message. Returns the time that it has taken; null before the first round trip. */
  @Nullable Delay received(Stamp stamp, long nowMicros) {
    long driftMicros = (nowMicros - heardMicros) / DRIFT_DIVISOR + 1;
    last = stamp;
    heardMicros = nowMicros;
    long low = stamp.sentMicros() - nowMicros;
    long high = Long.MAX_VALUE;
    long held = stamp.heldMicros();
    if (held >= 0 && stamp.echoMicros() >= begunMicros && stamp.echoMicros() <= nowMicros) {
      confirmedMicros = Math.max(confirmedMicros, stamp.echoMicros());
      long roundTrip = nowMicros - stamp.echoMicros() - held;
      high = low + roundTrip + held / DRIFT_DIVISOR + 2;
      latestRoundTrip = held < FRESH_MICROS ? Math.max(0, roundTrip) : latestRoundTrip;
    }
    // If the bounds contradict the earlier ones, one of the machines was restarted or suspended.
    if (hasBounds && lowMicros - driftMicros <= high && low <= highMicros + driftMicros) {
      lowMicros = Math.max(lowMicros - driftMicros, low);
      highMicros = Math.min(highMicros + driftMicros, high);
    } else {
      lowMicros = low;
      highMicros = high;
    }
    hasBounds = lowMicros <= highMicros && highMicros != Long.MAX_VALUE;
    return hasBounds ? new Delay(lowMicros - low, highMicros - low) : null;
  }

  /**
   * Takes a sample of the round trip. Called at regular times, so that the many late messages after
   * a pause count once.
   */
  void tick() {
    if (latestRoundTrip != NOTHING) {
      roundTrips[(int) (sampleCount++ % SAMPLES)] = latestRoundTrip;
      latestRoundTrip = NOTHING;
      long[] sorted = Arrays.copyOf(roundTrips, (int) Math.min(sampleCount, SAMPLES));
      Arrays.sort(sorted);
      medianMicros = sorted[(sorted.length - 1) / 2];
    }
  }

  /** Notes that this node has not sent regularly until now, so that no answer was due. */
  void expectFrom(long nowMicros) {
    confirmedMicros = Math.max(confirmedMicros, nowMicros);
  }

  boolean hasRoundTrip() {
    return sampleCount > 0;
  }

  /** Returns whether enough round trips were measured to judge the link. */
  boolean isSettled() {
    return sampleCount >= SAMPLES;
  }

  long roundTripMicros() {
    return medianMicros;
  }

  /** Returns the time since the last message of the other node. */
  long silenceMicros(long nowMicros) {
    return nowMicros - heardMicros;
  }

  /** Returns the age of the latest message of this node that is known to have arrived. */
  long unconfirmedMicros(long nowMicros) {
    return nowMicros - confirmedMicros;
  }
}

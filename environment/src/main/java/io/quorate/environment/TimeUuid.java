package io.quorate.environment;

import java.util.UUID;

/** The layout of version 1 UUIDs, which contain a time (RFC 9562, section 5.1). */
public final class TimeUuid {
  /** The time from the start of the Gregorian calendar to 1970, in steps of 100 ns. */
  public static final long EPOCH_STEPS = 0x01B21DD213814000L;

  public static final long STEPS_PER_MICRO = 10;

  private static final long LEAP_STEPS = 60_000_000 * STEPS_PER_MICRO;

  private TimeUuid() {}

  /** Returns the time of the next UUID. It rises, unless the clock has gone back by a minute. */
  public static long nextSteps(long lastSteps, long clockSteps) {
    return lastSteps - clockSteps > LEAP_STEPS ? clockSteps : Math.max(lastSteps + 1, clockSteps);
  }

  /**
   * Returns the UUID of a time.
   *
   * @param steps time since the start of the Gregorian calendar, in steps of 100 ns
   * @param clockSequenceAndNode the low half, including the variant
   */
  public static UUID of(long steps, long clockSequenceAndNode) {
    long high = steps << 32 | (steps >>> 16 & 0xFFFF_0000L) | 0x1000 | (steps >>> 48 & 0xFFF);
    return new UUID(high, clockSequenceAndNode);
  }
}

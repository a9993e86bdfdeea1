package io.quorate.environment;

/** The two clocks of a node, which must not be mixed. Safe for concurrent use. */
public interface Clock {

  /** Monotonic nanoseconds from an arbitrary origin, for durations, timeouts and deadlines. */
  long nanos();

  /** Microseconds since the Unix epoch, for timestamps and TTLs. May jump in either direction. */
  long wallMicros();

  /** Whole seconds since the Unix epoch, the unit in which TTLs expire. */
  default long wallSeconds() {
    return Math.floorDiv(wallMicros(), 1_000_000L);
  }

  /**
   * Returns the wall time that may decide a deletion. A clock that is checked against others gives
   * only a time that they have confirmed.
   */
  default long confirmedSeconds() {
    return wallSeconds();
  }

  /** Returns {@link #wallMicros} in milliseconds. */
  default long wallMillis() {
    return wallMicros() / 1_000;
  }

  /**
   * Returns the microseconds by which the wall clock is ahead of the monotonic clock. Do not
   * subtract two readings yourself: a pause of the thread between them looks like a jump of the
   * wall clock. Here a pause can only lower a sample, and the result is the greatest of three.
   */
  default long wallLeadMicros() {
    long lead = Long.MIN_VALUE;
    for (int sample = 0; sample < 3; sample++) {
      long wallMicros = wallMicros();
      lead = Math.max(lead, wallMicros - nanos() / 1_000);
    }
    return lead;
  }
}

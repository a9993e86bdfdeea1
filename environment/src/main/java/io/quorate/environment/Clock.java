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

  /** Returns {@link #wallMicros} in milliseconds. */
  default long wallMillis() {
    return wallMicros() / 1_000;
  }
}

package io.quorate.sstable.row;

import java.util.concurrent.TimeUnit;

/**
 * The lifetime of a value: the seconds from its timestamp to its expiry. This is its time to live
 * if the timestamp is the time of the write. A deletion has no lifetime.
 *
 * <p>A limit on lifetimes tells from a timestamp alone that all older values have expired.
 */
public final class Lifetime {
  /** The lifetime of a value that does not expire. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  private Lifetime() {}

  public static long of(long timestampMicros, long expiresAtSeconds) {
    return expiresAtSeconds - Math.floorDiv(timestampMicros, 1_000_000);
  }

  /**
   * Returns a timestamp below which all values have expired before a wall time; {@link
   * Long#MIN_VALUE} if lifetimes are unlimited.
   *
   * @param longestSeconds the longest lifetime of the values
   */
  public static long expiredBelowMicros(long longestSeconds, long beforeSeconds) {
    return longestSeconds == UNLIMITED
        ? Long.MIN_VALUE
        : TimeUnit.SECONDS.toMicros(beforeSeconds - longestSeconds);
  }
}

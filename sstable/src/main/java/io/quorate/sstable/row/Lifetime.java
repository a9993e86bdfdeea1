package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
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

  /** Returns the longest lifetime of the values in a mutation; at least 0. */
  public static long longest(Mutation mutation) {
    FragmentReader fragment =
        new FragmentReader()
            .reset(mutation.bytes(), mutation.fragmentOffset(), mutation.fragmentLength());
    RowReader row = new RowReader();
    long longest = 0;
    for (Entry entry = fragment.next(); entry != Entry.END; entry = fragment.next()) {
      if (entry == Entry.ROW) {
        longest = Math.max(longest, longest(fragment.row(row)));
      }
    }
    return longest;
  }

  private static long longest(RowReader row) {
    long longest = 0;
    if (row.hasLiveness()) {
      longest =
          row.livenessExpires()
              ? of(row.livenessTimestampMicros(), row.livenessExpiresAtSeconds())
              : UNLIMITED;
    }
    while (row.nextCell()) {
      if (row.isExpiring()) {
        longest = Math.max(longest, of(row.timestampMicros(), row.expiresAtSeconds()));
      } else if (!row.isTombstone() && !row.isComplexDeletion()) {
        return UNLIMITED;
      }
    }
    return longest;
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

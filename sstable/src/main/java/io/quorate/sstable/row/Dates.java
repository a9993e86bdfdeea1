package io.quorate.sstable.row;

import io.quorate.environment.Invariant;

/**
 * The <em>date</em> of a tombstone or an expiry: its wall time in seconds, and an optional mark. A
 * writer chooses the mark, to tell later what it knew. Each copy of the data keeps it, and so does
 * the tombstone of an expired value. A date without a mark equals its seconds.
 *
 * <pre>
 * Date := seconds u32
 *       | ffffffff | mark u32 | seconds u32      with a mark, or in the second ffffffff
 * </pre>
 */
public final class Dates {
  /** The first four bytes of the long form. */
  public static final int LONG_FORM = -1;

  private static final long LAST_SECOND = 0xFFFF_FFFFL;

  private Dates() {}

  /**
   * @param mark not negative; 0 for none
   */
  public static long of(long seconds, int mark) {
    Invariant.check(seconds >>> 32 == 0, "a 32-bit number of seconds", seconds, LAST_SECOND);
    return (long) mark << 32 | seconds;
  }

  public static long seconds(long date) {
    return date & LAST_SECOND;
  }

  public static int mark(long date) {
    return (int) (date >>> 32);
  }

  /** Orders dates by their seconds, and then by their marks. */
  static int compare(long left, long right) {
    return Long.compareUnsigned(Long.rotateLeft(left, 32), Long.rotateLeft(right, 32));
  }

  static long read(ByteReader in) {
    int first = in.readInt();
    if (first != LONG_FORM) {
      return Integer.toUnsignedLong(first);
    }
    long date = in.readLong();
    if (date < LAST_SECOND) {
      throw new MalformedException("date out of range before " + in.position);
    }
    return date;
  }

  static void write(ByteWriter out, long date) {
    Invariant.check(date >= 0, "a date in range", date, 0);
    if (date < LAST_SECOND) {
      out.putInt((int) date);
    } else {
      out.putInt(LONG_FORM);
      out.putLong(date);
    }
  }
}

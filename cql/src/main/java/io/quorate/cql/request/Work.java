package io.quorate.cql.request;

import io.quorate.environment.Clock;

/**
 * The work of one request on its shard. Each part of a statement is limited, but the limits
 * multiply: 20,000 calls, for each of 65,535 keys, on values of 16 MiB. So all code that repeats
 * work for a request reports it here.
 *
 * <p>Memory is limited by the bytes that are computed for one row of a SELECT, or for a whole
 * write.
 *
 * <p>Time is limited by <em>time slices</em>. A time slice begins at the first reading of the
 * clock, and is over after 10 ms. A SELECT then pauses before its next row, so that other requests
 * can run. A request that cannot pause is refused one second later. Most requests are too small to
 * read the clock.
 *
 * <p>Owned by one shard at a time.
 */
public final class Work {
  private static final long MAX_BYTES = 128 << 20;
  private static final long TIME_SLICE_NANOS = 10_000_000;
  private static final long MAX_OVERTIME_NANOS = 1_000_000_000;

  /** The clock is read after this number of bytes. */
  private static final int CHECK_BYTES = 4 << 10;

  /** Each report counts as at least this number of bytes, since {@code exp} of 5 bytes is slow. */
  private static final int STEP_BYTES = 64;

  private enum TimeSlice {
    UNTIMED,
    RUNNING,
    OVER
  }

  private final Clock clock;
  private long computedBytes;
  private long uncheckedBytes;
  private TimeSlice slice = TimeSlice.UNTIMED;

  /** The end of the time slice, or of the overtime if the time slice is over. */
  private long endNanos;

  public Work(Clock clock) {
    this.clock = clock;
  }

  /**
   * Reports a value that was computed or copied, and that may stay in memory.
   *
   * @throws RequestException if a limit is exceeded
   */
  public void computed(long bytes) {
    computedBytes += bytes;
    if (computedBytes > MAX_BYTES) {
      throw RequestException.invalid(
          "The statement computes more than " + MAX_BYTES + " bytes for one row or one write");
    }
    examined(bytes);
  }

  /**
   * Reports work that takes time, but no memory.
   *
   * @throws RequestException if the time slice has been over for too long
   */
  public void examined(long bytes) {
    uncheckedBytes += STEP_BYTES + bytes;
    if (uncheckedBytes >= CHECK_BYTES) {
      uncheckedBytes = 0;
      checkTime();
    }
  }

  private void checkTime() {
    long nowNanos = clock.nanos();
    if (slice == TimeSlice.UNTIMED) {
      slice = TimeSlice.RUNNING;
      endNanos = nowNanos + TIME_SLICE_NANOS;
    } else if (nowNanos - endNanos > 0) {
      if (slice == TimeSlice.OVER) {
        throw RequestException.invalid(
            "The statement computes for more than a second for one row or one write");
      }
      slice = TimeSlice.OVER;
      endNanos = nowNanos + MAX_OVERTIME_NANOS;
    }
  }

  /** Returns the bytes that were computed since the last {@link #beginRow}. */
  public long computedBytes() {
    return computedBytes;
  }

  /**
   * Begins the next row. The values that were computed before must be garbage, or accounted for.
   */
  public void beginRow() {
    computedBytes = 0;
  }

  public boolean isTimeSliceOver() {
    return slice == TimeSlice.OVER;
  }

  /** Forgets the time of the last time slice. Called after a pause, and after other waits. */
  public void resetTimeSlice() {
    slice = TimeSlice.UNTIMED;
  }
}

package io.quorate.sstable.row;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * The time at which a coordinator has planned a write. The timestamp of the write does not show
 * this time, because a client can choose any timestamp.
 *
 * <p>There are two measures, and either of them can prove that a write is young. The epoch needs no
 * clock, but it stands still on a node that is cut off. The clock of that node goes on.
 *
 * <pre>
 *   planTime := unused 1 bit | hasSeconds 1 bit | epoch 62 bits | [seconds i64]
 * </pre>
 *
 * <p>Version 0.4.0 reads only the form without seconds.
 *
 * @param epoch of the metadata with which the write was planned
 * @param seconds a wall time that had passed even if one clock was wrong; 0 if only the epoch
 *     counts
 */
public record PlanTime(long epoch, long seconds) {
  private static final long HAS_SECONDS = 1L << 62;

  /** Returns a time that only an epoch proves. */
  public static PlanTime of(long epoch) {
    return new PlanTime(epoch, 0);
  }

  /** Returns whether this time is earlier than another one by both measures. */
  public boolean isBefore(PlanTime other) {
    return epoch < other.epoch && seconds < other.seconds;
  }

  /** Returns the later value of each measure. */
  public PlanTime latest(PlanTime other) {
    return new PlanTime(Math.max(epoch, other.epoch), Math.max(seconds, other.seconds));
  }

  public byte[] encode() {
    return seconds == 0
        ? ByteBuffer.allocate(8).putLong(epoch).array()
        : ByteBuffer.allocate(16).putLong(epoch | HAS_SECONDS).putLong(seconds).array();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @param in gives the next eight bytes
   */
  public static PlanTime read(LongSupplier in) {
    long first = in.getAsLong();
    return new PlanTime(first & (HAS_SECONDS - 1), (first & HAS_SECONDS) == 0 ? 0 : in.getAsLong());
  }
}

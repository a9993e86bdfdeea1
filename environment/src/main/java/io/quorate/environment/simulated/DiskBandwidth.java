package io.quorate.environment.simulated;

import java.util.TreeMap;

/**
 * The bandwidth of a simulated disk, which all threads of its host share. Each read and write books
 * its time in the first slots that have room.
 *
 * <p>A long task runs in one event, and so books far ahead. It gets only half of what is left
 * there. A real disk, too, would serve other threads meanwhile.
 */
final class DiskBandwidth {
  private static final long SLOT_NANOS = 1_000_000;

  /** So many slots from now on can be booked completely. */
  private static final int NEAR_SLOTS = 10;

  private final long bytesPerSecond;

  /** The booked time of each slot, by its number. */
  private final TreeMap<Long, Long> bookedNanos = new TreeMap<>();

  DiskBandwidth(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Books a transfer, and returns its duration.
   *
   * @param beginNanos the time of its thread, which may have waited for the disk since now
   */
  long transferNanos(int bytes, long nowNanos, long beginNanos) {
    long present = Math.floorDiv(nowNanos, SLOT_NANOS);
    bookedNanos.headMap(present).clear();
    long leftNanos = bytes * 1_000_000_000L / bytesPerSecond;
    long endNanos = beginNanos + leftNanos;
    for (long slot = Math.floorDiv(beginNanos, SLOT_NANOS); leftNanos > 0; slot++) {
      long booked = bookedNanos.getOrDefault(slot, 0L);
      boolean isNear = slot - present < NEAR_SLOTS;
      long fromNanos = isNear ? booked : Math.max(0, beginNanos - slot * SLOT_NANOS);
      double share = isNear ? 1 : (SLOT_NANOS - booked) / (2.0 * SLOT_NANOS);
      long taken = Math.min(leftNanos, (long) ((SLOT_NANOS - fromNanos) * share));
      if (taken > 0) {
        bookedNanos.put(slot, booked + taken);
        leftNanos -= taken;
        endNanos = Math.max(endNanos, slot * SLOT_NANOS + fromNanos + (long) (taken / share));
      }
    }
    return endNanos - beginNanos;
  }
}

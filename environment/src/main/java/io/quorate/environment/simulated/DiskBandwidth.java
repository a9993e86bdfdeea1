package io.quorate.environment.simulated;

import java.util.Arrays;

/**
 * The bandwidth of a simulated disk, which all threads of its host share. Each read and write books
 * its time in the first slots that have room.
 *
 * <p>A long task runs in one event, and so books far ahead. The more it has transferred, the less
 * of a slot it may fill. A real disk, too, would serve other threads meanwhile.
 */
final class DiskBandwidth {
  private static final long SLOT_NANOS = 1_000_000;

  /** The size of a read or a write of the log, and that of a step of a flush or a merge. */
  private static final int SHORT_BYTES = 128 << 10;

  private static final int STEP_BYTES = 2 << 20;

  private final long bytesPerSecond;

  /** The booked time of each slot, from {@link #firstSlot} on. */
  private long[] bookedNanos = {};

  private long firstSlot;

  DiskBandwidth(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Books a transfer, and returns its duration.
   *
   * @param beginNanos the time of its thread, which may have waited for the disk since now
   * @param earlierBytes the bytes that its task has transferred before
   */
  long transferNanos(int bytes, long nowNanos, long beginNanos, long earlierBytes) {
    long slotNanos = SLOT_NANOS * thirds(earlierBytes + bytes) / 3;
    long ownNanos = bytes * 1_000_000_000L / bytesPerSecond;
    long endNanos = beginNanos + ownNanos;
    long leftNanos = ownNanos;
    for (long slot = Math.floorDiv(beginNanos, SLOT_NANOS); leftNanos > 0; slot++) {
      int index = indexOf(slot, nowNanos);
      long booked = bookedNanos[index];
      long room = slotNanos - booked;
      if (room > 0) {
        long taken = Math.min(room, leftNanos);
        bookedNanos[index] += taken;
        leftNanos -= taken;
        endNanos = Math.max(endNanos, slot * SLOT_NANOS + booked + taken);
      }
    }
    return endNanos - beginNanos;
  }

  /** If the slot is beyond the array, this forgets the past, and makes room. */
  private int indexOf(long slot, long nowNanos) {
    if (bookedNanos.length == 0 || slot - firstSlot >= bookedNanos.length) {
      long present = Math.floorDiv(nowNanos, SLOT_NANOS);
      int past = Math.clamp(present - firstSlot, 0, bookedNanos.length);
      bookedNanos =
          Arrays.copyOfRange(bookedNanos, past, past + 2 * Math.toIntExact(slot - present) + 256);
      firstSlot = present;
    }
    return (int) (slot - firstSlot);
  }

  private static int thirds(long taskBytes) {
    return taskBytes <= SHORT_BYTES ? 3 : taskBytes <= STEP_BYTES ? 2 : 1;
  }
}

package io.quorate.lab.cluster;

import java.util.concurrent.TimeUnit;

/**
 * One direction of a link with a limited rate. Each connection waits for one packet at a time, so
 * the busy connections take turns and get equal shares. Safe for concurrent use.
 */
public final class Bottleneck {
  static final int PACKET_BYTES = 1 << 10;

  /** A thread that wakes up late may make up for this much of the time. */
  private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private long bytesPerSecond;
  private long freeAtNanos = System.nanoTime();
  private long carriedBytes;

  /** Sets the rate; 0, as at first, means no limit. */
  public synchronized void limit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Returns the number of bytes that have passed while there was a limit. */
  public synchronized long carriedBytes() {
    return carriedBytes;
  }

  /** Waits until the link has carried the earlier packets and this one. */
  void carry(int bytes) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(reserve(bytes));
  }

  private synchronized long reserve(int bytes) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    long now = System.nanoTime();
    long waitNanos =
        Math.max(freeAtNanos - now, -CREDIT_NANOS)
            + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    freeAtNanos = now + waitNanos;
    carriedBytes += bytes;
    return waitNanos;
  }
}

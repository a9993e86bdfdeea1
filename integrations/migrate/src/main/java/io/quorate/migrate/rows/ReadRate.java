package io.quorate.migrate.rows;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the rate at which all threads together read from a cluster. Safe for concurrent use. */
public final class ReadRate {
  public static final ReadRate NONE = new ReadRate(0);

  private final long bytesPerSecond;
  private final AtomicLong dueNanos = new AtomicLong(System.nanoTime());

  /**
   * @param bytesPerSecond 0 for no limit
   */
  public ReadRate(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Counts bytes that were read, and waits until the next ones may follow. */
  public void pay(long bytes) {
    if (bytesPerSecond > 0) {
      long now = System.nanoTime();
      long cost = (long) (bytes * 1e9 / bytesPerSecond);
      sleep(
          Duration.ofNanos(
              dueNanos.updateAndGet(due -> now + Math.max(due - now, 0) + cost) - now - cost));
    }
  }

  /**
   * @throws CancellationException if the thread is interrupted
   */
  static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
  }
}

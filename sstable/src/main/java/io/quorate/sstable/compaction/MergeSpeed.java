package io.quorate.sstable.compaction;

/**
 * Measures the uncompressed bytes that all due merges together read in a second. It is the mean
 * over the last ten seconds in which any of them worked, or waited for its rate limit. Pauses for
 * clients do not count: they end when writes are paced. Safe for concurrent use.
 */
final class MergeSpeed {
  private static final double AVERAGED_NANOS = 10e9;

  /** A shorter measurement says nothing. */
  private static final double LEAST_NANOS = 0.2e9;

  private double bytes;
  private double nanos;
  private long countedUntilNanos = Long.MIN_VALUE;
  private volatile long bytesPerSecond;

  synchronized void addStep(double readBytes, long beganNanos, long endNanos) {
    long addedNanos = Math.max(0, endNanos - Math.max(beganNanos, countedUntilNanos));
    countedUntilNanos = Math.max(countedUntilNanos, endNanos);
    double kept = Math.exp(-addedNanos / AVERAGED_NANOS);
    bytes = bytes * kept + readBytes;
    nanos = nanos * kept + addedNanos;
    bytesPerSecond = nanos < LEAST_NANOS ? 0 : (long) Math.max(1, bytes * 1e9 / nanos);
  }

  /** Returns 0 while the speed is unknown. */
  long bytesPerSecond() {
    return bytesPerSecond;
  }
}

package io.quorate.sstable.maintenance;

import io.quorate.environment.Clock;
import io.quorate.environment.Shards;

/** Measures the share of its time for which the busiest shard works. Safe for concurrent use. */
final class ShardLoad {
  /** The shortest time over which the load is measured. */
  private static final long PERIOD_NANOS = 50_000_000;

  private final Clock clock;
  private final Shards shards;

  /** The busy time of each shard at {@link #measuredNanos}. */
  private final long[] busyNanos;

  private long measuredNanos;
  private boolean hasMeasured;
  private double busiest;

  ShardLoad(Clock clock, Shards shards) {
    this.clock = clock;
    this.shards = shards;
    this.busyNanos = new long[shards.count()];
  }

  /**
   * Returns the load between the last two measurements: 0 if all shards were idle, and 1 if one of
   * them never waited. Measures again if a period has passed.
   */
  synchronized double busiest() {
    long now = clock.nanos();
    if (!hasMeasured || now - measuredNanos >= PERIOD_NANOS) {
      long mostNanos = 0;
      for (int i = 0; i < busyNanos.length; i++) {
        long total = shards.get(i).busyNanos();
        mostNanos = Math.max(mostNanos, total - busyNanos[i]);
        busyNanos[i] = total;
      }
      // The first busy times include the start of the node, so they are only the baseline.
      busiest = hasMeasured ? (double) mostNanos / (now - measuredNanos) : 0;
      hasMeasured = true;
      measuredNanos = now;
    }
    return busiest;
  }
}

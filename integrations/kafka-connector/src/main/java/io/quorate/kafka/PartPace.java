package io.quorate.kafka;

import java.util.concurrent.TimeUnit;

/**
 * The time at which a part asks for its next page, and its lag. The pause doubles while a table has
 * no changes. Owned by the thread of its task, except for {@link #lagSeconds}.
 */
final class PartPace {
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long maxPauseNanos;
  private long pauseNanos;
  private long requestNanos;
  private volatile long completeNanos;

  PartPace(long maxPauseNanos, long nowNanos) {
    this.maxPauseNanos = maxPauseNanos;
    this.requestNanos = nowNanos;
    this.completeNanos = nowNanos;
  }

  boolean isDue(long nowNanos) {
    return nowNanos - requestNanos >= pauseNanos;
  }

  void gotPage(long requestNanos, boolean isEmpty, boolean isComplete) {
    this.requestNanos = requestNanos;
    long longerNanos = Math.min(Math.max(FIRST_PAUSE_NANOS, 2 * pauseNanos), maxPauseNanos);
    pauseNanos = isEmpty && isComplete ? longerNanos : 0;
  }

  /** Connect has the records of all changes before the last request. */
  void caughtUp() {
    completeNanos = requestNanos;
  }

  double lagSeconds(long nowNanos) {
    return (nowNanos - completeNanos) / 1e9;
  }
}

package io.quorate.coordinator.internode;

import io.quorate.environment.RetryTimeout;
import java.util.concurrent.TimeUnit;

/**
 * The response times of one node for one kind of request.
 *
 * <p>Owned by a shard; not thread-safe.
 */
final class RequestTimes {
  private static final long TRIAL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RetryTimeout timeout = new RetryTimeout();

  /** True while neither the request of {@link #awaitedNanos} nor a later one has an answer. */
  private boolean isAwaiting;

  private long awaitedNanos;
  private long lastSentNanos;

  void sent(long nowNanos) {
    lastSentNanos = nowNanos;
    if (!isAwaiting) {
      isAwaiting = true;
      awaitedNanos = nowNanos;
    }
  }

  void answered(long sentNanos, long nowNanos) {
    isAwaiting &= sentNanos - awaitedNanos < 0;
    timeout.answered(nowNanos - sentNanos);
  }

  void expired(long sentNanos, long nowNanos) {
    timeout.expired(nowNanos - sentNanos);
  }

  RetryTimeout timeout() {
    return timeout;
  }

  /**
   * Returns whether requests pile up: one has waited for longer than a limit, and no later one was
   * answered. Returns false a second after the last request, so that the next one is a trial.
   */
  boolean isBacklogged(long nowNanos, long limitNanos) {
    return isAwaiting
        && nowNanos - awaitedNanos > limitNanos
        && nowNanos - lastSentNanos < TRIAL_PAUSE_NANOS;
  }
}

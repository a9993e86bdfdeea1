package io.quorate.coordinator.write;

import io.quorate.environment.Clock;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether the {@link BatchLog} must be read for a replay. Reading it is expensive, because
 * each completed batch has left a tombstone. Usually all batches complete, and it is not necessary.
 *
 * <p>The ids of the batches that were stored and not removed are kept in memory. The log is read
 * for a while after one of them has grown old, after a replay has found a batch, and after the
 * start. As a precaution, it is also read every ten minutes.
 *
 * <p>Safe for concurrent use, but {@link #beginsPass} is called on one shard.
 */
final class ReplayNeed {
  private static final int MAX_OPEN_BATCHES = 1 << 16;
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Clock clock;
  private final long oldNanos;
  private final long watchNanos;
  private final Map<UUID, Long> openSinceNanos = new ConcurrentHashMap<>();
  private volatile long watchUntilNanos;
  private long lastPassNanos;

  /**
   * @param oldNanos an age at which no batch is due for a replay yet
   * @param watchNanos a time after which each batch is due
   */
  ReplayNeed(Clock clock, long oldNanos, long watchNanos) {
    this.clock = clock;
    this.oldNanos = oldNanos;
    this.watchNanos = watchNanos;
    this.lastPassNanos = clock.nanos();
    watch();
  }

  /** Notes a batch that may be in the log now. */
  void stored(UUID id) {
    if (openSinceNanos.size() < MAX_OPEN_BATCHES) {
      openSinceNanos.putIfAbsent(id, clock.nanos());
    } else {
      watch();
    }
  }

  void removed(UUID id) {
    openSinceNanos.remove(id);
  }

  /** Lets passes take place until all batches that are in the log now are due. */
  void watch() {
    watchUntilNanos = clock.nanos() + watchNanos;
  }

  /** Returns whether the log must be read now. */
  boolean beginsPass() {
    long nowNanos = clock.nanos();
    if (openSinceNanos.values().removeIf(since -> nowNanos - since >= oldNanos)) {
      watch();
    }
    boolean isNeeded =
        watchUntilNanos - lastPassNanos > 0 || nowNanos - lastPassNanos >= LONGEST_PAUSE_NANOS;
    if (isNeeded) {
      lastPassNanos = nowNanos;
    }
    return isNeeded;
  }
}

package io.quorate.hintedhandoff;

import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The size of the stored hints, and the start of each target's downtime. Every shard uses this to
 * decide whether a hint is accepted. Safe for concurrent use. Two shards together may exceed a
 * quota by one hint each.
 */
final class HintQuotas {
  private final HintConfig config;
  private volatile long windowNanos;
  private final AtomicLong buffered = new AtomicLong();
  private final AtomicLong total = new AtomicLong();
  private final Map<UUID, AtomicLong> byTarget = new ConcurrentHashMap<>();
  private final Map<UUID, Long> downSinceNanos = new ConcurrentHashMap<>();
  private final Set<UUID> alive = ConcurrentHashMap.newKeySet();

  HintQuotas(HintConfig config) {
    this.config = config;
    this.windowNanos = config.windowNanos();
  }

  void setWindow(long nanos) {
    windowNanos = nanos;
  }

  /** Returns {@code STORED} if a hint would be accepted, otherwise the reason. Changes nothing. */
  HintOutcome admits(UUID target, long bytes, long nowNanos) {
    Long since = downSinceNanos.get(target);
    return since != null && nowNanos - since > windowNanos
        ? HintOutcome.WINDOW_OVER
        : hasRoom(target, bytes);
  }

  /** Like {@link #admits}, however long the target has been down. */
  HintOutcome hasRoom(UUID target, long bytes) {
    if (ofTarget(target).get() + bytes > config.maxBytesPerTarget()) {
      return HintOutcome.TARGET_FULL;
    }
    if (total.get() + bytes > config.maxBytes()) {
      return HintOutcome.STORE_FULL;
    }
    return buffered.get() + bytes > config.maxBufferedBytes()
        ? HintOutcome.OVERLOADED
        : HintOutcome.STORED;
  }

  /** Counts a hint that waits to be written to disk. */
  void buffer(UUID target, long bytes) {
    buffered.addAndGet(bytes);
    add(target, bytes);
  }

  /** Ends the count of a waiting hint, whether it was written or not. */
  void unbuffer(long bytes) {
    buffered.addAndGet(-bytes);
  }

  /** Counts bytes on disk. The number is negative when they were deleted. */
  void add(UUID target, long bytes) {
    total.addAndGet(bytes);
    ofTarget(target).addAndGet(bytes);
  }

  private AtomicLong ofTarget(UUID target) {
    return byTarget.computeIfAbsent(target, id -> new AtomicLong());
  }

  /** Records a downtime that began before the restart of this node, unless the target is alive. */
  void recovered(UUID target, long sinceNanos) {
    if (!alive.contains(target)) {
      downSinceNanos.merge(target, sinceNanos, (a, b) -> a - b < 0 ? a : b);
    }
  }

  void down(UUID target, long nowNanos) {
    alive.remove(target);
    downSinceNanos.putIfAbsent(target, nowNanos);
  }

  void alive(UUID target) {
    alive.add(target);
    downSinceNanos.remove(target);
  }
}

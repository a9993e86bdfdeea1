package io.quorate.metadata.roles;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connections, scans and requests of one role on this node. Enforces its {@link RoleLimits}.
 * Safe for concurrent use.
 */
public final class RoleUsage {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger scans = new AtomicInteger();

  /** The time up to which the requests so far have used the permitted rate. */
  private final AtomicLong usedUntilNanos;

  /**
   * @param nowNanos the time on the monotonic clock
   */
  public RoleUsage(long nowNanos) {
    this.usedUntilNanos = new AtomicLong(nowNanos);
  }

  /** Counts a connection. Returns false, and counts nothing, if the role is at its limit. */
  public boolean beginConnection(RoleLimits limits) {
    return begin(connections, limits.connections());
  }

  public void endConnection() {
    connections.decrementAndGet();
  }

  /** Counts a scan. Returns false, and counts nothing, if the role is at its limit. */
  public boolean beginScan(RoleLimits limits) {
    return begin(scans, limits.concurrentScans());
  }

  public void endScan() {
    scans.decrementAndGet();
  }

  private static boolean begin(AtomicInteger count, int limit) {
    return limit == 0
        ? count.incrementAndGet() > 0
        : count.getAndUpdate(now -> now < limit ? now + 1 : now) < limit;
  }

  /**
   * Counts a request, by the generic cell rate algorithm. After a pause, a role may send the
   * requests of one second at once. Returns false, and counts nothing, if the rate is too high.
   *
   * @param perSecond the limit; at least 1
   */
  public boolean takeRequest(int perSecond, long nowNanos) {
    while (true) {
      long used = usedUntilNanos.get();
      long next = nowNanos + Math.max(0, used - nowNanos) + SECOND_NANOS / perSecond;
      if (next - nowNanos > SECOND_NANOS) {
        return false;
      }
      if (usedUntilNanos.compareAndSet(used, next)) {
        return true;
      }
    }
  }
}

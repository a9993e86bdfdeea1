package io.quorate.node.monitor;

import io.quorate.environment.Clock;
import java.util.concurrent.TimeUnit;

/**
 * The load of this node since the last call, but at least of the last second. So a client that asks
 * each second gets the present load. Owned by one thread.
 */
final class RecentLoad {
  private static final long LEAST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final AdministeredNode node;

  /** The last two moments that are at least a second apart. */
  private LoadTotals older;

  private LoadTotals newer;

  RecentLoad(Clock clock, AdministeredNode node) {
    this.clock = clock;
    this.node = node;
    this.newer = LoadTotals.of(node, clock.nanos());
    this.older = newer;
  }

  Load now() {
    LoadTotals now = LoadTotals.of(node, clock.nanos());
    if (now.atNanos() - newer.atNanos() >= LEAST_NANOS) {
      older = newer;
      newer = now;
    }
    return new Load(older, now);
  }
}

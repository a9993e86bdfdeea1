package io.quorate.admin.monitor;

import io.quorate.node.clients.CqlServer;
import io.quorate.node.core.NodeCore;
import java.util.concurrent.TimeUnit;

/**
 * The load of this node since the last call, but at least of the last second. So a client that asks
 * each second gets the present load. Owned by one thread.
 */
final class RecentLoad {
  private static final long LEAST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeCore node;
  private final CqlServer clients;

  /** The last two moments that are at least a second apart. */
  private LoadTotals older;

  private LoadTotals newer;

  RecentLoad(NodeCore node, CqlServer clients) {
    this.node = node;
    this.clients = clients;
    this.newer = LoadTotals.of(node, clients);
    this.older = newer;
  }

  Load now() {
    LoadTotals now = LoadTotals.of(node, clients);
    if (now.atNanos() - newer.atNanos() >= LEAST_NANOS) {
      older = newer;
      newer = now;
    }
    return new Load(older, now);
  }
}

package io.quorate.node.ownership;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.node.core.NodeCore;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Handles the signs that another process has, or had, the place of this one.
 *
 * <p>Stops a node that runs on a copy of another running node's disk. Its peers refuse it, so it
 * could only take writes at ONE that no other node ever gets.
 *
 * <p>Owned by the first shard.
 */
public final class RivalProcesses implements Messaging.Refusals {
  /** A refused node tries again within a second. This allows for a round trip of 4 s more. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A node that serves gives a rival that is just starting this time to stop first, and a random
   * time more. So two rivals that serve rarely both stop.
   */
  private static final long PRECEDENCE_NANOS = 2 * REPORT_NANOS;

  private final NodeCore node;
  private final Consumer<String> stop;
  private long yieldAtNanos;
  private long lastNanos;
  private boolean isStopping;

  /**
   * @param stop gets the reason, in one line for the operator
   */
  public RivalProcesses(NodeCore node, Consumer<String> stop) {
    this.node = node;
    this.stop = stop;
    this.lastNanos = node.clock().nanos() - 2 * PRECEDENCE_NANOS;
  }

  /**
   * Stops this node. It must not answer any more, or it would take over when its rival restarts.
   */
  private void giveWay(String where) {
    if (!isStopping) {
      isStopping = true;
      node.ring().raft().stop();
      node.environment().messaging().stop();
      stop.accept(
          "another process runs with this node's identity "
              + where
              + "; each node needs a data directory of its own");
    }
  }

  @Override
  public void hasRival(Endpoint peer, boolean isRunning) {
    node.shard()
        .execute(() -> {
          long nowNanos = node.clock().nanos();
          if (nowNanos - lastNanos >= 2 * PRECEDENCE_NANOS) {
            yieldAtNanos =
                nowNanos
                    + PRECEDENCE_NANOS
                    + node.environment().random().nextLong(PRECEDENCE_NANOS);
          }
          lastNanos = nowNanos;
          boolean yields = !node.life().isNormal() || nowNanos - yieldAtNanos >= 0;
          if (isRunning && yields) {
            giveWay("(seen by " + peer.brief() + ")");
          }
        });
  }

  /**
   * Gossips with the peer. Otherwise a first node that has lost its disk would form a second
   * cluster. Any other new node waits for its seeds, because the peer may belong to another
   * cluster.
   */
  @Override
  public void mistakenBy(Endpoint peer) {
    node.shard()
        .execute(() -> {
          boolean isMet =
              node.membership().members().stream()
                  .anyMatch(each -> each.endpoint().equals(peer) && node.isAlive(each.hostId()));
          boolean isFirstNode =
              node.config().metadataRing().voters().equals(List.of(node.self().internode()));
          if (!isMet && (isFirstNode || node.metadata().clusterId() != null)) {
            node.membership().greet(peer);
          }
        });
  }

  /** Returns whether a peer has lately refused this process for another one. */
  boolean isContested() {
    return node.clock().nanos() - lastNanos < REPORT_NANOS;
  }
}

package io.quorate.node.ownership;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.node.core.NodeCore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Stops a node that runs on a copy of another running node's disk. Its peers refuse it, so it could
 * only take writes at ONE that no other node ever gets.
 *
 * <p>Owned by the first shard.
 */
public final class RivalProcesses implements Messaging.RivalListener {
  /** A refused node tries again within a second. This allows for a round trip of 4 s more. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A node that serves gives a rival that is just starting the time to stop first. */
  private static final long PRECEDENCE_NANOS = 2 * REPORT_NANOS;

  private final NodeCore node;
  private final Consumer<String> stop;
  private long firstNanos;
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

  static String describe(String where) {
    return "another process runs with this node's identity "
        + where
        + "; each node needs a data directory of its own";
  }

  @Override
  public void reported(Endpoint peer, boolean isRunning) {
    node.shard()
        .execute(() -> {
          long nowNanos = node.clock().nanos();
          if (nowNanos - lastNanos >= 2 * PRECEDENCE_NANOS) {
            firstNanos = nowNanos;
          }
          lastNanos = nowNanos;
          boolean yields = !node.life().isNormal() || nowNanos - firstNanos >= PRECEDENCE_NANOS;
          if (isRunning && yields && !isStopping) {
            isStopping = true;
            stop.accept(describe("(seen by " + peer.brief() + ")"));
          }
        });
  }

  /** Returns whether a peer has lately refused this process for another one. */
  boolean isContested() {
    return node.clock().nanos() - lastNanos < REPORT_NANOS;
  }
}

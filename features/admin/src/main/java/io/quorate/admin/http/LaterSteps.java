package io.quorate.admin.http;

import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.environment.Shard;
import io.quorate.node.core.NodeCore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The steps of a request that run after its route has returned. Like a route, a step may refuse the
 * request by an {@link IllegalArgumentException}.
 */
public final class LaterSteps {
  private LaterSteps() {}

  /**
   * Runs a step on this shard when the node has applied all metadata changes that were committed
   * before the call.
   */
  public static void caughtUp(NodeCore node, Consumer<Reply> reply, Runnable step) {
    node.catchUp()
        .run(() -> attempt(reply, step))
        .ifFailed(
            why -> reply.accept(Reply.error(503, "the metadata ring does not answer: " + why)))
        .start(node.environment().shards().currentOrFirst());
  }

  /** Runs a step on this shard when the node's present metadata are on its disk. */
  public static void durable(NodeCore node, Consumer<Reply> reply, Runnable step) {
    AtomicBoolean isOpen = new AtomicBoolean(true);
    Runnable giveUp =
        () -> {
          if (isOpen.getAndSet(false)) {
            reply.accept(
                Reply.error(
                    503,
                    "this node cannot store its metadata: its disk is full or slow."
                        + " Check the disk, or use another node"));
          }
        };
    Shard shard = node.environment().shards().currentOrFirst();
    shard.schedule(node.ringDeadlineNanos() - node.clock().nanos(), giveUp);
    node.ring()
        .whenDurable(() -> {
          if (isOpen.getAndSet(false)) {
            attempt(reply, step);
          }
        });
  }

  public static void attempt(Consumer<Reply> reply, Runnable step) {
    try {
      step.run();
    } catch (IllegalArgumentException e) {
      reply.accept(Reply.error(400, String.valueOf(e.getMessage())));
    }
  }
}

package io.quorate.admin.http;

import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.node.core.NodeCore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    Reply late =
        Reply.error(
            503,
            "this node cannot store its metadata: its disk is full or slow."
                + " Check the disk, or use another node");
    long limitNanos = node.ringDeadlineNanos() - node.clock().nanos();
    Consumer<Boolean> outcome =
        within(
            node,
            limitNanos,
            isStored -> attempt(reply, isStored ? step : () -> reply.accept(late)),
            () -> false);
    node.ring().whenDurable(() -> outcome.accept(true));
  }

  /**
   * Returns a receiver that passes on only its first value. If none arrives in time, a substitute
   * is passed on, on this shard.
   */
  static <T extends @Nullable Object> Consumer<T> within(
      NodeCore node, long limitNanos, Consumer<T> receiver, Supplier<T> substitute) {
    AtomicBoolean isOpen = new AtomicBoolean(true);
    Consumer<T> first =
        value -> {
          if (isOpen.getAndSet(false)) {
            receiver.accept(value);
          }
        };
    node.environment()
        .shards()
        .currentOrFirst()
        .schedule(limitNanos, () -> first.accept(substitute.get()));
    return first;
  }

  public static void attempt(Consumer<Reply> reply, Runnable step) {
    try {
      step.run();
    } catch (IllegalArgumentException e) {
      reply.accept(Reply.error(400, String.valueOf(e.getMessage())));
    }
  }
}

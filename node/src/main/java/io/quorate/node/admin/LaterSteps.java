package io.quorate.node.admin;

import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.core.NodeCore;
import java.util.function.Consumer;

/**
 * The steps of a request that run after its route has returned. As a route, a step may refuse the
 * request by an {@link IllegalArgumentException}.
 */
final class LaterSteps {
  private LaterSteps() {}

  /**
   * Runs a step on this shard when the node has applied all metadata changes that were committed
   * before the call.
   */
  static void caughtUp(NodeCore node, Consumer<Reply> reply, Runnable step) {
    node.catchUp()
        .run(() -> attempt(reply, step))
        .ifFailed(
            why -> reply.accept(Reply.error(503, "the metadata ring does not answer: " + why)))
        .start(node.environment().shards().currentOrFirst());
  }

  static void attempt(Consumer<Reply> reply, Runnable step) {
    try {
      step.run();
    } catch (IllegalArgumentException e) {
      reply.accept(Reply.error(400, String.valueOf(e.getMessage())));
    }
  }
}

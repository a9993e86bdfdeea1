package io.quorate.hintedhandoff;

import java.util.UUID;
import java.util.function.Consumer;

/** Sends a mutation to its target. */
public interface HintSender {

  /**
   * Sends a mutation. Called on the dispatcher's shard.
   *
   * @param acknowledged to be called once, on any thread, with whether the target has applied it.
   *     The sender has the time limit
   */
  void send(UUID target, byte[] mutation, Consumer<Boolean> acknowledged);

  /** Returns the time in which a target should acknowledge a write; 0 while it is unknown. */
  default long writeNanos(UUID target) {
    return 0;
  }

  /** A delivery to a target has begun. Called on the dispatcher's shard. */
  default void began(UUID target) {}

  /** The delivery to a target has ended. Called on the dispatcher's shard. */
  default void ended(UUID target) {}
}

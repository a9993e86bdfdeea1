package io.quorate.hintedhandoff;

import java.util.UUID;
import java.util.function.Consumer;

/** Sends a mutation to its target. */
public interface HintSender {

  /** The end of one attempt to send a hint. */
  enum Result {
    DELIVERED,
    /** The hint was not sent, and never will be. */
    DISCARDED,
    /** The hint must be kept, and sent again later. */
    FAILED
  }

  /**
   * Sends a mutation. Called on the dispatcher's shard.
   *
   * @param answer to be called once, on any thread. The sender has the time limit
   */
  void send(UUID target, byte[] mutation, Consumer<Result> answer);

  /** Returns whether a target is not expected back, so that its hints must not wait for it. */
  default boolean isGone(UUID target) {
    return false;
  }

  /** Returns the time in which a target should acknowledge a write; 0 while it is unknown. */
  default long writeNanos(UUID target) {
    return 0;
  }

  /** A delivery to a target has begun. Called on the dispatcher's shard. */
  default void began(UUID target) {}

  /** The delivery to a target has ended. Called on the dispatcher's shard. */
  default void ended(UUID target) {}
}

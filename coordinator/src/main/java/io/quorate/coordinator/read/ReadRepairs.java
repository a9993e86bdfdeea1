package io.quorate.coordinator.read;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import org.jspecify.annotations.Nullable;

/**
 * The repairs of one read. The answer waits until all of them have ended. Handles replicas that
 * refuse at once, while other repairs are still being sent.
 *
 * <p>Owned by the calling shard.
 *
 * @param <R> identifies a replica
 */
final class ReadRepairs<R> {

  /** A replica that has refused its repair, with the reason. */
  record Refused<R>(R replica, String why) {}

  private final Callback<Done, Refused<R>> answer;

  /** Number of repairs that have not ended, plus one until {@link #allSent}. */
  private int open = 1;

  private @Nullable Refused<R> refused;

  /**
   * @param answer called when all repairs have ended; told the last refusal
   */
  ReadRepairs(Callback<Done, Refused<R>> answer) {
    this.answer = answer;
  }

  /** Returns the receiver for the answer of a replica to its repair, which is about to be sent. */
  Callback<Done, ReplicaRefusal> of(R replica) {
    open++;
    return Callback.of(
        done -> ended(),
        refusal -> {
          refused = new Refused<>(replica, refusal.why());
          ended();
        });
  }

  /** Called after the last repair was sent. */
  void allSent() {
    ended();
  }

  private void ended() {
    if (--open != 0) {
      return;
    }
    Refused<R> refusal = refused;
    if (refusal == null) {
      answer.succeeded(Done.DONE);
    } else {
      answer.failed(refusal);
    }
  }
}

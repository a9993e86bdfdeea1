package io.quorate.coordinator.internode;

import io.quorate.environment.Callback;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request that is sent before its receiver is known. It is kept until a receiver
 * takes over. Owned by the calling shard.
 */
public class EarlyAnswer<T> implements Callback<T, ReplicaRefusal> {
  private @Nullable T result;
  private @Nullable ReplicaRefusal refusal;
  private @Nullable Callback<T, ReplicaRefusal> receiver;

  /** Returns the result; null if there is none yet. */
  public final @Nullable T result() {
    return result;
  }

  public final boolean isRefused() {
    return refusal != null;
  }

  public final boolean isTakenOver() {
    return receiver != null;
  }

  /** Forwards the answer to a receiver, now or when it arrives. */
  public final void takeOver(Callback<T, ReplicaRefusal> other) {
    receiver = other;
    if (result != null) {
      other.succeeded(result);
    } else if (refusal != null) {
      other.failed(refusal);
    }
  }

  @Override
  public void succeeded(T value) {
    result = value;
    if (receiver != null) {
      receiver.succeeded(value);
    }
  }

  @Override
  public void failed(ReplicaRefusal reason) {
    refusal = reason;
    if (receiver != null) {
      receiver.failed(reason);
    }
  }
}

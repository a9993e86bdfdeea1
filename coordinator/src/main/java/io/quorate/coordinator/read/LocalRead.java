package io.quorate.coordinator.read;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.ReadResult;
import org.jspecify.annotations.Nullable;

/**
 * The answer of this node to a read that it may be able to answer alone. Usually the answer is
 * available at once and sufficient. Otherwise a {@link ReadCoordination} takes over, which can wait
 * or ask another replica.
 *
 * <p>Owned by the calling shard.
 */
final class LocalRead implements Callback<ReadResult, ReplicaRefusal> {
  private @Nullable ReadResult result;
  private @Nullable ReplicaRefusal refusal;
  private @Nullable Callback<ReadResult, ReplicaRefusal> successor;

  /** Returns the rows; null if there are none yet. */
  @Nullable ReadResult result() {
    return result;
  }

  boolean isTakenOver() {
    return successor != null;
  }

  /** Forwards the answer to another receiver, now or when it arrives. */
  void takeOver(Callback<ReadResult, ReplicaRefusal> other) {
    successor = other;
    if (result != null) {
      other.succeeded(result);
    } else if (refusal != null) {
      other.failed(refusal);
    }
  }

  @Override
  public void succeeded(ReadResult value) {
    if (successor == null) {
      result = value;
    } else {
      successor.succeeded(value);
    }
  }

  @Override
  public void failed(ReplicaRefusal reason) {
    if (successor == null) {
      refusal = reason;
    } else {
      successor.failed(reason);
    }
  }
}

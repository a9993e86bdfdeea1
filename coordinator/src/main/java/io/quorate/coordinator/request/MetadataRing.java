package io.quorate.coordinator.request;

import io.quorate.environment.Callback;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import java.util.function.Consumer;

/** The metadata ring, as used by the data path. Safe for concurrent use. */
public interface MetadataRing {

  /** Returns the metadata that this node has applied. The epoch never decreases. */
  ClusterMetadata metadata();

  /**
   * Proposes a change.
   *
   * @param answer called on the calling shard when this node has applied the change
   */
  void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer);

  /**
   * Runs {@code then} on the calling shard once this node has applied {@code epoch}; never if that
   * does not happen before the deadline.
   */
  void whenApplied(long epoch, long deadlineNanos, Runnable then);

  /**
   * Runs {@code then} on the calling shard once the metadata that this node has applied by now are
   * durable: after a restart, even after a power loss, the node has at least these.
   */
  void whenDurable(Runnable then);

  /**
   * Waits until this node has applied everything that was committed when the method was called (a
   * linearizable read).
   *
   * <p>One of the callbacks is called, once, on some shard.
   *
   * @param failed receives the reason
   */
  void catchUp(long deadlineNanos, Runnable done, Consumer<String> failed);

  /** Returns the failure of a request that needs a majority of the voters, and lacks it. */
  RequestFailure unavailable(String message);

  /**
   * Calls {@code onNewer} on some shard with each version of the metadata that this node applies,
   * in order.
   */
  void onMetadata(Consumer<ClusterMetadata> onNewer);
}

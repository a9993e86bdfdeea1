package io.quorate.coordinator.replica;

/**
 * The reason why a replica refused a request, or did not answer it.
 *
 * @param why one line, which becomes part of the error message to the client
 * @param neededEpoch if the request was planned with outdated metadata: the epoch from which on it
 *     may succeed; otherwise 0
 * @param isOverload whether this node's storage has no room for a request at the moment
 */
public record ReplicaRefusal(String why, long neededEpoch, boolean isOverload) {
  public ReplicaRefusal(String why, long neededEpoch) {
    this(why, neededEpoch, false);
  }

  public ReplicaRefusal(String why) {
    this(why, 0);
  }

  public boolean isStale() {
    return neededEpoch > 0;
  }
}

package io.quorate.coordinator;

/**
 * The reason why a replica refused a request, or did not answer it.
 *
 * @param why one line, which becomes part of the error message to the client
 * @param neededEpoch if the request was planned with outdated metadata: the epoch from which on it
 *     may succeed; otherwise 0
 * @param isOverload whether this node's storage has no room for a request at the moment
 */
record Refusal(String why, long neededEpoch, boolean isOverload) {
  Refusal(String why, long neededEpoch) {
    this(why, neededEpoch, false);
  }

  Refusal(String why) {
    this(why, 0);
  }

  boolean isStale() {
    return neededEpoch > 0;
  }
}

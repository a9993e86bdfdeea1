package io.quorate.coordinator.internode;

/**
 * The reason why a replica refused a request, or did not answer it.
 *
 * @param why one line, which becomes part of the error message to the client
 * @param neededEpoch if this node has refused a request that was planned with outdated metadata:
 *     the epoch from which on the request may succeed; otherwise 0
 */
public record ReplicaRefusal(Kind kind, String why, long neededEpoch) {
  public static final ReplicaRefusal NO_ANSWER =
      new ReplicaRefusal(Kind.TIMEOUT, "no answer in time");

  public static final ReplicaRefusal FAR_BEHIND =
      new ReplicaRefusal(Kind.OVERLOADED, "its disk is far behind the writes to this table");

  /** The kinds of refusals. The later ones give less hope for another attempt. */
  public enum Kind {
    /** The replica has not answered in time. It may have executed the request. */
    TIMEOUT,
    /** The replica has no room for the request at the moment. */
    OVERLOADED,
    /** The request was planned with outdated metadata. */
    STALE,
    /** The replica cannot execute the request, for example because its rows are damaged. */
    FAILED
  }

  public ReplicaRefusal(Kind kind, String why) {
    this(kind, why, 0);
  }

  public ReplicaRefusal(String why) {
    this(Kind.FAILED, why);
  }

  public boolean isStale() {
    return kind == Kind.STALE;
  }

  public boolean isOverload() {
    return kind == Kind.OVERLOADED;
  }

  /** Returns whether this refusal is the reason in a response, or in the message of a failure. */
  public boolean isReasonOf(String message) {
    return message.endsWith(why);
  }
}

package io.quorate.coordinator.internode;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a replica refused a request, or did not answer it.
 *
 * @param why one line for people, which becomes part of the error message. No decision reads it
 * @param neededEpoch for a stale request, the epoch from which on it may succeed; otherwise 0
 */
public record ReplicaRefusal(Kind kind, String why, long neededEpoch) {
  public static final ReplicaRefusal NO_ANSWER =
      new ReplicaRefusal(Kind.TIMEOUT, "no answer in time");

  /** The kinds of refusals. The later ones give less hope for the same request again. */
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

  public static ReplicaRefusal overloaded(String why) {
    return new ReplicaRefusal(Kind.OVERLOADED, why);
  }

  public static ReplicaRefusal stale(String why) {
    return new ReplicaRefusal(Kind.STALE, why);
  }

  public boolean isStale() {
    return kind == Kind.STALE;
  }

  public boolean isOverload() {
    return kind == Kind.OVERLOADED;
  }

  public boolean isTimeout() {
    return kind == Kind.TIMEOUT;
  }

  /**
   * Chooses the refusal that decides the error of a read. A stale read is planned again, and a
   * client repeats a read after an overload.
   */
  public ReplicaRefusal orMoreHopeful(@Nullable ReplicaRefusal earlier) {
    return earlier == null || hope() >= earlier.hope() ? this : earlier;
  }

  private int hope() {
    return switch (kind) {
      case STALE -> 2;
      case OVERLOADED -> 1;
      case FAILED, TIMEOUT -> 0;
    };
  }

  /** Returns the error of a read that ends because of this refusal. The numbers count replicas. */
  public RequestFailure asReadFailure(
      TableMetadata table,
      ConsistencyLevel level,
      int received,
      int required,
      int refusals,
      boolean hasRows) {
    return switch (kind) {
      case OVERLOADED ->
          RequestFailure.overloaded("A replica of " + table + " is overloaded: " + why);
      case STALE, FAILED ->
          RequestFailure.readFailure(level, received, required, refusals, hasRows, why);
      case TIMEOUT -> RequestFailure.readTimeout(level, received, required, hasRows);
    };
  }

  /** Returns the status in a response. A new status needs a {@code ClusterVersion}. */
  int status() {
    return switch (kind) {
      case FAILED, TIMEOUT -> 1;
      case OVERLOADED -> 2;
      case STALE -> 3;
    };
  }

  /** Decodes a response. */
  static ReplicaRefusal read(int status, long epoch, ByteBuf payload) {
    String why = Internode.text(payload);
    return switch (status) {
      case 2 -> overloaded(why);
      case 3 -> new ReplicaRefusal(Kind.STALE, why, epoch);
      default -> new ReplicaRefusal(why);
    };
  }
}

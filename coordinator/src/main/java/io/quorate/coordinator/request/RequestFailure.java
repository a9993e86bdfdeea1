package io.quorate.coordinator.request;

import io.quorate.environment.MemoryBudget;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Response;
import io.quorate.protocol.WriteType;
import java.util.Map;

/**
 * The reason why a request failed, as an error of the native protocol, with the message that
 * Cassandra gives.
 *
 * @param details the level and the number of answers, if replicas were asked
 * @param hasNoEffect true if nothing was sent or changed. Otherwise the request may have taken
 *     effect, or may do so later
 * @param isExplained true after {@link #withMessage}
 */
public record RequestFailure(
    ErrorCode code,
    String message,
    ErrorDetails details,
    boolean hasNoEffect,
    boolean isExplained) {
  public RequestFailure(ErrorCode code, String message, ErrorDetails details, boolean hasNoEffect) {
    this(code, message, details, hasNoEffect, false);
  }

  /** The statement was planned for a table that has lost its name. A new plan may succeed. */
  public static final RequestFailure RETIRED =
      invalid("The table was truncated or dropped during this statement, which had no effect");

  public boolean isRetired() {
    return message.equals(RETIRED.message);
  }

  /** Returns whether a response is that of {@link #RETIRED}. */
  public static boolean isRetired(Response response) {
    return response instanceof Response.Failure it && it.message().equals(RETIRED.message);
  }

  /** Too few replicas are alive. Nothing was sent. */
  public static RequestFailure unavailable(ConsistencyLevel level, int required, int alive) {
    return unavailable(cannotAchieve(level), level, required, alive);
  }

  private static RequestFailure unavailable(
      String message, ConsistencyLevel level, int required, int alive) {
    return new RequestFailure(
        ErrorCode.UNAVAILABLE, message, new ErrorDetails.Unavailable(level, required, alive), true);
  }

  /** Adds to an UNAVAILABLE error that its keyspace asks for more replicas than there are nodes. */
  public RequestFailure withTooFewNodes(String keyspace) {
    String advice =
        (": keyspace %1$s has a higher replication factor than there are nodes. Add nodes, or lower"
                + " the factor with ALTER KEYSPACE %1$s WITH replication = {...}")
            .formatted(keyspace);
    return withMessage(message + advice);
  }

  /** A request needs all replicas, and a former one has not handed over its rows yet. */
  public static RequestFailure replicaBehind(ConsistencyLevel level, int replicas, String node) {
    String why =
        " was down when these rows moved, and has not caught up yet. Start it, or remove it";
    return unavailable(cannotAchieve(level) + ": " + node + why, level, replicas + 1, replicas);
  }

  /** The first transaction of a table could not be recorded. Nothing was sent. */
  public static RequestFailure notAdmitted(ConsistencyLevel level, String why) {
    String message =
        "The metadata ring must record the first transaction of a table, and has failed: " + why;
    return unavailable(message, level, 1, 0);
  }

  /** Too few replicas have answered in time. The write may still take effect. */
  public static RequestFailure writeTimeout(
      ConsistencyLevel level, int received, int required, WriteType type) {
    return new RequestFailure(
        ErrorCode.WRITE_TIMEOUT,
        timedOut(received),
        new ErrorDetails.WriteTimeout(level, received, required, type),
        false);
  }

  /** Too few replicas have answered in time. */
  public static RequestFailure readTimeout(
      ConsistencyLevel level, int received, int required, boolean dataPresent) {
    return new RequestFailure(
        ErrorCode.READ_TIMEOUT,
        timedOut(received),
        new ErrorDetails.ReadTimeout(level, received, required, dataPresent),
        false);
  }

  /**
   * Too many replicas have refused the write to reach the level.
   *
   * @param why reason of the last refusal
   */
  public static RequestFailure writeFailure(
      ConsistencyLevel level, int received, int required, int failed, WriteType type, String why) {
    return new RequestFailure(
        ErrorCode.WRITE_FAILURE,
        refused(received, failed, why),
        new ErrorDetails.WriteFailure(level, received, required, failed, Map.of(), type),
        false);
  }

  /**
   * Leaders have refused an increment of counters. Nothing was added.
   *
   * @param why reason of the last refusal
   */
  public static RequestFailure notIncremented(ConsistencyLevel level, int failed, String why) {
    return new RequestFailure(
        ErrorCode.WRITE_FAILURE,
        refused(0, failed, why),
        new ErrorDetails.WriteFailure(level, 0, 1, failed, Map.of(), WriteType.COUNTER),
        true);
  }

  /**
   * Too many replicas have refused the read to reach the level.
   *
   * @param why reason of the last refusal
   */
  public static RequestFailure readFailure(
      ConsistencyLevel level,
      int received,
      int required,
      int failed,
      boolean dataPresent,
      String why) {
    return new RequestFailure(
        ErrorCode.READ_FAILURE,
        refused(received, failed, why),
        new ErrorDetails.ReadFailure(level, received, required, failed, Map.of(), dataPresent),
        false);
  }

  /** This node is overloaded, or its disk refuses writes. Nothing was sent. */
  public static RequestFailure overloaded(String message) {
    return new RequestFailure(ErrorCode.OVERLOADED, message, new ErrorDetails.None(), true);
  }

  /** A partition has more requests than its replicas can answer in time. Nothing was changed. */
  public static RequestFailure hotPartition(String table) {
    return overloaded(
            "This partition of "
                + table
                + " gets more requests than its replicas can answer in time: send fewer at once, or"
                + " spread its rows over several partitions")
        .because(ErrorDetails.Reason.HOT_PARTITION);
  }

  /** The memory budget has no room for the rows of a read. */
  public static RequestFailure noMemory() {
    return overloaded(
            "This node has no memory for the rows of this answer now: use smaller pages, or retry")
        .because(ErrorDetails.Reason.NO_MEMORY);
  }

  /**
   * The same, unless the rows would not fit on an idle node either.
   *
   * @param neededBytes the memory that this request needs, at least
   */
  public static RequestFailure noMemory(long neededBytes, MemoryBudget.Account memory) {
    return neededBytes <= memory.mostBytes()
        ? noMemory()
        : neverFits("the rows of this answer", neededBytes, memory, "Select fewer rows or columns");
  }

  /** A request needs more memory than one can ever get, so it must not be repeated. */
  public static RequestFailure neverFits(
      String what, long neededBytes, MemoryBudget.Account memory, String advice) {
    return invalid(
        ("This node has no memory for %s, even while it is idle: %d bytes or more are needed, and a"
                + " request can have %d. %s, or raise the heap and request_memory_bytes")
            .formatted(what, neededBytes, memory.mostBytes(), advice));
  }

  /** No replica is up, and this node cannot store a hint. Nothing was sent. */
  public static RequestFailure notHinted(String why) {
    ConsistencyLevel level = ConsistencyLevel.ANY;
    return unavailable(cannotAchieve(level) + ": no replica is up, and " + why, level, 1, 0);
  }

  public static RequestFailure invalid(String message) {
    return new RequestFailure(ErrorCode.INVALID, message, new ErrorDetails.None(), true);
  }

  /** A function in a conditional update has failed. Nothing was changed. */
  public static RequestFailure ofFunction(String message, ErrorDetails.FunctionFailure function) {
    return new RequestFailure(ErrorCode.FUNCTION_FAILURE, message, function, true);
  }

  /** The evaluation of a conditional update has failed because of a bug. Nothing was changed. */
  public static RequestFailure notEvaluated(String message) {
    return new RequestFailure(ErrorCode.SERVER_ERROR, message, new ErrorDetails.None(), true);
  }

  /** A truncation did not reach every node. */
  public static RequestFailure truncateFailed(String message) {
    return new RequestFailure(ErrorCode.TRUNCATE_ERROR, message, new ErrorDetails.None(), false);
  }

  /**
   * The metadata ring has not taken a change, for example because it has no leader. Nothing was
   * changed, so drivers may try another node.
   *
   * @param majority the number of voters that elect a leader
   * @param alive the number of voters that are up
   */
  public static RequestFailure metadataUnavailable(String message, int majority, int alive) {
    return unavailable(message, ConsistencyLevel.QUORUM, majority, alive);
  }

  /** A request was refused because of the state of the metadata. Nothing was changed. */
  public static RequestFailure metadataRefused(String message) {
    return new RequestFailure(ErrorCode.SERVER_ERROR, message, new ErrorDetails.None(), true);
  }

  /**
   * Too few nodes have confirmed a metadata change in time. It may have taken effect, or may do so
   * later. For drivers this is a write that has timed out, and no fault of the node.
   *
   * @param level QUORUM if the change waited for the voters, and ALL if it waited for all nodes
   */
  public static RequestFailure metadataTimeout(
      String message, ConsistencyLevel level, int received, int required) {
    return writeTimeout(level, received, required, WriteType.SIMPLE).withMessage(message);
  }

  /**
   * Returns the error for a write of which only one part has failed like this. Other parts may have
   * taken effect, so the client must not get an error that means "nothing was done".
   */
  public RequestFailure ofOnePart(WriteType type) {
    return details instanceof ErrorDetails.Unavailable late
        ? writeTimeout(late.consistency(), 0, late.required(), type)
        : new RequestFailure(code, message, details, false);
  }

  /** Returns this failure with a message that says more than that of Cassandra. */
  public RequestFailure withMessage(String other) {
    return new RequestFailure(code, other, details, hasNoEffect, true);
  }

  public RequestFailure because(ErrorDetails reason) {
    return new RequestFailure(code, message, reason, hasNoEffect);
  }

  private static String cannotAchieve(ConsistencyLevel level) {
    return "Cannot achieve consistency level " + level;
  }

  private static String timedOut(int received) {
    return "Operation timed out - received only " + received + " responses.";
  }

  private static String refused(int received, int failed, String why) {
    return "Operation failed - received "
        + received
        + " responses and "
        + failed
        + " failures: "
        + why;
  }

  /** Returns the error message that the client gets. */
  public Response.Failure response() {
    return new Response.Failure(code, message, details);
  }
}

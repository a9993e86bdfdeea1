package io.quorate.protocol;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/** The additional data of an error, by code (native protocol v5, section 8). */
public sealed interface ErrorDetails {

  /** The error has no additional data. */
  record None() implements ErrorDetails {
    static final None INSTANCE = new None();
  }

  /**
   * The cause of an error whose code says too little for a decision. It is an addition of Quorate,
   * for clients that ask for it at STARTUP. The names are part of the protocol.
   */
  enum Reason implements ErrorDetails {
    /** OVERLOADED: the node has no memory for the rows of the answer. */
    NO_MEMORY,
    /** OVERLOADED: the replicas of one partition are overloaded, and not the node. */
    HOT_PARTITION,
    /** INVALID: a row does not fit into one answer. */
    ROW_TOO_LARGE,
    /** INVALID: the consumer of a change feed has to begin again. */
    INVALID_CURSOR,
    /** INVALID: the transaction can be executed only without a request id. */
    NOT_REPEATABLE,
    /** INVALID: the request id was used before. No other INVALID request may have been applied. */
    EXECUTED_BEFORE;

    /** Returns the reason with a name. A later version may have others, which count as none. */
    public static ErrorDetails named(String name) {
      for (Reason reason : values()) {
        if (reason.name().equals(name)) {
          return reason;
        }
      }
      return None.INSTANCE;
    }
  }

  /** Too few replicas were alive, so the request was not started. */
  record Unavailable(ConsistencyLevel consistency, int required, int alive)
      implements ErrorDetails {}

  /** Too few replicas confirmed the write in time. Its outcome is unknown. */
  record WriteTimeout(ConsistencyLevel consistency, int received, int required, WriteType writeType)
      implements ErrorDetails {}

  /** Too few replicas answered the read in time. */
  record ReadTimeout(ConsistencyLevel consistency, int received, int required, boolean dataPresent)
      implements ErrorDetails {}

  /**
   * Replicas failed to execute a read.
   *
   * @param failures the number of failed replicas (version 4)
   * @param reasons the error codes of the failed replicas, as far as known (version 5)
   */
  record ReadFailure(
      ConsistencyLevel consistency,
      int received,
      int required,
      int failures,
      Map<InetAddress, Integer> reasons,
      boolean dataPresent)
      implements ErrorDetails {}

  /** Replicas failed to execute a write. Other replicas may have applied it. */
  record WriteFailure(
      ConsistencyLevel consistency,
      int received,
      int required,
      int failures,
      Map<InetAddress, Integer> reasons,
      WriteType writeType)
      implements ErrorDetails {}

  /** The outcome of a conditional update is unknown. */
  record CasWriteUnknown(ConsistencyLevel consistency, int received, int required)
      implements ErrorDetails {}

  record FunctionFailure(String keyspace, String function, List<String> argumentTypes)
      implements ErrorDetails {
    public FunctionFailure {
      argumentTypes = List.copyOf(argumentTypes);
    }
  }

  /** A table exists already, or a keyspace; then {@code table} is empty. */
  record AlreadyExists(String keyspace, String table) implements ErrorDetails {}

  /** The server does not know the prepared statement. It must be prepared again. */
  record Unprepared(Md5 statementId) implements ErrorDetails {}

  /** As {@link Unprepared}, for an id that is no MD5 digest. */
  record ForeignId(String hex) implements ErrorDetails {}
}

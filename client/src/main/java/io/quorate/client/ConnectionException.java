package io.quorate.client;

/**
 * No node has answered: no node could be reached, the connection broke, or the timeout passed. The
 * outcome of a write is then unknown.
 */
public final class ConnectionException extends QuorateException {
  private static final long serialVersionUID = 1;

  private enum Kind {
    TIMEOUT,
    CONNECTION_LOST,
    OTHER
  }

  private final Kind kind;

  ConnectionException(String message) {
    this(message, Kind.OTHER);
  }

  ConnectionException(String message, Throwable cause) {
    super(message, cause);
    this.kind = Kind.OTHER;
  }

  /** Creates the same error with the stack trace of the current thread. */
  ConnectionException(ConnectionException original) {
    super(original.getMessage(), original);
    this.kind = original.kind;
  }

  private ConnectionException(String message, Kind kind) {
    super(message);
    this.kind = kind;
  }

  /** Creates the error for a request that was sent and got no answer in time. */
  static ConnectionException timeout(String message) {
    return new ConnectionException(message, Kind.TIMEOUT);
  }

  /** Creates the error for a request whose connection has ended before the answer. */
  static ConnectionException lost(String message) {
    return new ConnectionException(message, Kind.CONNECTION_LOST);
  }

  /** Returns whether the timeout passed while a node had the request. */
  public boolean isTimeout() {
    return kind == Kind.TIMEOUT;
  }

  /** Returns whether the connection ended while a node may have had the request. */
  public boolean isConnectionLost() {
    return kind == Kind.CONNECTION_LOST;
  }
}

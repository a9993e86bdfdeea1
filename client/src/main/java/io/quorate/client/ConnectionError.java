package io.quorate.client;

/**
 * No node has answered: no node could be reached, the connection broke, or the timeout passed. The
 * outcome of a write is then unknown.
 */
public final class ConnectionError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private enum Kind {
    TIMEOUT,
    CONNECTION_LOST,
    OTHER
  }

  private final Kind kind;

  ConnectionError(String message) {
    this(message, Kind.OTHER);
  }

  ConnectionError(String message, Throwable cause) {
    super(message, cause);
    this.kind = Kind.OTHER;
  }

  /** Creates the same error with the stack trace of the current thread. */
  ConnectionError(ConnectionError original) {
    super(original.getMessage(), original);
    this.kind = original.kind;
  }

  private ConnectionError(String message, Kind kind) {
    super(message);
    this.kind = kind;
  }

  /** Creates the error for a request that was sent and got no answer in time. */
  static ConnectionError timeout(String message) {
    return new ConnectionError(message, Kind.TIMEOUT);
  }

  /** Creates the error for a request whose connection has ended before the answer. */
  static ConnectionError lost(String message) {
    return new ConnectionError(message, Kind.CONNECTION_LOST);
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

package io.quorate.client;

/**
 * A {@link ChangeFeed} cannot continue, because changes may be lost. The message says why. The
 * consumer has to begin again, with an empty copy and without a cursor.
 */
public final class InvalidCursorException extends QuorateException {
  private static final long serialVersionUID = 1;

  InvalidCursorException(RuntimeException refusal) {
    super(refusal.getMessage(), refusal);
  }
}

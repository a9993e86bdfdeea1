package io.quorate.client;

import org.jspecify.annotations.Nullable;

/**
 * The base class of all failures that come from the cluster or the network. Misuse of the driver
 * throws {@code InvalidValueException}, {@link IllegalArgumentException} or {@link
 * IllegalStateException} instead.
 */
public abstract sealed class QuorateException extends RuntimeException
    permits ConnectionException, InvalidCursorException, ServerException {
  private static final long serialVersionUID = 1;

  QuorateException(String message) {
    super(message);
  }

  QuorateException(@Nullable String message, Throwable cause) {
    super(message, cause);
  }
}

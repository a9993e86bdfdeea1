package io.quorate.tools.copy;

import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;

/** The rules by which {@code COPY} sends a request again. */
final class CopyRetry {
  private static final long FIRST_DELAY_MILLIS = 250;

  private CopyRetry() {}

  /**
   * Returns whether the same request may succeed later.
   *
   * @param isCounter whether the request increments a counter. Then it is sent again only if it has
   *     certainly not been applied
   */
  static boolean isUseful(Throwable failure, boolean isCounter) {
    if (failure instanceof ServerException refused) {
      return switch (refused.code()) {
        case UNAVAILABLE, OVERLOADED, IS_BOOTSTRAPPING -> true;
        case READ_TIMEOUT, READ_FAILURE, WRITE_TIMEOUT, WRITE_FAILURE -> !isCounter;
        default -> false;
      };
    }
    return failure instanceof ConnectionException && !isCounter;
  }

  /** Returns whether a write that has failed may have been applied nevertheless. */
  static boolean isUnknown(Throwable failure) {
    if (failure instanceof ServerException refused) {
      return switch (refused.code()) {
        case SERVER_ERROR, WRITE_TIMEOUT, WRITE_FAILURE, READ_TIMEOUT, READ_FAILURE -> true;
        default -> false;
      };
    }
    return true;
  }

  /** Each delay is three times as long as the last one, so that a node can restart meanwhile. */
  static long delayMillis(int attempt) {
    return FIRST_DELAY_MILLIS * Math.round(Math.pow(3, Math.min(attempt, 5) - 1));
  }
}

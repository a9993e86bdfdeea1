package io.quorate.client;

import io.quorate.protocol.types.InvalidValueException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for the result of an asynchronous call on a thread of the application. */
final class BlockingCall {
  /** Each asynchronous call ends at its own time limit. A blocking one waits this much longer. */
  private static final int SPARE_MILLIS = 5_000;

  private BlockingCall() {}

  /**
   * Returns the result, or throws the error of the call.
   *
   * @param limitMillis the time limit of the asynchronous call
   */
  static <T extends @Nullable Object> T await(CompletableFuture<T> future, long limitMillis) {
    long timeoutMillis = limitMillis + SPARE_MILLIS;
    try {
      return future.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw forCaller(unwrapped(Objects.requireNonNullElse(e.getCause(), e)));
    } catch (TimeoutException e) {
      throw new ConnectionException("no answer within " + timeoutMillis + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectionException("interrupted while waiting for an answer", e);
    }
  }

  /**
   * Returns the same error with the stack trace of the caller, which is more useful than that of
   * the event loop. Several callers may wait for one call, so the original is not changed.
   */
  private static RuntimeException forCaller(@Nullable Throwable cause) {
    if (cause instanceof ServerException refused) {
      return new ServerException(refused);
    } else if (cause instanceof ConnectionException unanswered) {
      return new ConnectionException(unanswered);
    } else if (cause instanceof InvalidValueException) {
      return new InvalidValueException(String.valueOf(cause.getMessage()), cause);
    } else if (cause instanceof IllegalArgumentException) {
      return new IllegalArgumentException(cause.getMessage(), cause);
    }
    return new IllegalStateException("the driver failed", cause);
  }

  /** Returns the error that a stage of a future has wrapped. */
  static Throwable unwrapped(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CompletionException && cause != null ? unwrapped(cause) : error;
  }
}

package io.quorate.environment.simulated;

import io.quorate.environment.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the answer to an operation that a test has started. A second answer is an error. Belongs to
 * the thread of the simulation.
 */
public final class RecordingCallback<T, F> implements Callback<T, F> {
  private @Nullable T value;
  private @Nullable F failure;

  @Override
  public void succeeded(T answered) {
    requireOpen(answered);
    value = answered;
  }

  @Override
  public void failed(F reason) {
    requireOpen(reason);
    failure = reason;
  }

  private void requireOpen(Object second) {
    if (!isOpen()) {
      throw new AssertionError("answered twice: " + this + ", then " + second);
    }
  }

  public boolean isOpen() {
    return value == null && failure == null;
  }

  public boolean hasFailed() {
    return failure != null;
  }

  /** Returns the result of an operation that must have succeeded. */
  public T value() {
    T answered = value;
    if (answered == null) {
      throw new AssertionError("it has not succeeded: " + this);
    }
    return answered;
  }

  /** Returns the failure of an operation that must have failed. */
  public F failure() {
    F reason = failure;
    if (reason == null) {
      throw new AssertionError("it has not failed: " + this);
    }
    return reason;
  }

  @Override
  public String toString() {
    return isOpen() ? "no answer" : hasFailed() ? "failure " + failure : "value " + value;
  }
}

package io.quorate.tools.cli;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Lets a command sleep. An interrupt ends the command with a message. */
public final class Pause {
  private static final long POLL_MILLIS = 50;

  private Pause() {}

  /** Polls a condition. Returns false if it has not held within the time limit. */
  public static boolean until(long limitNanos, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limitNanos;
    while (System.nanoTime() - deadline < 0) {
      if (condition.getAsBoolean()) {
        return true;
      }
      millis(POLL_MILLIS);
    }
    return false;
  }

  /** Waits until {@link System#nanoTime} has reached a time. An interrupt does not end the wait. */
  public static void untilNanos(long dueNanos) {
    for (long left; (left = dueNanos - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
  }

  /** Waits until a thread has ended. An interrupt ends the wait, and stays set. */
  public static void untilEnded(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public static void millis(long millis) {
    millis(millis, "interrupted");
  }

  /**
   * @param ifInterrupted the message, which says what goes on in the cluster
   */
  public static void millis(long millis, String ifInterrupted) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed(ifInterrupted, e);
    }
  }
}

package io.quorate.tools.cli;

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

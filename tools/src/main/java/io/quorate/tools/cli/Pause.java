package io.quorate.tools.cli;

/** Lets a command sleep. An interrupt ends the command with a message. */
public final class Pause {
  private Pause() {}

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

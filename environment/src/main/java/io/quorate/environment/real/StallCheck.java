package io.quorate.environment.real;

/**
 * Decides when a received connection is closed for lack of progress. A large message holds memory
 * while it arrives. So it must grow by 64 KiB each minute, and be complete within an hour.
 *
 * <p>Owned by the shard of the connection.
 */
final class StallCheck {
  /** The interval of the checks. */
  static final int EVERY_SECONDS = 30;

  /** The limit for an idle connection. Peers close theirs earlier. */
  private static final int MAX_SILENT_CHECKS = 4 * TcpMessaging.IDLE_SECONDS / EVERY_SECONDS;

  private static final int MAX_MESSAGE_CHECKS = 3_600 / EVERY_SECONDS;
  private static final int PROGRESS_BYTES = 64 << 10;

  private long messagesBefore;

  /** The size of the incomplete message at the last progress. */
  private int partBytesBefore;

  private int silentChecks;

  /** The number of checks that have seen the present incomplete message. */
  private int messageChecks;

  /** Returns the number of checks since the last progress. */
  int silentChecks() {
    return silentChecks;
  }

  /**
   * Makes one check.
   *
   * @param messages the number of all complete messages
   * @param partBytes the received bytes of a large message that is incomplete; 0 if there is none
   */
  boolean isStalled(long messages, int partBytes) {
    boolean hasMessage = messages != messagesBefore;
    messagesBefore = messages;
    messageChecks = hasMessage || partBytes == 0 ? 0 : messageChecks + 1;
    if (hasMessage || partBytes - partBytesBefore >= PROGRESS_BYTES) {
      partBytesBefore = partBytes;
      silentChecks = 0;
    } else {
      silentChecks++;
    }
    return silentChecks > (partBytes > 0 ? 1 : MAX_SILENT_CHECKS)
        || messageChecks > MAX_MESSAGE_CHECKS;
  }
}

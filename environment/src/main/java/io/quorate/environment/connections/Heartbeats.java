package io.quorate.environment.connections;

import io.quorate.environment.Messaging.Traffic;

/**
 * Decides whether a connection still works. An open socket proves nothing: a firewall may have
 * forgotten it, or its peer may have vanished.
 *
 * <p>The receiver acknowledges each second in which any bytes have arrived, so a slow link is no
 * dead one. A sender without messages sends a heartbeat. Time is counted in ticks, so a pause of
 * the sender closes nothing.
 *
 * <p>Owned by the shard of the connection.
 */
public final class Heartbeats {
  public static final long TICK_NANOS = 1_000_000_000;

  /** Far less than the time for which firewalls remember an idle connection. */
  public static final int IDLE_TICKS = 10;

  /** The duty of the sender after a tick. */
  public enum Action {
    NONE,
    SEND,
    CLOSE
  }

  private final int limitTicks;
  private boolean isWaiting;

  /** The ticks since {@link #isWaiting} has changed. */
  private int ticks;

  public Heartbeats(Traffic traffic) {
    this.limitTicks = limitTicks(traffic);
  }

  /**
   * Returns the longest wait for an acknowledgement. The least one allows for a round trip of 4 s.
   * A congested link can stall connections with rows for longer, and a new connection would only
   * lose the messages that wait.
   */
  public static int limitTicks(Traffic traffic) {
    return switch (traffic) {
      case CONTROL -> 5;
      case REQUESTS -> 10;
      case BULK -> 30;
    };
  }

  public void sent() {
    if (!isWaiting) {
      isWaiting = true;
      ticks = 0;
    }
  }

  public void acknowledged() {
    isWaiting = false;
    ticks = 0;
  }

  public Action tick() {
    ticks++;
    if (isWaiting) {
      return ticks > limitTicks ? Action.CLOSE : Action.NONE;
    } else if (ticks < IDLE_TICKS) {
      return Action.NONE;
    }
    sent();
    return Action.SEND;
  }
}

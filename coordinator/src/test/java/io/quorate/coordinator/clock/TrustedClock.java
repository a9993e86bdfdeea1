package io.quorate.coordinator.clock;

import io.quorate.environment.Clock;

/** A clock that needs no confirmation, for replicas that exchange no readings. */
public final class TrustedClock {
  private TrustedClock() {}

  public static CheckedClock of(Clock own) {
    CheckedClock clock = new CheckedClock(own);
    clock.follow(new ClockLead(0, own.wallLeadMicros()), true);
    return clock;
  }
}

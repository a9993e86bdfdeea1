package io.quorate.simulation.cluster;

import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedWorld;

/**
 * Makes changes of ownership last longer than repair rounds. During a stall, the requests for Paxos
 * registers are lost. No new owner can finish without them, and nothing else is affected.
 */
public final class StalledFetches {
  private final SimulatedWorld world;
  private long untilNanos;

  public StalledFetches(SimulatedWorld world) {
    this.world = world;
    this.untilNanos = world.nowNanos();
  }

  /** Stalls all fetches for some time from now on. */
  public void stall(long nanos) {
    untilNanos = world.nowNanos() + nanos;
  }

  /** Returns the messaging of a node. */
  public Messaging filter(Messaging real) {
    return new MessageTap(
        real,
        (to, message) -> world.nowNanos() < untilNanos && MessageTap.isReadOfRegisters(message));
  }
}

package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedWorld;
import java.io.IOException;

/**
 * Makes changes of ownership last longer than repair rounds. During a stall, the requests for Paxos
 * registers are lost. No new owner can finish without them, and nothing else is affected.
 */
final class StalledFetches {
  private final SimulatedWorld world;
  private long untilNanos;

  StalledFetches(SimulatedWorld world) {
    this.world = world;
    this.untilNanos = world.nowNanos();
  }

  /** Stalls all fetches for some time from now on. */
  void stall(long nanos) {
    untilNanos = world.nowNanos() + nanos;
  }

  /** Returns the messaging of a node. */
  Messaging filter(Messaging real) {
    return new Messaging() {
      @Override
      public void start(Identity identity, Receiver receiver) throws IOException {
        real.start(identity, receiver);
      }

      @Override
      public void send(Endpoint to, ByteBuf message) {
        if (world.nowNanos() < untilNanos && FlawedMessaging.isReadOfRegisters(message)) {
          message.release();
        } else {
          real.send(to, message);
        }
      }

      @Override
      public long dropped() {
        return real.dropped();
      }

      @Override
      public void stop() {
        real.stop();
      }
    };
  }
}

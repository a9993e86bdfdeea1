package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedHost;
import java.io.IOException;

/** Loses exactly the messages that a test chooses. */
final class LostMessages {
  private Rule rule = (from, to, message) -> false;

  /** Chooses the messages. The hosts are given by their names. */
  interface Rule {
    boolean loses(String from, String to, ByteBuf message);
  }

  void lose(Rule next) {
    rule = next;
  }

  void heal() {
    lose((from, to, message) -> false);
  }

  /** Returns the messaging of a node. */
  Messaging filter(SimulatedHost host, Messaging real) {
    return new Messaging() {
      @Override
      public void start(Identity identity, Receiver receiver) throws IOException {
        real.start(identity, receiver);
      }

      @Override
      public void send(Endpoint to, ByteBuf message) {
        if (rule.loses(host.name(), to.host(), message)) {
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

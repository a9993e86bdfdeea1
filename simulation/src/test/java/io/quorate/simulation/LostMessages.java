package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedHost;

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
    return new MessageTap(real, (to, message) -> rule.loses(host.name(), to.host(), message));
  }
}

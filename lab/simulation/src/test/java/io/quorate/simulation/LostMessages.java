package io.quorate.simulation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Messaging;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.simulation.cluster.MessageTap;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Factory;

/** Loses exactly the messages that a test chooses. */
final class LostMessages {
  private static final int TO_RELAY = 4;
  private static final int PACKED = 6;
  private static final int COMMIT = 4;
  private static final int CHOSEN = 8;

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

  /** Returns a message as it was before it was packed. */
  private static ByteBuf plain(ByteBuf message) {
    if (message.getByte(0) != PACKED) {
      return message;
    }
    byte[] block = ByteBufUtil.getBytes(message, 5, message.readableBytes() - 5);
    return Unpooled.wrappedBuffer(
        LZ4Factory.safeInstance().safeDecompressor().decompress(block, message.getInt(1)));
  }

  static boolean asks(ByteBuf message, Verb... verbs) {
    ByteBuf plain = plain(message);
    return plain.getByte(0) != MessageTap.RESPONSE
        && Arrays.asList(verbs).contains(Verb.of(plain.getByte(1)));
  }

  /** Returns whether a message may tell its receiver about an update. */
  static boolean mayUpdate(ByteBuf message) {
    return asks(message, Verb.PAXOS, Verb.SERIAL_STATEMENT, Verb.MUTATION, Verb.HINT);
  }

  /** Returns whether a message says that a proposal was chosen. */
  static boolean isCommit(ByteBuf message) {
    if (!asks(message, Verb.PAXOS)) {
      return false;
    }
    ByteBuf in = plain(message).duplicate();
    int kind = in.readByte();
    in.skipBytes(21);
    int addresses = kind == MessageTap.REQUEST ? 0 : kind == TO_RELAY ? in.readByte() : 1;
    for (int i = 0; i < addresses; i++) {
      in.skipBytes(in.readByte() + Short.BYTES);
    }
    int request = in.readByte();
    return request == COMMIT || request == CHOSEN;
  }

  /** Returns the messaging of a node. */
  Messaging filter(SimulatedHost host, Messaging real) {
    return new MessageTap(real, (to, message) -> rule.loses(host.name(), to.host(), message));
  }
}

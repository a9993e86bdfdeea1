package io.quorate.simulation.cluster;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import java.io.IOException;
import java.util.function.BiPredicate;

/**
 * Sees each message that a node sends, and loses some of them. {@code Internode} describes the
 * format of the messages.
 */
public class MessageTap implements Messaging {
  public static final int REQUEST = 1;
  public static final int RESPONSE = 2;
  public static final int MUTATION = 1;
  private static final int HINT = 8;
  private static final int PAXOS = 9;
  private static final int SERIAL_STATEMENT = 10;
  private static final int INCREMENT = 11;
  private static final int READ_REGISTERS = 14;
  private static final int TRANSACTION_STEP = 31;
  private static final int CLOCK = 21;
  private static final int RAFT = 17;
  private static final int READ_FEED = 41;

  private final Messaging real;
  private final BiPredicate<NodeAddress, ByteBuf> loses;

  public MessageTap(Messaging real, BiPredicate<NodeAddress, ByteBuf> loses) {
    this.real = real;
    this.loses = loses;
  }

  /** Returns whether a message is a write to a replica. */
  public static boolean isMutation(ByteBuf message) {
    return message.getByte(0) == REQUEST && message.getByte(1) == MUTATION;
  }

  /** Includes the messages that are relayed. */
  public static boolean isWriteOrHint(ByteBuf message) {
    int verb = message.getByte(1);
    return message.getByte(0) != RESPONSE && (verb == MUTATION || verb == HINT);
  }

  public static boolean isClockReading(ByteBuf message) {
    return message.getByte(0) != RESPONSE && message.getByte(1) == CLOCK;
  }

  public static boolean isOfRaft(ByteBuf message) {
    return message.getByte(0) != RESPONSE && message.getByte(1) == RAFT;
  }

  public static boolean isIncrement(ByteBuf message) {
    return message.getByte(0) == REQUEST && message.getByte(1) == INCREMENT;
  }

  public static boolean isReadOfRegisters(ByteBuf message) {
    return message.getByte(0) == REQUEST && message.getByte(1) == READ_REGISTERS;
  }

  public static boolean isReadOfFeed(ByteBuf message) {
    return message.getByte(0) == REQUEST && message.getByte(1) == READ_FEED;
  }

  public static boolean isToAcceptor(ByteBuf message) {
    return message.getByte(0) != RESPONSE && message.getByte(1) == PAXOS;
  }

  public static boolean isToProposer(ByteBuf message) {
    int verb = message.getByte(1);
    return message.getByte(0) != RESPONSE && (verb == SERIAL_STATEMENT || verb == TRANSACTION_STEP);
  }

  public static boolean isStep(ByteBuf message) {
    return message.getByte(0) == REQUEST && message.getByte(1) == TRANSACTION_STEP;
  }

  public static boolean isHint(ByteBuf message) {
    return message.getByte(0) == REQUEST && message.getByte(1) == HINT;
  }

  @Override
  public void start(Identity identity, Receiver receiver) throws IOException {
    real.start(identity, receiver);
  }

  @Override
  public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
    if (loses.test(to, message)) {
      message.release();
    } else {
      real.send(to, traffic, message);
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
}

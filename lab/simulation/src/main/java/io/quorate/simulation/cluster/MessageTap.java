package io.quorate.simulation.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Wire;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.util.UUID;
import java.util.function.BiPredicate;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * Sees each message that a node sends, and loses some of them. {@code Internode} describes the
 * format of the messages.
 */
public class MessageTap implements Messaging {
  public static final int REQUEST = 1;
  public static final int RESPONSE = 2;
  private static final int PACKED = 6;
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
  private static final int MILLIS_OFFSET = 18;

  /** The bytes before the mutation: see {@code ForwardedIncrement}. */
  private static final int INCREMENT_HEAD_BYTES = 17;

  /** The bytes before the table: see {@code SerialCodec}. */
  private static final int STATEMENT_HEAD_BYTES = 21;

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

  /** A partition, as a message names it. */
  public record NamedPartition(UUID table, long token) {}

  /**
   * Returns the partition of an increment, a serial statement or a step of a transaction that a
   * message passes to its leader; null for any other message.
   */
  public static @Nullable NamedPartition ledPartition(ByteBuf message) {
    if (message.getByte(0) == PACKED) {
      return ledPartition(unpacked(message));
    } else if (isIncrement(message)) {
      ByteBuf in = payload(message).skipBytes(INCREMENT_HEAD_BYTES + Mutation.TABLE_OFFSET);
      return new NamedPartition(Wire.readId(in), in.readLong());
    } else if (isToProposer(message)) {
      ByteBuf in = payload(message).skipBytes(isStep(message) ? 0 : STATEMENT_HEAD_BYTES);
      return new NamedPartition(Wire.readId(in), Murmur3.token(Wire.readKey(in)));
    }
    return null;
  }

  /** {@code PackedMessages} describes the format. */
  private static ByteBuf unpacked(ByteBuf message) {
    ByteBuf in = message.duplicate().skipBytes(1);
    int length = in.readInt();
    return Unpooled.wrappedBuffer(
        LZ4Factory.safeInstance().safeDecompressor().decompress(Wire.readRest(in), length));
  }

  /** Returns a view of a request that begins at its payload. */
  static ByteBuf payload(ByteBuf request) {
    ByteBuf in = request.duplicate().skipBytes(MILLIS_OFFSET);
    boolean hasWorkload = in.readInt() < 0;
    return in.skipBytes(hasWorkload ? Integer.BYTES : 0);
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

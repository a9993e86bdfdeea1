package io.quorate.environment.real;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.quorate.environment.DiskMark;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Hello;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging;
import io.quorate.environment.Messaging.Identity;
import io.quorate.environment.NodeAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of the stream between two nodes. A connection carries messages in one direction, from
 * the node that opened it.
 *
 * <pre>
 *   stream    := preamble | hello | (frame | heartbeat)*
 *   preamble  := 'Q' 'R' 'T' 'N' | version u8 = 2 | text cluster | text host | port u16 | crc32c u32
 *   text      := length u8 | UTF-8 bytes                 (crc32c over all that precedes it)
 *   frame     := length u32 | crc32c u32 | message       (length and checksum of the message)
 *   hello     := a frame with: 3 u8 | 127 u8 | 'I' 'D' | ids | text IP address, which may be empty
 *              | nodes i32 | mark: start i64 | count i64    (zeros for none)
 *   ids       := cluster uuid | sender uuid | process i64 | addressee uuid     (zeros for none)
 *   heartbeat := -1 i64
 *
 *   the other direction := outcome u8 | ids | crc32c u32 | (acknowledgement u8)*
 * </pre>
 *
 * <p>All integers are big-endian. A connection is closed at the first malformed byte.
 */
final class MessageFrames {
  static final int HEADER_BYTES = 8;
  private static final int MAGIC = 0x5152544E;
  private static final int VERSION = 2;
  private static final int MAX_TEXT_BYTES = 255;

  private static final int HELLO_MAGIC = 0x037F_4944;
  private static final int IDS_BYTES = 7 * Long.BYTES;
  private static final int EVIDENCE_BYTES = Integer.BYTES + 2 * Long.BYTES;
  private static final DiskMark NO_MARK = new DiskMark(0, 0);
  private static final long HEARTBEAT = -1;
  private static final UUID NO_ID = new UUID(0, 0);

  static final int ANSWER_BYTES = 1 + IDS_BYTES + Integer.BYTES;

  /** The answer to a hello. */
  record Answer(Hello.Outcome outcome, Hello hello) {
    @SuppressWarnings("EnumOrdinal")
    ByteBuf encode() {
      ByteBuf out = Unpooled.buffer(ANSWER_BYTES).writeByte(outcome.ordinal());
      writeIds(out, hello);
      return out.writeInt(checksum(out, 0, out.writerIndex()));
    }

    /** Reads {@link #ANSWER_BYTES}. */
    @SuppressWarnings("EnumOrdinal")
    static Answer read(ByteBuf in) {
      int expected = checksum(in, in.readerIndex(), ANSWER_BYTES - Integer.BYTES);
      int outcome = in.readUnsignedByte();
      Hello hello = readIds(in);
      if (in.readInt() != expected || outcome >= Hello.Outcome.values().length) {
        throw new CorruptedFrameException("it does not answer as a Quorate node");
      }
      return new Answer(Hello.Outcome.values()[outcome], hello);
    }
  }

  private MessageFrames() {}

  /**
   * Encodes the beginning of a stream.
   *
   * @param ip an IP address at which the sender listens; empty if only its advertised one is known
   */
  static ByteBuf hello(Identity self, @Nullable UUID addressee, String ip) {
    ByteBuf hello = Unpooled.buffer(128).writeInt(HELLO_MAGIC);
    Hello own = Hello.opening(self, addressee);
    DiskMark mark = Objects.requireNonNullElse(own.mark(), NO_MARK);
    writeIds(hello, own);
    writeText(hello, ip);
    hello.writeInt(own.nodes()).writeLong(mark.start()).writeLong(mark.count());
    ByteBuf out = preamble(self);
    writeFrame(out, hello);
    return out;
  }

  static ByteBuf heartbeat() {
    return Unpooled.copyLong(HEARTBEAT);
  }

  static ByteBuf acknowledgement() {
    return Unpooled.wrappedBuffer(new byte[1]);
  }

  private static void writeIds(ByteBuf out, Hello hello) {
    writeId(out, hello.clusterId());
    writeId(out, hello.sender());
    writeId(out.writeLong(hello.process()), hello.addressee());
  }

  private static void writeId(ByteBuf out, @Nullable UUID id) {
    UUID bits = id == null ? NO_ID : id;
    out.writeLong(bits.getMostSignificantBits()).writeLong(bits.getLeastSignificantBits());
  }

  private static Hello readIds(ByteBuf in) {
    return new Hello(
        readId(in), new UUID(in.readLong(), in.readLong()), in.readLong(), readId(in), 0, null);
  }

  private static @Nullable UUID readId(ByteBuf in) {
    UUID id = new UUID(in.readLong(), in.readLong());
    return id.equals(NO_ID) ? null : id;
  }

  static ByteBuf preamble(Identity self) {
    ByteBuf out = Unpooled.buffer(64);
    out.writeInt(MAGIC).writeByte(VERSION);
    writeText(out, self.cluster());
    writeText(out, self.advertised().host());
    out.writeShort(self.advertised().port());
    return out.writeInt(checksum(out, 0, out.writerIndex()));
  }

  private static void writeText(ByteBuf out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_TEXT_BYTES) {
      throw new IllegalArgumentException("'" + text + "' is longer than 255 bytes");
    }
    out.writeByte(bytes.length).writeBytes(bytes);
  }

  /** Encodes the header that precedes {@code message}. */
  static ByteBuf header(ByteBufAllocator allocator, ByteBuf message) {
    ByteBuf header = allocator.ioBuffer(HEADER_BYTES);
    writeHeader(header, message);
    return header;
  }

  private static void writeHeader(ByteBuf out, ByteBuf message) {
    int length = message.readableBytes();
    out.writeInt(length).writeInt(checksum(message, message.readerIndex(), length));
  }

  /** Copies a message with its header to {@code out}. */
  static void writeFrame(ByteBuf out, ByteBuf message) {
    writeHeader(out, message);
    out.writeBytes(message);
  }

  private static int checksum(ByteBuf bytes, int index, int length) {
    CRC32C crc = new CRC32C();
    if (bytes.hasArray()) {
      crc.update(bytes.array(), bytes.arrayOffset() + index, length);
    } else if (bytes.nioBufferCount() == 1) {
      crc.update(bytes.internalNioBuffer(index, length));
    } else {
      for (ByteBuffer part : bytes.nioBuffers(index, length)) {
        crc.update(part);
      }
    }
    return (int) crc.getValue();
  }

  /** Decides on a connection before its first message. */
  interface Admission {
    /**
     * @param ip see {@link #hello}
     */
    boolean accepts(Endpoint advertised, Hello hello, String ip);
  }

  /** Splits a received stream into messages. Each connection has its own decoder. */
  static final class Decoder extends ByteToMessageDecoder {
    private static final int PREAMBLE_FIXED_BYTES = 5;

    /** Incomplete messages below this size are not counted. Most reads end with such a message. */
    private static final int SMALL_BYTES = 64 << 10;

    private final String cluster;
    private final MemoryBudget.Account unfinished;
    private final Admission admission;
    private final Messaging.Receiver receiver;
    private @Nullable Endpoint advertised;
    private @Nullable NodeAddress from;
    private boolean isRefused;
    private int countedBytes;
    private long messages;

    /**
     * Creates a decoder.
     *
     * @param unfinished the memory account for the received part of an incomplete message
     * @param receiver gets each message, which is valid during the call only, and its sender
     */
    Decoder(
        String cluster,
        MemoryBudget.Account unfinished,
        Admission admission,
        Messaging.Receiver receiver) {
      this.admission = admission;
      this.cluster = cluster;
      this.unfinished = unfinished;
      this.receiver = receiver;
    }

    /** The number of received frames and heartbeats. */
    long messages() {
      return messages;
    }

    /** Returns the received bytes of a large message that is incomplete; 0 if there is none. */
    int partBytes() {
      return countedBytes;
    }

    private void count(int partBytes) {
      int counted = partBytes <= SMALL_BYTES ? 0 : partBytes;
      if (counted == countedBytes) {
        return;
      }
      if (counted < countedBytes) {
        unfinished.change(counted - countedBytes);
      } else if (!unfinished.take(counted - countedBytes)) {
        throw new CorruptedFrameException(
            "the incomplete messages of all connections take too much memory");
      }
      countedBytes = counted;
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      count(0);
    }

    /** The address of the peer, or null until it was accepted. */
    @Nullable NodeAddress from() {
      return from;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (isRefused) {
        in.skipBytes(in.readableBytes());
      } else if (advertised == null) {
        advertised = readPreamble(in);
      } else if (in.readableBytes() >= HEADER_BYTES) {
        readFrame(advertised, in);
      }
    }

    private void readFrame(Endpoint sender, ByteBuf in) {
      if (in.getLong(in.readerIndex()) == HEARTBEAT) {
        in.skipBytes(HEADER_BYTES);
        messages++;
        return;
      }
      int length = in.getInt(in.readerIndex());
      if (length < 0 || length > Messaging.MAX_MESSAGE_BYTES) {
        throw new CorruptedFrameException("a frame has an invalid length of " + length + " bytes");
      }
      if (in.readableBytes() < HEADER_BYTES + length) {
        count(in.readableBytes());
        return;
      }
      count(0);
      messages++;
      int expected = in.getInt(in.readerIndex() + 4);
      in.skipBytes(HEADER_BYTES);
      if (checksum(in, in.readerIndex(), length) != expected) {
        throw new CorruptedFrameException(
            "the checksum of a message of " + length + " bytes does not match");
      }
      if (from == null) {
        readFirst(sender, in.readSlice(length));
      } else {
        // Called directly, since the pipeline would add work to each message.
        receiver.receive(from, in.readSlice(length));
      }
    }

    private void readFirst(Endpoint sender, ByteBuf frame) {
      if (frame.readableBytes() <= Integer.BYTES + IDS_BYTES || frame.getInt(0) != HELLO_MAGIC) {
        throw tooOld();
      }
      Hello hello = readIds(frame.skipBytes(Integer.BYTES));
      int length = frame.readUnsignedByte();
      if (length > frame.readableBytes()) {
        throw new CorruptedFrameException("the hello is truncated");
      }
      String ip = frame.readSlice(length).toString(StandardCharsets.UTF_8);
      if (frame.readableBytes() < EVIDENCE_BYTES) {
        throw tooOld();
      }
      int nodes = frame.readInt();
      DiskMark mark = new DiskMark(frame.readLong(), frame.readLong());
      hello = hello.with(nodes, mark.equals(NO_MARK) ? null : mark);
      isRefused = !admission.accepts(sender, hello, ip);
      if (!isRefused) {
        from = new NodeAddress(hello.sender(), sender);
      }
    }

    private static CorruptedFrameException tooOld() {
      return new CorruptedFrameException(
          "the peer runs 0.4.0 or older: stop all nodes, and start them with this version");
    }

    /** Returns the sender, or null if its preamble is incomplete. */
    private @Nullable Endpoint readPreamble(ByteBuf in) {
      int start = in.readerIndex();
      int available = in.readableBytes();
      if (available >= 1 && in.getByte(start) == TlsHandshake.FIRST_BYTE) {
        throw new CorruptedFrameException("the peer offers TLS, but internode_tls is off here");
      }
      if (available >= 4 && in.getInt(start) != MAGIC) {
        throw new CorruptedFrameException("not a Quorate node: wrong magic");
      }
      if (available < PREAMBLE_FIXED_BYTES + 1) {
        return null;
      }
      int version = in.getUnsignedByte(start + 4);
      if (version != VERSION) {
        throw new CorruptedFrameException(
            "internode version " + version + " is not supported; this node speaks " + VERSION);
      }
      int clusterLength = in.getUnsignedByte(start + PREAMBLE_FIXED_BYTES);
      int hostAt = start + PREAMBLE_FIXED_BYTES + 1 + clusterLength;
      if (available < hostAt - start + 1) {
        return null;
      }
      int hostLength = in.getUnsignedByte(hostAt);
      int portAt = hostAt + 1 + hostLength;
      if (available < portAt - start + 6) {
        return null;
      }
      if (checksum(in, start, portAt + 2 - start) != in.getInt(portAt + 2)) {
        throw new CorruptedFrameException("the checksum of the hello does not match");
      }
      String peerCluster =
          in.toString(start + PREAMBLE_FIXED_BYTES + 1, clusterLength, StandardCharsets.UTF_8);
      String host = in.toString(hostAt + 1, hostLength, StandardCharsets.UTF_8);
      if (!peerCluster.equals(cluster)) {
        throw new CorruptedFrameException(
            "node "
                + host
                + " belongs to cluster '"
                + peerCluster
                + "', this node to '"
                + cluster
                + "'");
      }
      try {
        Endpoint sender = new Endpoint(host, in.getUnsignedShort(portAt));
        in.readerIndex(portAt + 6);
        return sender;
      } catch (IllegalArgumentException e) {
        throw new CorruptedFrameException("the hello has no valid address: " + e.getMessage(), e);
      }
    }
  }
}

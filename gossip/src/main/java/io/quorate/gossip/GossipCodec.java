package io.quorate.gossip;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Crc32c;
import io.quorate.gossip.GossipMessage.Ack;
import io.quorate.gossip.GossipMessage.Ack2;
import io.quorate.gossip.GossipMessage.Delta;
import io.quorate.gossip.GossipMessage.Digest;
import io.quorate.gossip.GossipMessage.Ping;
import io.quorate.gossip.GossipMessage.PingAck;
import io.quorate.gossip.GossipMessage.PingRequest;
import io.quorate.gossip.GossipMessage.PingResult;
import io.quorate.gossip.GossipMessage.Removed;
import io.quorate.gossip.GossipMessage.Sender;
import io.quorate.gossip.GossipMessage.Syn;
import io.quorate.gossip.GossipMessage.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The encoding of gossip messages. Integers of a fixed size are big-endian.
 *
 * <pre>
 * message   u8 version = 1 | u8 kind | sender | fields in the record's order | u32 crc32c of all that
 * sender    uuid | number generation | number heartbeat
 * digest    uuid | number generation | number heartbeat | number attribute version
 * delta     uuid | number generation | number heartbeat | number after version
 *           | u16 count | each: text name | text value | number version
 * number    7 bits in each byte, lowest first; the highest bit is set if another byte follows
 * list      u32 count | elements
 * text      u16 length | UTF-8
 * uuid      u64 most | u64 least
 * </pre>
 */
final class GossipCodec {
  private static final int VERSION = 1;
  private static final int MIN_SENDER_BYTES = 18;
  private static final int MIN_DIGEST_BYTES = 19;
  private static final int MIN_DELTA_BYTES = 21;
  private static final long MAX_NUMBER = 1L << 60;

  private GossipCodec() {}

  /** Bytes that are not a valid gossip message: truncated, altered, or of an unknown version. */
  static final class Malformed extends Exception {
    private static final long serialVersionUID = 1;

    Malformed(String message) {
      super(message);
    }
  }

  static byte[] encode(GossipMessage message) {
    ByteBuf out = Unpooled.buffer(256);
    out.writeByte(VERSION);
    switch (message) {
      case Syn m -> {
        head(out, 1, m);
        writeDigests(out, m.digests());
      }
      case Ack m -> {
        head(out, 2, m);
        writeDeltas(out, m.deltas());
        writeDigests(out, m.wanted());
      }
      case Ack2 m -> {
        head(out, 3, m);
        writeDeltas(out, m.deltas());
      }
      case Ping m -> head(out, 4, m).writeLong(m.nonce());
      case PingAck m -> head(out, 5, m).writeLong(m.nonce());
      case PingRequest m -> writeUuid(head(out, 6, m).writeLong(m.nonce()), m.target());
      case PingResult m -> writeUuid(head(out, 7, m).writeLong(m.nonce()), m.target());
      case Removed m -> writeUuid(head(out, 8, m), m.target());
    }
    out.writeInt(Crc32c.of(out.array(), out.arrayOffset(), out.writerIndex()));
    return ByteBufUtil.getBytes(out);
  }

  static GossipMessage decode(byte[] bytes) throws Malformed {
    int bodyBytes = bytes.length - 4;
    if (bodyBytes < 2 + MIN_SENDER_BYTES) {
      throw new Malformed("a gossip message of " + bytes.length + " bytes is too short");
    }
    ByteBuf in = Unpooled.wrappedBuffer(bytes);
    if (in.getInt(bodyBytes) != Crc32c.of(bytes, 0, bodyBytes)) {
      throw new Malformed("the checksum of a gossip message does not match");
    }
    in.writerIndex(bodyBytes);
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new Malformed("gossip message version " + version + " is unknown");
    }
    int kind = in.readUnsignedByte();
    try {
      GossipMessage message = read(kind, in);
      if (in.isReadable()) {
        throw new Malformed("gossip message kind " + kind + " has trailing bytes");
      }
      return message;
    } catch (RuntimeException e) {
      // An exception from the constructor of a decoded value means that the message is invalid.
      throw new Malformed("gossip message kind " + kind + ": " + e.getMessage());
    }
  }

  private static GossipMessage read(int kind, ByteBuf in) throws Malformed {
    Sender sender = new Sender(readUuid(in), readNumber(in), readNumber(in));
    return switch (kind) {
      case 1 -> new Syn(sender, readDigests(in));
      case 2 -> new Ack(sender, readDeltas(in), readDigests(in));
      case 3 -> new Ack2(sender, readDeltas(in));
      case 4 -> new Ping(sender, in.readLong());
      case 5 -> new PingAck(sender, in.readLong());
      case 6 -> new PingRequest(sender, in.readLong(), readUuid(in));
      case 7 -> new PingResult(sender, in.readLong(), readUuid(in));
      case 8 -> new Removed(sender, readUuid(in));
      default -> throw new Malformed("gossip message kind " + kind + " is unknown");
    };
  }

  private static ByteBuf head(ByteBuf out, int kind, GossipMessage message) {
    Sender sender = message.sender();
    writeUuid(out.writeByte(kind), sender.hostId());
    writeNumber(out, sender.generation());
    writeNumber(out, sender.heartbeat());
    return out;
  }

  private static void writeDigests(ByteBuf out, List<Digest> digests) {
    out.writeInt(digests.size());
    for (Digest digest : digests) {
      writeUuid(out, digest.hostId());
      writeNumber(out, digest.generation());
      writeNumber(out, digest.heartbeat());
      writeNumber(out, digest.attributeVersion());
    }
  }

  private static List<Digest> readDigests(ByteBuf in) throws Malformed {
    int count = readCount(in, MIN_DIGEST_BYTES);
    List<Digest> digests = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      digests.add(new Digest(readUuid(in), readNumber(in), readNumber(in), readNumber(in)));
    }
    return digests;
  }

  private static void writeDeltas(ByteBuf out, List<Delta> deltas) {
    out.writeInt(deltas.size());
    for (Delta delta : deltas) {
      writeUuid(out, delta.hostId());
      writeNumber(out, delta.generation());
      writeNumber(out, delta.heartbeat());
      writeNumber(out, delta.afterVersion());
      out.writeShort(delta.attributes().size());
      delta
          .attributes()
          .forEach((name, versioned) -> {
            writeText(out, name);
            writeText(out, versioned.value());
            writeNumber(out, versioned.version());
          });
    }
  }

  private static List<Delta> readDeltas(ByteBuf in) throws Malformed {
    int count = readCount(in, MIN_DELTA_BYTES);
    List<Delta> deltas = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      UUID hostId = readUuid(in);
      long generation = readNumber(in);
      long heartbeat = readNumber(in);
      long afterVersion = readNumber(in);
      int attributeCount = in.readUnsignedShort();
      SortedMap<String, Versioned> attributes = new TreeMap<>();
      for (int j = 0; j < attributeCount; j++) {
        String name = readText(in);
        attributes.put(name, new Versioned(readText(in), readNumber(in)));
      }
      deltas.add(new Delta(hostId, generation, heartbeat, afterVersion, attributes));
    }
    return deltas;
  }

  private static void writeNumber(ByteBuf out, long number) {
    long rest = number;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      out.writeByte((int) (rest | 0x80));
    }
    out.writeByte((int) rest);
  }

  /** Reads a generation, heartbeat or version. Each must leave room for a greater one. */
  private static long readNumber(ByteBuf in) throws Malformed {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
      byte next = in.readByte();
      number |= (next & 0x7FL) << shift;
      if (next >= 0 && number <= MAX_NUMBER) {
        return number;
      }
    }
    throw new Malformed("a generation, heartbeat or version is too large");
  }

  private static int readCount(ByteBuf in, int minElementBytes) throws Malformed {
    int count = in.readInt();
    if (count < 0 || count > in.readableBytes() / minElementBytes) {
      throw new Malformed(count + " elements do not fit into " + in.readableBytes() + " bytes");
    }
    return count;
  }

  private static ByteBuf writeUuid(ByteBuf out, UUID uuid) {
    return out.writeLong(uuid.getMostSignificantBits()).writeLong(uuid.getLeastSignificantBits());
  }

  private static UUID readUuid(ByteBuf in) {
    return new UUID(in.readLong(), in.readLong());
  }

  private static void writeText(ByteBuf out, String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (utf8.length > 0xFFFF) {
      throw new IllegalArgumentException(
          "a gossip attribute of " + utf8.length + " bytes is too long");
    }
    out.writeShort(utf8.length).writeBytes(utf8);
  }

  private static String readText(ByteBuf in) throws Malformed {
    ByteBuf text = in.readSlice(in.readUnsignedShort());
    // With replacement characters, the text could be too long to pass on.
    if (!ByteBufUtil.isText(text, StandardCharsets.UTF_8)) {
      throw new Malformed("a gossip attribute is not valid UTF-8");
    }
    return text.toString(StandardCharsets.UTF_8);
  }
}

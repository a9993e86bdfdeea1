package io.quorate.coordinator.internode;

import io.netty.buffer.ByteBuf;
import io.quorate.sstable.row.TokenRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The primitives of the messages between nodes. Paxos registers and intents use them on disk too.
 *
 * <pre>
 *   id      := high i64 | low i64
 *   range   := first token i64 | last token i64
 *   bytes16 := length u16 | content
 *   bytes32 := length u32 | content
 *   text    := bytes16, in UTF-8
 *   list    := count u16 | element*
 * </pre>
 *
 * <p>A decoder trusts no length and no count: its memory grows only with the bytes that have
 * arrived. It throws a {@link RuntimeException} for malformed input.
 */
public final class Wire {
  private static final int MAX_RESERVED_ELEMENTS = 16;

  private Wire() {}

  public static void writeId(ByteBuf out, UUID id) {
    out.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
  }

  public static UUID readId(ByteBuf in) {
    return new UUID(in.readLong(), in.readLong());
  }

  public static void writeRange(ByteBuf out, TokenRange range) {
    out.writeLong(range.first()).writeLong(range.last());
  }

  public static TokenRange readRange(ByteBuf in) {
    return new TokenRange(in.readLong(), in.readLong());
  }

  public static void writeBytes16(ByteBuf out, byte[] bytes) {
    writeCount(out, bytes.length);
    out.writeBytes(bytes);
  }

  public static byte[] readBytes16(ByteBuf in) {
    return readBytes(in, in.readUnsignedShort());
  }

  /** Reads a partition key, which is a bytes16 that is not empty. */
  public static byte[] readKey(ByteBuf in) {
    byte[] key = readBytes16(in);
    if (key.length == 0) {
      throw new IllegalArgumentException("an empty partition key");
    }
    return key;
  }

  public static void writeBytes32(ByteBuf out, byte[] bytes) {
    out.writeInt(bytes.length).writeBytes(bytes);
  }

  public static byte[] readBytes32(ByteBuf in) {
    return readBytes(in, in.readInt());
  }

  public static byte[] readRest(ByteBuf in) {
    return readBytes(in, in.readableBytes());
  }

  private static byte[] readBytes(ByteBuf in, int length) {
    if (length < 0 || length > in.readableBytes()) {
      throw new IllegalArgumentException("a value of " + length + " bytes is truncated");
    }
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return bytes;
  }

  public static void writeText(ByteBuf out, String text) {
    writeBytes16(out, text.getBytes(StandardCharsets.UTF_8));
  }

  public static String readText(ByteBuf in) {
    return new String(readBytes16(in), StandardCharsets.UTF_8);
  }

  /** Writes whether there is a value as a u8, and then the value. */
  public static <T> void writeOptional(
      ByteBuf out, @Nullable T value, BiConsumer<ByteBuf, T> writer) {
    out.writeBoolean(value != null);
    if (value != null) {
      writer.accept(out, value);
    }
  }

  public static <T> void writeList(ByteBuf out, List<T> elements, BiConsumer<ByteBuf, T> writer) {
    writeCount(out, elements.size());
    for (T element : elements) {
      writer.accept(out, element);
    }
  }

  public static <T> List<T> readList(ByteBuf in, Function<ByteBuf, T> reader) {
    return readList(in, in.readUnsignedShort(), reader);
  }

  /** Reads the elements of a list whose count the caller has read. */
  public static <T> List<T> readList(ByteBuf in, int count, Function<ByteBuf, T> reader) {
    List<T> elements = new ArrayList<>(Math.clamp(count, 0, MAX_RESERVED_ELEMENTS));
    for (int i = 0; i < count; i++) {
      elements.add(reader.apply(in));
    }
    return List.copyOf(elements);
  }

  /** Writes a length or a count. Rejects a number that two bytes cannot hold. */
  public static void writeCount(ByteBuf out, int count) {
    if (count > 0xFFFF) {
      throw new IllegalArgumentException(count + " does not fit into two bytes");
    }
    out.writeShort(count);
  }
}

package io.quorate.sstable.row;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Reads numbers and byte strings from a part of an array. Each read is checked against the end of
 * the part, so that a wrong length leads to a {@link MalformedException}. Reused, not thread-safe.
 */
public class ByteReader {
  private static final byte[] NONE = {};
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  byte[] bytes = NONE;
  int position;
  int end;

  /** Returns a reader of the remaining bytes of a buffer that has an array. */
  public static ByteReader of(ByteBuffer buffer) {
    ByteReader reader = new ByteReader();
    reader.over(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
    return reader;
  }

  public final void over(byte[] source, int offset, int length) {
    if ((offset | length) < 0 || length > source.length - offset) {
      throw new MalformedException(
          length + " bytes at " + offset + " reach beyond the array of " + source.length);
    }
    bytes = source;
    position = offset;
    end = offset + length;
  }

  /** The array that is read. */
  public final byte[] bytes() {
    return bytes;
  }

  /** Offset in the array of the next byte to read. */
  public final int position() {
    return position;
  }

  public final boolean hasRemaining() {
    return position < end;
  }

  public final int readByte() {
    require(1);
    return bytes[position++] & 0xFF;
  }

  public final int readUnsignedShort() {
    require(2);
    int value = (short) SHORT.get(bytes, position) & 0xFFFF;
    position += 2;
    return value;
  }

  public final int readInt() {
    require(4);
    int value = (int) INT.get(bytes, position);
    position += 4;
    return value;
  }

  public final long readLong() {
    require(8);
    long value = (long) LONG.get(bytes, position);
    position += 8;
    return value;
  }

  /** An unsigned LEB128 number below 2^31, in its shortest form. */
  public final int readUvarint() {
    require(1);
    int first = bytes[position];
    if (first >= 0) {
      position++;
      return first;
    }
    return readLongUvarint();
  }

  private int readLongUvarint() {
    int start = position;
    long value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      require(1);
      int next = bytes[position++];
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        if (next == 0 || value > Integer.MAX_VALUE) {
          break;
        }
        return (int) value;
      }
    }
    throw new MalformedException("a number is not in its shortest form at " + start);
  }

  /** The length of a byte string that follows. It is checked that all of it is there. */
  public final int readLength() {
    int length = readUvarint();
    require(length);
    return length;
  }

  public final void skip(int length) {
    require(length);
    position += length;
  }

  /** Skips bytes that {@link #readLength} has found to be there. */
  public final void skipChecked(int length) {
    position += length;
  }

  public final byte[] readBytes(int length) {
    require(length);
    byte[] copy = Arrays.copyOfRange(bytes, position, position + length);
    position += length;
    return copy;
  }

  private void require(int length) {
    if (length > end - position) {
      throw new MalformedException(
          length + " bytes are expected at " + position + ", but the data ends at " + end);
    }
  }

  public static long longAt(byte[] bytes, int offset) {
    return (long) LONG.get(bytes, offset);
  }

  public static int intAt(byte[] bytes, int offset) {
    return (int) INT.get(bytes, offset);
  }

  public static int unsignedShortAt(byte[] bytes, int offset) {
    return (short) SHORT.get(bytes, offset) & 0xFFFF;
  }

  public final UUID readUuid() {
    return new UUID(readLong(), readLong());
  }

  /** Reads a text of {@link ByteWriter#putText}. */
  public final String readText() {
    return new String(readBytes(readLength()), StandardCharsets.UTF_8);
  }

  /** Reads the number of some items as an i32, and then each item. */
  public final <T> List<T> readList(Supplier<T> readItem) {
    List<T> items = new ArrayList<>();
    for (int i = readInt(); i > 0; i--) {
      items.add(readItem.get());
    }
    return items;
  }
}

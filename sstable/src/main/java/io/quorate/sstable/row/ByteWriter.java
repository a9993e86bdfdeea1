package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/** Appends numbers and byte strings to an array, which grows as needed. Not thread-safe. */
public final class ByteWriter {
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** The longest copy for which {@link #copy} does not call {@link System#arraycopy}. */
  public static final int SHORT_COPY = 32;

  private static final int MAX_KEPT_BYTES = 2 << 20;

  byte[] bytes;
  int length;

  public ByteWriter(int initialCapacity) {
    bytes = new byte[initialCapacity];
  }

  /** The array with the written bytes. A later write may replace it by a longer one. */
  public byte[] bytes() {
    return bytes;
  }

  /** The written bytes. The buffer is valid until the next write. */
  public ByteBuffer buffer() {
    return ByteBuffer.wrap(bytes, 0, length);
  }

  public int length() {
    return length;
  }

  /**
   * Sets the number of written bytes: a smaller one to remove bytes from the end, or a greater one
   * after the caller has written to {@link #bytes} itself.
   */
  public void setLength(int newLength) {
    length = newLength;
  }

  public void clear() {
    length = 0;
  }

  /** Like {@link #clear}, but gives up an array that one large content has made long. */
  public void clearAndShrink() {
    length = 0;
    if (bytes.length > MAX_KEPT_BYTES) {
      bytes = new byte[0];
    }
  }

  public void putByte(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
  }

  public void putShort(int value) {
    reserve(2);
    SHORT.set(bytes, length, (short) value);
    length += 2;
  }

  public void putInt(int value) {
    reserve(4);
    INT.set(bytes, length, value);
    length += 4;
  }

  public void putLong(long value) {
    reserve(8);
    LONG.set(bytes, length, value);
    length += 8;
  }

  public void putUvarint(int value) {
    Invariant.check(value >= 0, "an unsigned number", value, 0);
    reserve(5);
    length = setUvarint(bytes, length, value);
  }

  /** Writes a number as zigzag LEB128: 0, -1, 1, -2 become 0, 1, 2, 3. */
  public void putVarlong(long value) {
    reserve(10);
    long rest = (value << 1) ^ (value >> 63);
    while (rest >>> 7 != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  /** Writes 7 bits a byte, the lowest first. Returns the offset after the number. */
  public static int setUvarint(byte[] bytes, int offset, int value) {
    int at = offset;
    int rest = value;
    while (rest > 0x7F) {
      bytes[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[at++] = (byte) rest;
    return at;
  }

  public void put(byte[] source) {
    put(source, 0, source.length);
  }

  public void put(byte[] source, int offset, int count) {
    reserve(count);
    copy(source, offset, bytes, length, count);
    length += count;
  }

  /**
   * Copies bytes. A copy of up to {@link #SHORT_COPY} bytes may overwrite the bytes that follow it
   * in {@code target}: it mostly writes 16 or 32 bytes, which is faster than the exact number.
   */
  public static void copy(byte[] source, int offset, byte[] target, int at, int count) {
    if (count > SHORT_COPY
        || offset > source.length - SHORT_COPY
        || at > target.length - SHORT_COPY) {
      System.arraycopy(source, offset, target, at, count);
      return;
    }
    long first = ByteReader.longAt(source, offset);
    long second = ByteReader.longAt(source, offset + 8);
    setLong(target, at, first);
    setLong(target, at + 8, second);
    if (count > 16) {
      long third = ByteReader.longAt(source, offset + 16);
      long fourth = ByteReader.longAt(source, offset + 24);
      setLong(target, at + 16, third);
      setLong(target, at + 24, fourth);
    }
  }

  public void putLengthPrefixed(byte[] source, int offset, int count) {
    putUvarint(count);
    put(source, offset, count);
  }

  public void setInt(int offset, int value) {
    setInt(bytes, offset, value);
  }

  public static void setShort(byte[] bytes, int offset, int value) {
    SHORT.set(bytes, offset, (short) value);
  }

  public static void setInt(byte[] bytes, int offset, int value) {
    INT.set(bytes, offset, value);
  }

  public static void setLong(byte[] bytes, int offset, long value) {
    LONG.set(bytes, offset, value);
  }

  /**
   * Writes the length of the bytes from {@code start} to the end, in front of them. The caller has
   * left one byte free before {@code start}. That is enough for a length below 128, which most are.
   * For a greater length, the bytes are moved.
   */
  public void insertLengthBefore(int start) {
    int contentLength = length - start;
    int lengthBytes = uvarintSize(contentLength);
    if (lengthBytes > 1) {
      reserve(lengthBytes - 1);
      System.arraycopy(bytes, start, bytes, start + lengthBytes - 1, contentLength);
    }
    length = start - 1;
    putUvarint(contentLength);
    length += contentLength;
  }

  public static int uvarintSize(int value) {
    return Math.max(1, (38 - Integer.numberOfLeadingZeros(value)) / 7);
  }

  public byte[] toBytes() {
    return Arrays.copyOf(bytes, length);
  }

  public void reserve(int count) {
    if (count > bytes.length - length) {
      long wanted = Math.max((long) length + count, Math.min(2L * bytes.length, 1 << 30));
      Invariant.check(wanted <= Integer.MAX_VALUE - 8, "bytes fit into an array", wanted, count);
      bytes = Arrays.copyOf(bytes, Math.max(16, (int) wanted));
    }
  }

  public void putUuid(UUID id) {
    putLong(id.getMostSignificantBits());
    putLong(id.getLeastSignificantBits());
  }

  /** Appends a text as UTF-8, after its length in bytes. */
  public void putText(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    putLengthPrefixed(encoded, 0, encoded.length);
  }
}

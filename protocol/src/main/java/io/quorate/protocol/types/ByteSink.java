package io.quorate.protocol.types;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A growing array of bytes, which can be reused. Not thread-safe. */
public final class ByteSink {
  private static final int MAX_LENGTH = Integer.MAX_VALUE - 16;
  private static final byte[] NOTHING = {};

  private byte[] array;
  private int length;

  public ByteSink() {
    this(64);
  }

  public ByteSink(int initialCapacity) {
    this.array = initialCapacity == 0 ? NOTHING : new byte[initialCapacity];
  }

  public int length() {
    return length;
  }

  /** The written bytes, from 0 to {@link #length}. Valid until the next write. */
  public byte[] array() {
    return array;
  }

  /** Removes everything after the first {@code newLength} bytes. */
  public void truncate(int newLength) {
    if (newLength < 0 || newLength > length) {
      throw new IllegalArgumentException(newLength + " of " + length);
    }
    length = newLength;
  }

  /** Ensures space for {@code more} bytes. The size is exact if the array is empty. */
  public void reserve(int more) {
    array(more);
  }

  public void clear() {
    length = 0;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(array, length);
  }

  public void writeByte(int value) {
    array(1)[length++] = (byte) value;
  }

  public void writeShort(int value) {
    BigEndian.writeShort(array(2), length, value);
    length += 2;
  }

  public void writeInt(int value) {
    BigEndian.writeInt(array(4), length, value);
    length += 4;
  }

  public void writeLong(long value) {
    BigEndian.writeLong(array(8), length, value);
    length += 8;
  }

  public void writeUuid(UUID value) {
    writeLong(value.getMostSignificantBits());
    writeLong(value.getLeastSignificantBits());
  }

  public void write(byte[] source) {
    write(source, 0, source.length);
  }

  public void write(byte[] source, int offset, int count) {
    System.arraycopy(source, offset, array(count), length, count);
    length += count;
  }

  /** Writes the length as an {@code int}, followed by the bytes, as in protocol messages. */
  public void writeValue(byte[] source, int offset, int count) {
    writeInt(count);
    write(source, offset, count);
  }

  /** Writes a value with its length, which is -1 for null. */
  public void writeValue(byte @Nullable [] value) {
    if (value == null) {
      writeInt(-1);
    } else {
      writeValue(value, 0, value.length);
    }
  }

  public void writeUtf8(String text) {
    write(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces an {@code int} that was written before. */
  public void overwriteInt(int at, int value) {
    BigEndian.writeInt(array, at, value);
  }

  /** Inverts all bits from {@code from} to the end. */
  public void invertFrom(int from) {
    for (int i = from; i < length; i++) {
      array[i] = (byte) ~array[i];
    }
  }

  private byte[] array(int more) {
    if (array.length - length < more) {
      if (more > MAX_LENGTH - length) {
        throw new OutOfMemoryError("more than " + MAX_LENGTH + " bytes");
      }
      long doubled = Math.min(MAX_LENGTH, Math.max(16L, 2L * array.length));
      array = Arrays.copyOf(array, (int) Math.max(doubled, (long) length + more));
    }
    return array;
  }
}

package io.quorate.protocol.types;

/**
 * Unsigned numbers of variable length, as in durations and vectors. A number has 1 to 9 bytes. The
 * first has as many leading one bits as bytes follow (native protocol v5, section 3).
 */
final class Vints {
  private Vints() {}

  /** Returns the number of bytes that {@link #write} needs. */
  static int size(long value) {
    int bits = 64 - Long.numberOfLeadingZeros(value | 1);
    return bits > 56 ? 9 : 1 + (bits - 1) / 7;
  }

  static void write(long value, ByteSink out) {
    int extra = size(value) - 1;
    if (extra == 8) {
      out.writeByte(0xFF);
      out.writeLong(value);
      return;
    }
    out.writeByte((int) (value >>> (8 * extra)) | (0xFF00 >>> extra & 0xFF));
    for (int i = extra - 1; i >= 0; i--) {
      out.writeByte((int) (value >>> (8 * i)));
    }
  }

  /**
   * Returns the length of the number at an offset.
   *
   * @param within the type that contains the number, for the message
   * @throws InvalidValueException if the number does not end before {@code end}
   */
  static int length(byte[] bytes, int at, int end, CqlType within) {
    if (at >= end || length(bytes[at]) > end - at) {
      throw new InvalidValueException("Not enough bytes to read a " + within);
    }
    return length(bytes[at]);
  }

  private static int length(byte first) {
    return 1 + Integer.numberOfLeadingZeros(~(first << 24 | 0x00FFFFFF) | 0x00800000);
  }

  /** Reads a number whose length was checked. */
  static long read(byte[] bytes, int at) {
    int extra = length(bytes[at]) - 1;
    long value = extra == 8 ? 0 : bytes[at] & (0xFF >>> extra);
    for (int i = 1; i <= extra; i++) {
      value = value << 8 | (bytes[at + i] & 0xFF);
    }
    return value;
  }
}

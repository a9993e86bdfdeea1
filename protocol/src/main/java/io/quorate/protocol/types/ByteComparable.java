package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.VectorType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * The byte-comparable encoding of values. The unsigned lexicographic order of the bytes is the
 * order of the type. No encoding is a prefix of another one of the same type. Therefore encodings
 * can be concatenated and still compare correctly, and inverting all bits reverses the order.
 *
 * <pre>
 * boolean                  00 | 01
 * tinyint .. bigint        two's complement with the sign bit flipped
 * timestamp, time, counter as bigint
 * date                     its 4 bytes, which are unsigned already
 * float, double            IEEE bits: sign flipped if positive, all bits if negative; one NaN, last
 * uuid                     version u4 | version 1: time high, mid, low; else the other bits | low half
 * timeuuid                 as uuid of version 1, each byte of the low half with its top bit flipped
 * text, ascii, blob, inet, duration
 *                          the bytes, 00 written as 00 FF, then 00 01
 * varint                   length u8: 80 + n if >= 0, 7F - n if negative (n &lt; 7E; else FF or 00,
 *                          and the length in 4 bytes, inverted if negative) | n bytes, shortest
 * decimal                  80 zero | C0, then if positive: exponent as varint | digits, two in a
 *                          byte, plus 1 | 00       | 40 and the same inverted if negative
 * list, set                (40 | element)* | 38         a null or empty element: 3C, 3E
 * map                      (40 | key | 40 | value)* | 38
 * tuple, user type         up to the last field that is not null: 40 | value, or 3C, 3E; then 38
 * vector                   its elements; if their lengths vary, each after 40, or 3E for an empty one
 * </pre>
 *
 * <p>A user type can get new fields while keys contain its values. An old value then has the same
 * encoding as the same value with nulls in the new fields. It sorts before all values that have
 * data there.
 *
 * <p>Values that are equal have the same encoding, even if their bytes differ: the decimals 2.5 and
 * 2.50, for example. So {@code decode} returns an equal value, but not always the same bytes.
 * {@link KeyForms} tells these cases apart.
 *
 * <p>An empty value of a type other than text and blob has an encoding only as a part of another
 * value. {@link #sortKey} and {@link RowKey} have their own way to put it first.
 */
public final class ByteComparable {
  private ByteComparable() {}

  /**
   * The digits of a decimal are expensive to compute: 50 ms for this number of bytes. No longer
   * decimal fits into a clustering key.
   */
  private static final int MAX_DECIMAL_BYTES = 0xFFFF;

  private static final int MAX_DECIMAL_DIGITS = MAX_DECIMAL_BYTES * 5 / 2;

  private static final int END = 0x38;
  private static final int NULL = 0x3C;
  private static final int EMPTY = 0x3E;
  private static final int PRESENT = 0x40;

  private static final int ESCAPED = 0x00;
  private static final int ESCAPED_ZERO = 0xFF;
  private static final int TERMINATOR = 0x01;

  private static final int LONG_LENGTH = 0x7E;

  private static final int DECIMAL_ZERO = 0x80;
  private static final int DECIMAL_POSITIVE = 0xC0;
  private static final int DECIMAL_NEGATIVE = 0x40;

  private static final long TIMEUUID_LOW_FLIP = 0x8080808080808080L;

  /**
   * Appends the encoding of a value.
   *
   * @throws InvalidValueException if the bytes are not a valid value of the type
   */
  public static void encode(CqlType type, byte[] bytes, int offset, int length, ByteSink out) {
    switch (type.kind()) {
      case SCALAR -> scalar((Scalar) type, bytes, offset, length, out);
      case LIST, SET, MAP -> entries(type.parts(), bytes, offset, length, out);
      case TUPLE, USER -> fields(type.parts(), bytes, offset, length, out);
      case VECTOR -> vector((VectorType) type, bytes, offset, length, out);
    }
  }

  /** Returns the encoding of a value. */
  public static byte[] encode(CqlType type, byte[] value) {
    ByteSink out = new ByteSink(value.length + 8);
    encode(type, value, 0, value.length, out);
    return out.toByteArray();
  }

  /**
   * Decodes the value at {@code offset} and appends it to {@code out}.
   *
   * @return the offset after the encoded value
   * @throws InvalidValueException if the bytes are not a valid encoding
   */
  public static int decode(CqlType type, byte[] bytes, int offset, ByteSink out) {
    try {
      return new Decoder(bytes, out).decode(type, offset);
    } catch (IndexOutOfBoundsException e) {
      throw new InvalidValueException("The byte-comparable form of a " + type + " is truncated", e);
    }
  }

  /** Compares two values of a type. An empty value sorts first. */
  public static int compare(CqlType type, byte[] left, byte[] right) {
    if (left.length == 0 || right.length == 0) {
      return Integer.compare(left.length, right.length);
    }
    return Arrays.compareUnsigned(encode(type, left), encode(type, right));
  }

  /**
   * Returns bytes whose unsigned order is that of {@link #compare}. A value that is compared with
   * many others is thus encoded only once.
   */
  public static byte[] sortKey(CqlType type, byte[] value) {
    return value.length == 0 ? value : encode(type, value);
  }

  private static void scalar(Scalar type, byte[] bytes, int offset, int length, ByteSink out) {
    int fixed = type.fixedLengthBytes();
    if (fixed != CqlType.VARIABLE_LENGTH) {
      expectLength(type, length, fixed);
    }
    switch (type) {
      case ASCII, TEXT, BLOB, INET, DURATION -> escaped(bytes, offset, length, out);
      case BOOLEAN -> out.writeByte(bytes[offset] == 0 ? 0 : 1);
      case TINYINT -> out.writeByte(bytes[offset] ^ 0x80);
      case SMALLINT -> out.writeShort(BigEndian.readShort(bytes, offset) ^ 0x8000);
      case INT -> out.writeInt(BigEndian.readInt(bytes, offset) ^ Integer.MIN_VALUE);
      case BIGINT, COUNTER, TIMESTAMP, TIME ->
          out.writeLong(BigEndian.readLong(bytes, offset) ^ Long.MIN_VALUE);
      case DATE -> out.writeInt(BigEndian.readInt(bytes, offset));
      case FLOAT -> {
        int bits = Float.floatToIntBits(Float.intBitsToFloat(BigEndian.readInt(bytes, offset)));
        out.writeInt(bits < 0 ? ~bits : bits ^ Integer.MIN_VALUE);
      }
      case DOUBLE -> {
        long bits =
            Double.doubleToLongBits(Double.longBitsToDouble(BigEndian.readLong(bytes, offset)));
        out.writeLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
      }
      case UUID -> {
        out.writeLong(uuidHigh(BigEndian.readLong(bytes, offset)));
        out.writeLong(BigEndian.readLong(bytes, offset + 8));
      }
      case TIMEUUID -> {
        out.writeLong(uuidHigh(BigEndian.readLong(bytes, offset)));
        out.writeLong(BigEndian.readLong(bytes, offset + 8) ^ TIMEUUID_LOW_FLIP);
      }
      case VARINT -> varint(integer(bytes, offset, length), out);
      case DECIMAL -> decimal(bytes, offset, length, out);
    }
  }

  private static void expectLength(CqlType type, int length, int expected) {
    if (length != expected) {
      throw new InvalidValueException(
          "A " + type + " of " + length + " bytes cannot be used in a key: expected " + expected);
    }
  }

  private static void escaped(byte[] bytes, int offset, int length, ByteSink out) {
    int end = offset + length;
    int from = offset;
    for (int i = offset; i < end; i++) {
      if (bytes[i] == ESCAPED) {
        out.write(bytes, from, i + 1 - from);
        out.writeByte(ESCAPED_ZERO);
        from = i + 1;
      }
    }
    out.write(bytes, from, end - from);
    out.writeShort(ESCAPED << 8 | TERMINATOR);
  }

  /** Moves the version to the front, and for version 1 orders the time from its high bits down. */
  private static long uuidHigh(long high) {
    long version = high >>> 12 & 0xF;
    if (version == 1) {
      return version << 60 | (high & 0xFFF) << 48 | (high >>> 16 & 0xFFFF) << 32 | high >>> 32;
    }
    return version << 60 | high >>> 16 << 12 | (high & 0xFFF);
  }

  private static long uuidHighBack(long form) {
    long version = form >>> 60;
    if (version == 1) {
      return form << 32 | (form >>> 32 & 0xFFFF) << 16 | version << 12 | (form >>> 48 & 0xFFF);
    }
    return (form >>> 12 & 0xFFFF_FFFF_FFFFL) << 16 | version << 12 | (form & 0xFFF);
  }

  private static BigInteger integer(byte[] bytes, int offset, int length) {
    if (length == 0) {
      throw new InvalidValueException("An empty varint has no byte-comparable form");
    }
    return new BigInteger(bytes, offset, length);
  }

  private static void varint(BigInteger value, ByteSink out) {
    byte[] shortest = value.toByteArray();
    int n = shortest.length;
    boolean negative = value.signum() < 0;
    if (n < LONG_LENGTH) {
      out.writeByte(negative ? 0x7F - n : 0x80 + n);
    } else {
      out.writeByte(negative ? 0x00 : 0xFF);
      out.writeInt(negative ? ~n : n);
    }
    out.write(shortest);
  }

  private static void decimal(byte[] bytes, int offset, int length, ByteSink out) {
    if (length < 5) {
      throw new InvalidValueException("Invalid length of a decimal: " + length);
    }
    if (length > MAX_DECIMAL_BYTES) {
      throw new InvalidValueException(
          "A decimal of more than "
              + MAX_DECIMAL_BYTES
              + " bytes can be stored, but not compared or used as a key");
    }
    BigInteger unscaled = integer(bytes, offset + 4, length - 4);
    if (unscaled.signum() == 0) {
      out.writeByte(DECIMAL_ZERO);
      return;
    }
    boolean negative = unscaled.signum() < 0;
    out.writeByte(negative ? DECIMAL_NEGATIVE : DECIMAL_POSITIVE);
    int from = out.length();
    String digits = unscaled.abs().toString();
    long exponent = digits.length() - (long) BigEndian.readInt(bytes, offset);
    varint(BigInteger.valueOf(exponent), out);
    int significant = digits.length();
    while (digits.charAt(significant - 1) == '0') {
      significant--;
    }
    for (int i = 0; i < significant; i += 2) {
      int tens = digits.charAt(i) - '0';
      int ones = i + 1 < significant ? digits.charAt(i + 1) - '0' : 0;
      out.writeByte(tens * 10 + ones + 1);
    }
    out.writeByte(0);
    if (negative) {
      out.invertFrom(from);
    }
  }

  private static void vector(VectorType type, byte[] bytes, int offset, int length, ByteSink out) {
    boolean isFixed = type.fixedLengthBytes() != CqlType.VARIABLE_LENGTH;
    if (isFixed) {
      expectLength(type, length, type.fixedLengthBytes());
    }
    ElementCursor cursor = ElementCursor.of(type, bytes, offset, length);
    while (cursor.next()) {
      if (isFixed) {
        encode(type.element(), bytes, cursor.offset(), cursor.length(), out);
      } else {
        marked(type.element(), cursor, out);
      }
    }
  }

  private static void entries(
      List<CqlType> parts, byte[] bytes, int offset, int length, ByteSink out) {
    ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, parts.size());
    for (int i = 0; cursor.next(); i++) {
      marked(parts.get(i % parts.size()), cursor, out);
    }
    out.writeByte(END);
  }

  private static void fields(
      List<CqlType> types, byte[] bytes, int offset, int length, ByteSink out) {
    ElementCursor cursor = ElementCursor.ofTuple(bytes, offset, length);
    int endOfLast = out.length();
    for (CqlType field : types) {
      if (!cursor.next()) {
        break;
      }
      marked(field, cursor, out);
      if (!cursor.isNull()) {
        endOfLast = out.length();
      }
    }
    out.truncate(endOfLast);
    out.writeByte(END);
  }

  /** Appends an element or field after a marker for null, empty or present. */
  static void marked(CqlType type, ElementCursor cursor, ByteSink out) {
    if (cursor.isNull()) {
      out.writeByte(NULL);
    } else if (cursor.length() == 0) {
      out.writeByte(EMPTY);
    } else {
      out.writeByte(PRESENT);
      encode(type, cursor.bytes(), cursor.offset(), cursor.length(), out);
    }
  }

  /** Decodes a single value. */
  private static final class Decoder {
    private final byte[] bytes;
    private final ByteSink out;

    Decoder(byte[] bytes, ByteSink out) {
      this.bytes = bytes;
      this.out = out;
    }

    int decode(CqlType type, int at) {
      return switch (type.kind()) {
        case SCALAR -> scalar((Scalar) type, at);
        case LIST, SET, MAP -> entries(type.parts(), at);
        case TUPLE, USER -> fields(type, at);
        case VECTOR -> vector((VectorType) type, at);
      };
    }

    private int scalar(Scalar type, int at) {
      switch (type) {
        case ASCII, TEXT, BLOB, INET, DURATION -> {
          return escaped(at);
        }
        case BOOLEAN -> out.writeByte(bytes[at]);
        case TINYINT -> out.writeByte(bytes[at] ^ 0x80);
        case SMALLINT -> out.writeShort(BigEndian.readShort(bytes, at) ^ 0x8000);
        case INT -> out.writeInt(BigEndian.readInt(bytes, at) ^ Integer.MIN_VALUE);
        case BIGINT, COUNTER, TIMESTAMP, TIME ->
            out.writeLong(BigEndian.readLong(bytes, at) ^ Long.MIN_VALUE);
        case DATE -> out.writeInt(BigEndian.readInt(bytes, at));
        case FLOAT -> {
          int form = BigEndian.readInt(bytes, at);
          out.writeInt(form < 0 ? form ^ Integer.MIN_VALUE : ~form);
        }
        case DOUBLE -> {
          long form = BigEndian.readLong(bytes, at);
          out.writeLong(form < 0 ? form ^ Long.MIN_VALUE : ~form);
        }
        case UUID -> {
          out.writeLong(uuidHighBack(BigEndian.readLong(bytes, at)));
          out.writeLong(BigEndian.readLong(bytes, at + 8));
        }
        case TIMEUUID -> {
          out.writeLong(uuidHighBack(BigEndian.readLong(bytes, at)));
          out.writeLong(BigEndian.readLong(bytes, at + 8) ^ TIMEUUID_LOW_FLIP);
        }
        case VARINT -> {
          return varint(at);
        }
        case DECIMAL -> {
          return decimal(at);
        }
      }
      return at + type.fixedLengthBytes();
    }

    private int escaped(int start) {
      int from = start;
      int at = start;
      while (true) {
        if (bytes[at] != ESCAPED) {
          at++;
        } else if ((bytes[at + 1] & 0xFF) == ESCAPED_ZERO) {
          out.write(bytes, from, at + 1 - from);
          at += 2;
          from = at;
        } else if (bytes[at + 1] == TERMINATOR) {
          out.write(bytes, from, at - from);
          return at + 2;
        } else {
          throw new InvalidValueException("Invalid escape in a byte-comparable value");
        }
      }
    }

    private int varint(int at) {
      int head = bytes[at] & 0xFF;
      boolean isLong = head == 0x00 || head == 0xFF;
      int length =
          head == 0xFF
              ? BigEndian.readInt(bytes, at + 1)
              : head == 0x00
                  ? ~BigEndian.readInt(bytes, at + 1)
                  : head >= 0x80 ? head - 0x80 : 0x7F - head;
      int start = at + (isLong ? 5 : 1);
      if (length < 1 || length > bytes.length - start) {
        throw new InvalidValueException("Invalid length of a varint: " + length);
      }
      out.write(bytes, start, length);
      return start + length;
    }

    private int decimal(int at) {
      int head = bytes[at] & 0xFF;
      if (head == DECIMAL_ZERO) {
        out.writeInt(0);
        out.writeByte(0);
        return at + 1;
      }
      boolean negative = head == DECIMAL_NEGATIVE;
      if (!negative && head != DECIMAL_POSITIVE) {
        throw new InvalidValueException("Invalid first byte of a byte-comparable decimal");
      }
      byte[] form = bytes;
      int start = at + 1;
      if (negative) {
        ByteSink inverted = new ByteSink();
        inverted.write(bytes, start, endOfNegative(start) - start);
        inverted.invertFrom(0);
        form = inverted.toByteArray();
        start = 0;
      }
      ByteSink exponentBytes = new ByteSink();
      int digitsAt = new Decoder(form, exponentBytes).varint(start);
      long exponent = new BigInteger(exponentBytes.toByteArray()).longValueExact();
      StringBuilder digits = new StringBuilder();
      int i = digitsAt;
      for (; form[i] != 0; i++) {
        int pair = form[i] - 1;
        if (pair < 0 || pair > 99) {
          throw new InvalidValueException("Invalid digit in a byte-comparable decimal");
        }
        digits.append((char) ('0' + pair / 10)).append((char) ('0' + pair % 10));
      }
      if (digits.length() == 0) {
        throw new InvalidValueException("A byte-comparable decimal has no digits");
      }
      if (digits.charAt(digits.length() - 1) == '0') {
        digits.setLength(digits.length() - 1);
      }
      int scale = appendMissingZeros(digits, exponent);
      BigInteger unscaled = new BigInteger(digits.toString());
      BigDecimal value = new BigDecimal(negative ? unscaled.negate() : unscaled, scale);
      // 1E+2 is returned as 100, unless that would be very long.
      if (value.scale() < 0 && value.scale() > -64) {
        value = value.setScale(0);
      }
      out.writeInt(value.scale());
      out.write(value.unscaledValue().toByteArray());
      return at + 1 + (i + 1 - start);
    }

    /** Returns the offset after the inverted exponent and digits of a negative decimal. */
    private int endOfNegative(int start) {
      // An exponent has at most five bytes, so its length is in its first byte.
      int head = ~bytes[start] & 0xFF;
      int at = start + 1 + (head >= 0x80 ? head - 0x80 : 0x7F - head);
      while (bytes[at] != ~0) {
        at++;
      }
      return at + 1;
    }

    /**
     * Appends zeros to the digits of a decimal until its scale fits into an int. The encoding of
     * {@code 100E2147483647} has only the digit 1, which would need the scale -2147483649.
     *
     * @return the scale
     */
    private static int appendMissingZeros(StringBuilder digits, long exponent) {
      long scale = digits.length() - exponent;
      long missing = Math.max(0, Integer.MIN_VALUE - scale);
      if (scale > Integer.MAX_VALUE || digits.length() + missing > MAX_DECIMAL_DIGITS) {
        throw new InvalidValueException("Invalid exponent in a byte-comparable decimal");
      }
      digits.append("0".repeat((int) missing));
      return (int) (scale + missing);
    }

    private int vector(VectorType type, int start) {
      int at = start;
      if (type.fixedLengthBytes() != CqlType.VARIABLE_LENGTH) {
        for (int i = 0; i < type.dimension(); i++) {
          at = decode(type.element(), at);
        }
        return at;
      }
      ByteSink element = new ByteSink();
      Decoder elements = new Decoder(bytes, element);
      for (int i = 0; i < type.dimension(); i++) {
        element.clear();
        at = elements.marked(type.element(), at);
        Vints.write(element.length() - Integer.BYTES, out);
        out.write(element.array(), Integer.BYTES, element.length() - Integer.BYTES);
      }
      return at;
    }

    private int entries(List<CqlType> parts, int start) {
      int countAt = out.length();
      out.writeInt(0);
      int count = 0;
      int at = start;
      while (bytes[at] != END) {
        for (CqlType part : parts) {
          at = marked(part, at);
        }
        count++;
      }
      out.overwriteInt(countAt, count);
      return at + 1;
    }

    /** Decodes the fields up to the last one that is not null. */
    private int fields(CqlType type, int start) {
      if (bytes[start] == END) {
        out.writeInt(-1); // without any field, it would be the empty value
      }
      List<CqlType> fields = type.parts();
      int at = start;
      for (int i = 0; i < fields.size() && bytes[at] != END; i++) {
        at = marked(fields.get(i), at);
      }
      if (bytes[at] != END) {
        throw new InvalidValueException(
            "The byte-comparable form of a " + type + " has no end marker");
      }

      return at + 1;
    }

    private int marked(CqlType type, int at) {
      return switch (bytes[at]) {
        case NULL, EMPTY -> {
          out.writeInt(bytes[at] == NULL ? -1 : 0);
          yield at + 1;
        }
        case PRESENT -> {
          int lengthAt = out.length();
          out.writeInt(0);
          int next = decode(type, at + 1);
          out.overwriteInt(lengthAt, out.length() - lengthAt - 4);
          yield next;
        }
        default -> throw new InvalidValueException("Invalid marker in a byte-comparable value");
      };
    }
  }
}

package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;

/**
 * Finds the keys whose bytes are lost in their {@linkplain ByteComparable byte-comparable form}.
 * Rows and collections store the original bytes of these keys, too ({@link RowKey}, {@link
 * ElementCell}).
 *
 * <p>These values have more than one form, and so has each value that contains them:
 *
 * <pre>
 *                     is rebuilt as                 other forms of an equal value
 * decimal             2.5, 100                      2.50, 1E+2
 * varint              01                            00 01
 * boolean             01                            02 to FF
 * float, double       the NaN of Java               all other NaNs
 * tuple, user type    (1)                           (1, null); a null with another length than -1
 * vector              lengths in the fewest bytes   lengths in more bytes
 * </pre>
 */
public final class KeyForms {
  private KeyForms() {}

  /** Returns whether a type has equal values with different bytes. */
  public static boolean hasSeveral(CqlType type) {
    return switch (type.kind()) {
      case SCALAR ->
          type == Scalar.DECIMAL
              || type == Scalar.VARINT
              || type == Scalar.BOOLEAN
              || type == Scalar.FLOAT
              || type == Scalar.DOUBLE;
      case TUPLE, USER -> true;
      case VECTOR ->
          type.fixedLengthBytes() == CqlType.VARIABLE_LENGTH || hasSeveral(type.parts().get(0));
      case LIST, SET -> hasSeveral(type.parts().get(0));
      case MAP -> hasSeveral(type.parts().get(0)) || hasSeveral(type.parts().get(1));
    };
  }

  /**
   * Returns true if decoding the byte-comparable form of a valid value gives the same bytes. For a
   * long decimal it returns false in any case, because decoding would be slow.
   */
  public static boolean isRebuilt(CqlType type, byte[] bytes, int offset, int length) {
    if (length == 0 || !hasSeveral(type)) {
      return true;
    }
    return type instanceof Scalar scalar
        ? isRebuilt(scalar, bytes, offset, length)
        : arePartsRebuilt(type, bytes, offset, length);
  }

  private static boolean isRebuilt(Scalar type, byte[] bytes, int offset, int length) {
    return switch (type) {
      case BOOLEAN -> bytes[offset] == 0 || bytes[offset] == 1;
      case FLOAT -> {
        int bits = BigEndian.readInt(bytes, offset);
        yield bits == Float.floatToIntBits(Float.intBitsToFloat(bits));
      }
      case DOUBLE -> {
        long bits = BigEndian.readLong(bytes, offset);
        yield bits == Double.doubleToLongBits(Double.longBitsToDouble(bits));
      }
      case VARINT -> isShortest(bytes, offset, length);
      case DECIMAL ->
          isDecimalRebuilt(
              BigEndian.readInt(bytes, offset),
              bytes,
              offset + Integer.BYTES,
              length - Integer.BYTES);
      default -> throw new IllegalArgumentException("a " + type + " has one form");
    };
  }

  /** Returns whether the first byte of an integer is more than a repetition of its sign. */
  private static boolean isShortest(byte[] bytes, int offset, int length) {
    return length == 1 || bytes[offset] != bytes[offset + 1] >> 7;
  }

  private static boolean isDecimalRebuilt(int scale, byte[] digits, int offset, int length) {
    if (scale < 0 || length > Long.BYTES || !isShortest(digits, offset, length)) {
      return false;
    }
    long unscaled = digits[offset];
    for (int i = 1; i < length; i++) {
      unscaled = unscaled << 8 | (digits[offset + i] & 0xFF);
    }
    return scale == 0 || unscaled % 10 != 0;
  }

  private static boolean arePartsRebuilt(CqlType type, byte[] bytes, int offset, int length) {
    List<CqlType> types = type.parts();
    boolean hasVints =
        type.kind() == CqlType.Kind.VECTOR && type.fixedLengthBytes() == CqlType.VARIABLE_LENGTH;
    ElementCursor part = ElementCursor.of(type, bytes, offset, length);
    for (int i = 0, start = offset; part.next(); i++, start = part.offset() + part.length()) {
      boolean isRebuilt =
          part.isNull()
              ? part.length() == -1
              : isRebuilt(types.get(i % types.size()), bytes, part.offset(), part.length());
      if (!isRebuilt || (hasVints && part.offset() - start != Vints.size(part.length()))) {
        return false;
      }
    }
    return !part.isNull();
  }
}

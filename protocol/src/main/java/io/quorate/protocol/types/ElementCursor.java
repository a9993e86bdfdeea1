package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.VectorType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the elements of a collection or vector, or the fields of a tuple, without copying
 * them.
 *
 * <pre>
 * collection: i32 count | count times (a map: twice count): i32 length | bytes
 * tuple:      until the end:                                i32 length | bytes
 * vector:     for each dimension:   vint length, unless that of the vector is fixed | bytes
 * </pre>
 *
 * <p>A negative length stands for null. Not thread-safe.
 */
public final class ElementCursor {
  /** The kind of value, for errors. */
  private final String what;

  private final byte[] bytes;
  private final int end;
  private final int remainingAtStart;

  /** Null unless the value is a vector. */
  private @Nullable VectorType vector;

  /** The length of each element of a vector, or {@link CqlType#VARIABLE_LENGTH}. */
  private int fixedLength;

  /** The number of elements that are left. For a tuple, it counts down from -1. */
  private int remaining;

  private int next;
  private int offset;
  private int length;

  private ElementCursor(String what, byte[] bytes, int start, int end, int remaining) {
    this.what = what;
    this.bytes = bytes;
    this.next = start;
    this.end = end;
    this.remaining = remaining;
    this.remainingAtStart = remaining;
  }

  /**
   * Iterates over the elements of a collection, or over the keys and values of a map in turn.
   *
   * @param perEntry 1, or 2 for a map
   */
  public static ElementCursor ofCollection(byte[] bytes, int offset, int length, int perEntry) {
    return ofCollection("collection", bytes, offset, length, perEntry);
  }

  private static ElementCursor ofCollection(
      String what, byte[] bytes, int offset, int length, int perEntry) {
    int count = length < 4 ? 0 : BigEndian.readInt(bytes, offset);
    if (count < 0) {
      throw new InvalidValueException("The data cannot be deserialized as a " + what);
    }
    if ((long) count * perEntry * 4 > length - 4) {
      throw new InvalidValueException("Not enough bytes to read a " + what);
    }
    return new ElementCursor(what, bytes, offset + 4, offset + length, count * perEntry);
  }

  /** Iterates over the fields of a tuple, which may have fewer fields than its type. */
  public static ElementCursor ofTuple(byte[] bytes, int offset, int length) {
    return new ElementCursor("tuple", bytes, offset, offset + length, -1);
  }

  /** Iterates over the parts of a value of any type but a scalar. */
  public static ElementCursor of(CqlType type, byte[] bytes, int offset, int length) {
    return switch (type.kind()) {
      case LIST -> ofCollection("list", bytes, offset, length, 1);
      case SET -> ofCollection("set", bytes, offset, length, 1);
      case MAP -> ofCollection("map", bytes, offset, length, 2);
      case TUPLE, USER -> ofTuple(bytes, offset, length);
      case VECTOR -> ofVector((VectorType) type, bytes, offset, length);
      case SCALAR -> throw new IllegalArgumentException("a " + type + " has no parts");
    };
  }

  private static ElementCursor ofVector(VectorType type, byte[] bytes, int offset, int length) {
    ElementCursor cursor =
        new ElementCursor("vector", bytes, offset, offset + length, type.dimension());
    int total = type.fixedLengthBytes();
    cursor.vector = type;
    cursor.fixedLength = total == CqlType.VARIABLE_LENGTH ? total : total / type.dimension();
    return cursor;
  }

  /** The total number of elements. Not for tuples and user types. */
  public int count() {
    return remainingAtStart;
  }

  /** Moves to the next element. Returns false at the end. */
  public boolean next() {
    if (remaining == 0 || (remaining < 0 && next == end)) {
      return false;
    }
    if (vector != null) {
      nextOf(vector);
      return true;
    }
    if (end - next < 4) {
      throw truncated("size of ");
    }
    length = BigEndian.readInt(bytes, next);
    offset = next + 4;
    if (length > end - offset) {
      throw truncated("");
    }
    next = offset + Math.max(0, length);
    remaining--;
    return true;
  }

  private InvalidValueException truncated(String partOfField) {
    return new InvalidValueException(
        "Not enough bytes to read "
            + (remaining < 0 ? partOfField + (-remaining - 1) + "th component" : "a " + what));
  }

  private void nextOf(VectorType type) {
    boolean isFixed = fixedLength != CqlType.VARIABLE_LENGTH;
    offset = isFixed ? next : next + Vints.length(bytes, next, end, type);
    long size = isFixed ? fixedLength : Vints.read(bytes, next);
    if (size < 0 || size > end - offset) {
      throw new InvalidValueException("Not enough bytes to read a " + type);
    }
    length = (int) size;
    next = offset + length;
    remaining--;
  }

  /** Returns a copy of the element. */
  public byte @Nullable [] copy() {
    return isNull() ? null : Arrays.copyOfRange(bytes, offset, offset + length);
  }

  public byte[] bytes() {
    return bytes;
  }

  public int offset() {
    return offset;
  }

  /** The length of the element in bytes; negative for null. */
  public int length() {
    return length;
  }

  public boolean isNull() {
    return length < 0;
  }

  /** Returns whether no bytes follow the current element. */
  public boolean isAtEnd() {
    return next == end;
  }
}

package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.VectorType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits encoded values into their parts, and joins them. The parts are the elements of a list, set
 * or vector, the keys and values of a map in turn, or the fields of a tuple or user type.
 */
public final class Parts {
  private Parts() {}

  /** Returns copies of the parts of a valid value. */
  public static List<byte @Nullable []> split(CqlType type, byte[] value) {
    List<byte @Nullable []> parts = new ArrayList<>();
    ElementCursor cursor = ElementCursor.of(type, value, 0, value.length);
    while (cursor.next()) {
      parts.add(cursor.copy());
    }
    return parts;
  }

  /**
   * Returns the value that consists of some parts, in {@linkplain NormalForm normal form}.
   *
   * @throws InvalidValueException if a part of a vector is missing
   */
  public static byte[] join(CqlType type, List<byte @Nullable []> parts) {
    ByteSink out = new ByteSink();
    if (type.isCollection()) {
      out.writeInt(type.kind() == CqlType.Kind.MAP ? parts.size() / 2 : parts.size());
    }
    for (byte[] part : parts) {
      if (type instanceof VectorType vector) {
        writeElement(vector, part, out);
      } else {
        out.writeValue(part);
      }
    }
    byte[] value = out.toByteArray();
    return NormalForm.isNormal(type, value, 0, value.length)
        ? value
        : NormalForm.of(type, value, 0, value.length);
  }

  /** Appends an element of a vector, in the format that {@link ElementCursor} shows. */
  static void writeElement(VectorType type, byte @Nullable [] element, ByteSink out) {
    if (element == null || (element.length == 0 && !mayBeEmpty(type.element()))) {
      throw new InvalidValueException("null is not supported inside vectors");
    }
    if (type.fixedLengthBytes() == CqlType.VARIABLE_LENGTH) {
      Vints.write(element.length, out);
    }
    out.write(element);
  }

  private static boolean mayBeEmpty(CqlType type) {
    return type instanceof CqlType.Scalar scalar && scalar.isEmptyMeaningful();
  }
}

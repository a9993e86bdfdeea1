package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.VectorType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The normal form of values, in which frozen sets and maps are sorted. Drivers send the elements of
 * a hash set in any order. So values from clients are normalized first, at every level: the
 * elements of a frozen set or map are sorted by their type and distinct. Of map entries with equal
 * keys, the last value is kept, as in Cassandra. All other bytes stay as they are.
 *
 * <p>This does not apply to sets and maps that are not frozen. Each of their elements is a cell,
 * and cells are sorted when they are written.
 */
public final class NormalForm {
  private NormalForm() {}

  /** Returns whether values of a type may need to be normalized. */
  public static boolean isNeededBy(CqlType type) {
    return switch (type.kind()) {
      case SCALAR -> false;
      case VECTOR -> isNeededBy(((VectorType) type).element());
      case LIST -> isNeededBy(((ListType) type).element());
      case SET -> type.isFrozen() || isNeededBy(((SetType) type).element());
      case MAP ->
          type.isFrozen()
              || isNeededBy(((MapType) type).key())
              || isNeededBy(((MapType) type).value());
      case TUPLE, USER -> true;
    };
  }

  /** Returns the normal form of a value that {@link ValueCheck} has accepted. */
  public static byte[] of(CqlType type, byte[] bytes, int offset, int length) {
    ByteSink out = new ByteSink(length);
    write(type, bytes, offset, length, out);
    return out.toByteArray();
  }

  /** Returns whether a value is in normal form already. Nearly all values are. */
  public static boolean isNormal(CqlType type, byte[] bytes, int offset, int length) {
    return switch (type.kind()) {
      case SCALAR -> true;
      case VECTOR -> !isNeededBy(type) || areNormal((VectorType) type, bytes, offset, length);
      case LIST -> {
        CqlType element = ((ListType) type).element();
        yield !isNeededBy(element) || areNormal(element, element, bytes, offset, length, 1, false);
      }
      case SET -> {
        CqlType element = ((SetType) type).element();
        yield areNormal(element, element, bytes, offset, length, 1, type.isFrozen());
      }
      case MAP -> {
        MapType map = (MapType) type;
        yield areNormal(map.key(), map.value(), bytes, offset, length, 2, type.isFrozen());
      }
      case TUPLE, USER -> areNormal(type.parts(), bytes, offset, length);
    };
  }

  private static boolean areNormal(VectorType type, byte[] bytes, int offset, int length) {
    ElementCursor cursor = ElementCursor.of(type, bytes, offset, length);
    while (cursor.next()) {
      if (!isNormal(type.element(), cursor)) {
        return false;
      }
    }
    return true;
  }

  private static boolean areNormal(List<CqlType> fields, byte[] bytes, int offset, int length) {
    ElementCursor cursor = ElementCursor.ofTuple(bytes, offset, length);
    for (int i = 0; i < fields.size() && cursor.next(); i++) {
      if (!isNormal(fields.get(i), cursor)) {
        return false;
      }
    }
    return true;
  }

  private static boolean areNormal(
      CqlType key,
      CqlType value,
      byte[] bytes,
      int offset,
      int length,
      int perEntry,
      boolean isSorted) {
    ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, perEntry);
    boolean compares = isSorted && cursor.count() > perEntry;
    ByteSink before = new ByteSink(compares ? 64 : 0);
    ByteSink current = new ByteSink(compares ? 64 : 0);
    while (cursor.next()) {
      if (!isNormal(key, cursor)) {
        return false;
      }
      if (compares) {
        current.clear();
        ByteComparable.marked(key, cursor, current);
        if (compare(before, current) >= 0) {
          return false;
        }
        ByteSink next = before;
        before = current;
        current = next;
      }
      if (perEntry == 2 && !(cursor.next() && isNormal(value, cursor))) {
        return false;
      }
    }
    return true;
  }

  private static int compare(ByteSink left, ByteSink right) {
    return Arrays.compareUnsigned(left.array(), 0, left.length(), right.array(), 0, right.length());
  }

  private static boolean isNormal(CqlType type, ElementCursor cursor) {
    return cursor.isNull() || isNormal(type, cursor.bytes(), cursor.offset(), cursor.length());
  }

  private static void write(CqlType type, byte[] bytes, int offset, int length, ByteSink out) {
    switch (type.kind()) {
      case SCALAR -> out.write(bytes, offset, length);
      case VECTOR -> {
        VectorType vector = (VectorType) type;
        ElementCursor cursor = ElementCursor.of(vector, bytes, offset, length);
        while (cursor.next()) {
          byte[] element = of(vector.element(), bytes, cursor.offset(), cursor.length());
          Parts.writeElement(vector, element, out);
        }
      }
      case LIST -> {
        CqlType element = ((ListType) type).element();
        ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, 1);
        out.writeInt(cursor.count());
        while (cursor.next()) {
          write(element, cursor, out);
        }
      }
      case SET -> {
        CqlType element = ((SetType) type).element();
        writeSorted(element, element, bytes, offset, length, 1, out);
      }
      case MAP -> {
        MapType map = (MapType) type;
        writeSorted(map.key(), map.value(), bytes, offset, length, 2, out);
      }
      case TUPLE, USER -> writeFields(type.parts(), bytes, offset, length, out);
    }
  }

  private static void writeFields(
      List<CqlType> fields, byte[] bytes, int offset, int length, ByteSink out) {
    ElementCursor cursor = ElementCursor.ofTuple(bytes, offset, length);
    for (int i = 0; i < fields.size() && cursor.next(); i++) {
      write(fields.get(i), cursor, out);
    }
  }

  /** Writes sorted elements. Of equal keys, the first key and the last value are kept. */
  private static void writeSorted(
      CqlType key,
      CqlType value,
      byte[] bytes,
      int offset,
      int length,
      int perEntry,
      ByteSink out) {
    ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, perEntry);
    Map<byte[], byte[][]> byForm = new TreeMap<>(Arrays::compareUnsigned);
    while (cursor.next()) {
      byte[] first = written(key, cursor);
      ElementCursor normal = ElementCursor.ofTuple(first, 0, first.length);
      normal.next();
      ByteSink form = new ByteSink(first.length + 8);
      ByteComparable.marked(key, normal, form);
      byte[][] entry =
          byForm.computeIfAbsent(form.toByteArray(), unknown -> new byte[][] {first, {}});
      if (perEntry == 2) {
        cursor.next();
        entry[1] = written(value, cursor);
      }
    }
    out.writeInt(byForm.size());
    for (byte[][] entry : byForm.values()) {
      out.write(entry[0]);
      out.write(entry[1]);
    }
  }

  /** Encodes an element with its length. */
  private static byte[] written(CqlType type, ElementCursor cursor) {
    ByteSink out = new ByteSink(Math.max(0, cursor.length()) + 4);
    write(type, cursor, out);
    return out.toByteArray();
  }

  private static void write(CqlType type, ElementCursor cursor, ByteSink out) {
    if (cursor.isNull()) {
      out.writeInt(cursor.length());
      return;
    }
    int lengthAt = out.length();
    out.writeInt(0);
    write(type, cursor.bytes(), cursor.offset(), cursor.length(), out);
    out.overwriteInt(lengthAt, out.length() - lengthAt - 4);
  }
}

package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.SetType;

/**
 * The encoding of an element of a set, or an entry of a map, as the path and the value of a cell.
 *
 * <pre>
 * path             the {@linkplain ByteComparable#sortKey sort key} of the element, or of the map's key
 * value of a set   original
 * value of a map   [length of original vint | original] | the value of the entry
 * </pre>
 *
 * <p>Equal keys have the same path, so they are the same cell. <i>Original</i> is the key as the
 * client wrote it; it has no bytes if the key can be rebuilt from the path ({@link KeyForms}). A
 * map has the part in brackets only if its keys can have several forms.
 */
public final class ElementCell {
  private static final byte[] NO_BYTES = {};

  private ElementCell() {}

  public static byte[] path(CqlType keyType, byte[] key) {
    return ByteComparable.sortKey(keyType, key);
  }

  /** Returns the value of the cell for an element of a set. */
  public static byte[] value(SetType type, byte[] element) {
    return original(type.element(), element);
  }

  /** Returns the value of the cell for an entry of a map. */
  public static byte[] value(MapType type, byte[] key, byte[] value) {
    if (!KeyForms.hasSeveral(type.key())) {
      return value;
    }
    byte[] original = original(type.key(), key);
    ByteSink out = new ByteSink(Vints.size(original.length) + original.length + value.length);
    Vints.write(original.length, out);
    out.write(original);
    out.write(value);
    return out.toByteArray();
  }

  private static byte[] original(CqlType type, byte[] key) {
    return KeyForms.isRebuilt(type, key, 0, key.length) ? NO_BYTES : key;
  }

  /**
   * Appends the key of a cell to {@code out}, as the client wrote it.
   *
   * @param type a set or a map
   * @return the offset in {@code bytes} at which the value of a map's entry begins
   * @throws InvalidValueException if the cell is not of this type
   */
  public static int key(
      CqlType type,
      byte[] bytes,
      int pathOffset,
      int pathLength,
      int valueOffset,
      int valueLength,
      ByteSink out) {
    CqlType keyType = type instanceof MapType map ? map.key() : ((SetType) type).element();
    int start = valueOffset;
    int end = valueOffset + valueLength;
    if (type instanceof MapType) {
      start = KeyForms.hasSeveral(keyType) ? start + Vints.length(bytes, start, end, type) : start;
      long length = start == valueOffset ? 0 : Vints.read(bytes, valueOffset);
      if (length < 0 || length > end - start) {
        throw new InvalidValueException("The key of an entry of a " + type + " is truncated");
      }
      end = start + (int) length;
    }
    if (start < end) {
      out.write(bytes, start, end - start);
    } else if (pathLength > 0) {
      ByteComparable.decode(keyType, bytes, pathOffset, out);
    }
    return end;
  }
}

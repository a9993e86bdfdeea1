package io.quorate.protocol.types;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The encoding of clustering columns as the key of a row within its partition.
 *
 * <pre>
 * static row             01
 * no clustering columns  40
 * others                 component*
 * component              41 | {@link ByteComparable}, all bits inverted if the order is descending
 *                        40 for an empty value, or 42 if the order is descending
 * </pre>
 *
 * <p>Rows are sorted by unsigned byte order. All keys that start with certain components lie
 * between their {@linkplain #append prefix} and the prefix followed by {@link #AFTER_PREFIX}, which
 * is greater than the first byte of a component. No key of a row is a prefix of another one.
 *
 * <p>Some values cannot be rebuilt from a row key ({@link KeyForms}). Then the row also has an
 * <i>original key</i>, with all its clustering values as the client wrote them:
 *
 * <pre>
 * original key           (length u16 | value)*
 * </pre>
 */
public final class RowKey {
  private RowKey() {}

  /** A byte that, appended to a prefix, sorts after all keys with that prefix. */
  public static final int AFTER_PREFIX = 0xFF;

  /** The limit of a stored row key. */
  public static final int MAX_BYTES = 256 << 10;

  private static final int EMPTY_FIRST = 0x40;
  private static final int PRESENT = 0x41;
  private static final int EMPTY_LAST = 0x42;

  private static final byte[] STATIC_ROW = {0x01};
  private static final byte[] ONLY_ROW = {0x40};

  /** A clustering column: its type and its sort order. */
  public record Column(CqlType type, boolean descending) {
    private int emptyMarker() {
      return descending ? EMPTY_LAST : EMPTY_FIRST;
    }
  }

  /** The key of the static row. */
  public static byte[] staticRow() {
    return STATIC_ROW.clone();
  }

  /** The key of the only row of a partition in a table without clustering columns. */
  public static byte[] onlyRow() {
    return ONLY_ROW.clone();
  }

  public static boolean isStaticRow(byte[] bytes, int offset, int length) {
    return length == 1 && bytes[offset] == STATIC_ROW[0];
  }

  /** Appends one component. */
  public static void append(Column column, byte[] value, int offset, int length, ByteSink out) {
    if (length == 0) {
      out.writeByte(column.emptyMarker());
      return;
    }
    out.writeByte(PRESENT);
    int from = out.length();
    ByteComparable.encode(column.type(), value, offset, length, out);
    if (column.descending()) {
      out.invertFrom(from);
    }
  }

  /**
   * Appends the decoded values of all components to {@code out}, without separators.
   *
   * @param ends receives the end offset of each value in {@code out}
   * @throws InvalidValueException if the key does not match the columns
   */
  public static void decode(
      List<Column> columns, byte[] key, int offset, int length, ByteSink out, int[] ends) {
    int at = offset;
    int end = offset + length;
    byte[] inverted = {};
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      int marker = at < end ? key[at++] : 0;
      if (marker == column.emptyMarker()) {
        ends[i] = out.length();
        continue;
      }
      if (marker != PRESENT) {
        throw new InvalidValueException("A row key lacks component " + i);
      }
      if (column.descending()) {
        if (inverted.length == 0) {
          inverted = invert(key, offset, end);
        }
        at = offset + ByteComparable.decode(column.type(), inverted, at - offset, out);
      } else {
        at = ByteComparable.decode(column.type(), key, at, out);
      }
      ends[i] = out.length();
    }
    if (at != end && !(columns.isEmpty() && length == 1)) {
      throw new InvalidValueException("A row key has more than " + columns.size() + " components");
    }
  }

  /**
   * A position between rows: before or after all rows whose keys begin with some values.
   *
   * @param values of the first clustering columns; empty for the start or the end of a partition
   */
  public record Bound(List<byte[]> values, boolean isAfter) {}

  /**
   * Decodes the start or the end of a slice.
   *
   * @throws InvalidValueException if it ends within a component
   */
  public static Bound decodeBound(List<Column> columns, byte[] bound) {
    List<byte[]> values = new ArrayList<>();
    byte[] inverted = invert(bound, 0, bound.length);
    int at = 0;
    while (at < bound.length && values.size() < columns.size()) {
      Column column = columns.get(values.size());
      int marker = bound[at++] & 0xFF;
      ByteSink value = new ByteSink();
      if (marker == PRESENT) {
        at =
            ByteComparable.decode(column.type(), column.descending() ? inverted : bound, at, value);
      } else if (marker != column.emptyMarker()) {
        return new Bound(values, marker > PRESENT);
      }
      values.add(value.toByteArray());
    }
    return new Bound(values, at < bound.length);
  }

  /** Returns the original key for clustering values, none of which has more than 65,535 bytes. */
  public static byte[] original(List<byte[]> values) {
    ByteSink out = new ByteSink();
    for (byte[] value : values) {
      out.writeShort(value.length);
      out.write(value);
    }
    return out.toByteArray();
  }

  /** Does the same as {@link #decode}, but for an {@linkplain #original original key}. */
  public static void decodeOriginal(byte[] key, int offset, int length, ByteSink out, int[] ends) {
    int at = offset;
    int end = offset + length;
    for (int i = 0; i < ends.length; i++) {
      int start = at + Short.BYTES;
      at = start > end ? start : start + BigEndian.readUnsignedShort(key, at);
      if (at > end) {
        throw new InvalidValueException("An original key lacks component " + i);
      }
      out.write(key, start, at - start);
      ends[i] = out.length();
    }
  }

  private static byte[] invert(byte[] key, int offset, int end) {
    byte[] inverted = Arrays.copyOfRange(key, offset, end);
    for (int i = 0; i < inverted.length; i++) {
      inverted[i] = (byte) ~inverted[i];
    }
    return inverted;
  }
}

package io.quorate.sstable.row;

import java.util.Arrays;

/**
 * The keys of rows inside a partition: byte strings in unsigned lexicographic order. The static row
 * has the key {@code 0x01}. Keys of regular rows begin with a byte in {@code 0x40..0xFE}. No key is
 * a prefix of another one. A bound is any byte string; a range contains its start but not its end.
 * To end a range after all keys with a prefix, append {@code 0xFF} to the prefix.
 */
public final class RowKeys {
  static final byte[] STATIC = {1};

  /** The bound below every key. */
  public static final byte[] LOWEST = {};

  /** The bound above every key. */
  static final byte[] HIGHEST = {(byte) 0xFF};

  /** The smallest bound above the static row and not above any regular one. */
  static final byte[] REGULAR = {0x40};

  private RowKeys() {}

  /** A new copy of the static row's key. */
  public static byte[] staticRow() {
    return STATIC.clone();
  }

  /** A new copy of the bound above every key. */
  public static byte[] highest() {
    return HIGHEST.clone();
  }

  public static boolean isStatic(byte[] bytes, int offset, int length) {
    return length == 1 && bytes[offset] == 1;
  }

  static boolean isValid(byte[] bytes, int offset, int length) {
    if (length == 0) {
      return false;
    }
    int first = bytes[offset] & 0xFF;
    return first == 1 ? length == 1 : first >= 0x40 && first < 0xFF;
  }

  /** The smallest bound above a key. */
  public static byte[] after(byte[] bytes, int offset, int length) {
    byte[] bound = new byte[length + 1];
    System.arraycopy(bytes, offset, bound, 0, length);
    return bound;
  }

  public static byte[] after(byte[] key) {
    return after(key, 0, key.length);
  }

  public static int compare(byte[] left, byte[] bytes, int offset, int length) {
    return Arrays.compareUnsigned(left, 0, left.length, bytes, offset, offset + length);
  }

  public static byte[] greater(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) >= 0 ? left : right;
  }

  public static byte[] lesser(byte[] left, byte[] right) {
    return Arrays.compareUnsigned(left, right) <= 0 ? left : right;
  }
}

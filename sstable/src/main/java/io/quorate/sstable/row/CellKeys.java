package io.quorate.sstable.row;

import java.util.Arrays;

/**
 * The keys of the cells in a row. In unsigned lexicographic order they sort as the cells of a body
 * do. A bound is any byte string.
 *
 * <pre>
 * CellKey := columnId u32 | rank u8 (0 complex deletion, 1 no path, 2 path) | path
 * </pre>
 */
public final class CellKeys {
  private static final int PATH_OFFSET = Integer.BYTES + 1;
  private static final int RANK_OF_PATHS = 2;

  private CellKeys() {}

  /** Returns the bound below all cells of a column. */
  public static byte[] ofColumn(int columnId) {
    byte[] key = new byte[Integer.BYTES];
    ByteWriter.setInt(key, 0, columnId);
    return key;
  }

  /** Returns the key of an element of a collection. */
  public static byte[] ofElement(int columnId, byte[] path) {
    byte[] key = Arrays.copyOf(ofColumn(columnId), PATH_OFFSET + path.length);
    key[Integer.BYTES] = RANK_OF_PATHS;
    System.arraycopy(path, 0, key, PATH_OFFSET, path.length);
    return key;
  }

  /** Returns the key of a reader's current cell. */
  public static byte[] of(RowReader cell) {
    ByteWriter key = new ByteWriter(PATH_OFFSET + cell.pathLength());
    write(cell, key);
    return key.toBytes();
  }

  static void write(RowReader cell, ByteWriter out) {
    out.putInt(cell.columnId());
    out.putByte(cell.rank());
    out.put(cell.bytes, cell.pathOffset(), cell.pathLength());
  }

  /** Returns the bound below all cells of the column in which a bound lies. */
  static byte[] columnOf(byte[] bound) {
    return Arrays.copyOf(bound, Math.min(bound.length, Integer.BYTES));
  }

  /** Compares the key of a reader's current cell with a bound. */
  static int compare(RowReader cell, byte[] bound) {
    long prefix = (long) cell.columnId() << Byte.SIZE | cell.rank();
    for (int i = 0; i < PATH_OFFSET; i++) {
      if (i == bound.length) {
        return 1;
      }
      int order =
          Byte.compareUnsigned((byte) (prefix >>> ((Integer.BYTES - i) * Byte.SIZE)), bound[i]);
      if (order != 0) {
        return order;
      }
    }
    int path = cell.pathOffset();
    return Arrays.compareUnsigned(
        cell.bytes, path, path + cell.pathLength(), bound, PATH_OFFSET, bound.length);
  }
}

package io.quorate.sstable.row;

import java.util.Arrays;

/**
 * Divides a large row into entries. The first entry has the row's key and its head: liveness,
 * deletion and original key. The cells are in the <em>pieces</em> that follow it.
 *
 * <pre>
 *   key                          value
 *   row key                      flags with SPLIT | head
 *   row key | 00 | key of m[2]   flags with PIECE | length of the row key | m[1] m[2]
 *   row key | 00 | key of v      flags with PIECE | length of the row key | m[3] v
 * </pre>
 *
 * <p>The key of a piece ends with a bound that is not below the {@link CellKeys key} of its last
 * cell, and below all cells of the next piece. So one seek finds the piece of a cell. Pieces may
 * have cells that a deletion in an earlier entry covers. Reused, not thread-safe.
 */
public final class RowPieces {
  static final int SEPARATOR = 0;

  private final RowReader cell = new RowReader();
  private final ByteWriter key = new ByteWriter(64);
  private final ByteWriter value = new ByteWriter(0);
  private final RowWriter writer = new RowWriter(value);

  /** The length of the key of a piece without the key of its cell. */
  private int prefixLength;

  private int rowKeyLength;
  private boolean hasCell;

  /** Returns whether a body is too large for one entry, and can be divided. */
  public static boolean isLarge(byte[] body, int offset, int length, int entryBytes) {
    if (length <= entryBytes) {
      return false;
    }
    RowReader row = new RowReader().reset(body, offset, length);
    return row.nextCell() && row.hasRemaining();
  }

  /** Returns the value of a split row's first entry: the head of a body, without its cells. */
  public static byte[] head(byte[] body, int offset, int length) {
    byte[] head =
        Arrays.copyOfRange(body, offset, new RowReader().reset(body, offset, length).position);
    head[0] = (byte) ((head[0] & RowReader.OF_HEAD) | RowReader.SPLIT);
    return head;
  }

  /**
   * Begins to divide the cells of a body, which must not change meanwhile.
   *
   * @param row the {@link StoreKey} of the row
   */
  public void begin(ByteWriter row, byte[] body, int offset, int length) {
    key.clear();
    key.put(row.bytes, 0, row.length);
    key.putByte(SEPARATOR);
    prefixLength = key.length;
    rowKeyLength = row.length - StoreKey.partitionLength(row.bytes, 0);
    hasCell = cell.reset(body, offset, length).nextCell();
  }

  /** Returns whether cells are left. */
  public boolean hasNext() {
    return hasCell;
  }

  /** Returns the least key of an entry that may hold the next cell. Valid until the next call. */
  public ByteWriter keyOfNextCell() {
    key.length = prefixLength;
    CellKeys.write(cell, key);
    return key;
  }

  /** Returns the key of a piece that is above all cells. Valid until the next call. */
  public ByteWriter highestKey() {
    key.length = prefixLength;
    key.put(RowKeys.HIGHEST);
    return key;
  }

  /** Returns whether a cursor is at a piece of the row. */
  public boolean isPieceOfRow(EntryCursor entry) {
    return StoreKey.hasPrefix(
        entry.keyBytes, entry.keyOffset, entry.keyLength, key.bytes, prefixLength);
  }

  /** Writes a piece with the next cells. It ends with the cell that reaches a size. */
  public void next(int enoughBytes) {
    next(enoughBytes, RowKeys.HIGHEST);
  }

  /** Writes a piece with the next cells that belong into a stored piece. */
  public void nextInto(EntryCursor piece) {
    int end = piece.keyOffset + piece.keyLength;
    next(
        Integer.MAX_VALUE, Arrays.copyOfRange(piece.keyBytes, piece.keyOffset + prefixLength, end));
  }

  private void next(int enoughBytes, byte[] lastCellKey) {
    value.clearAndShrink();
    writer.beginPiece(rowKeyLength);
    do {
      writer.copy(cell);
      keyOfNextCell();
      hasCell = cell.nextCell();
    } while (hasCell && value.length < enoughBytes && CellKeys.compare(cell, lastCellKey) <= 0);
    writer.end();
  }

  /** The key of the piece that was written last. */
  public ByteWriter key() {
    return key;
  }

  /** The value of the piece that was written last. */
  public ByteWriter value() {
    return value;
  }
}

package io.quorate.sstable.row;

import io.quorate.environment.Invariant;

/**
 * The sizes at which a row is no longer handled whole. All are in bytes of the row's body.
 *
 * @param entryBytes a larger row is stored in pieces ({@link RowPieces})
 * @param firstBytes a read returns this much of a row, also cells that are not wanted ({@link
 *     CellSelection})
 * @param partBytes the size of one part, when a row is read in parts
 * @param mostBytes the most wanted cells of one row that an answer holds
 */
public record RowSizes(int entryBytes, int firstBytes, int partBytes, int mostBytes) {
  public static final RowSizes DEFAULT = new RowSizes(16 << 10, 64 << 10, 1 << 20, 32 << 20);

  /** For rows that are in memory already. */
  static final RowSizes UNLIMITED =
      new RowSizes(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

  public RowSizes {
    Invariant.check(entryBytes > 0 && partBytes > 0, "sizes are positive", entryBytes, partBytes);
    Invariant.check(
        firstBytes <= mostBytes, "an answer holds the first cells", firstBytes, mostBytes);
  }

  /**
   * Returns these sizes, lowered to what a node can handle.
   *
   * @param mutationBytes the size limit of a mutation. A part is applied as one
   * @param answerBytes the memory for one row of an answer
   */
  public RowSizes within(int mutationBytes, long answerBytes) {
    return new RowSizes(
        entryBytes,
        firstBytes,
        Math.min(partBytes, mutationBytes / 4),
        Math.clamp(answerBytes, firstBytes, mostBytes));
  }
}

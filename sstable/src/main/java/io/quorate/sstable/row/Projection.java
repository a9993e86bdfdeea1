package io.quorate.sstable.row;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Copies some rows and columns of a canonical fragment, for a reader that merges it with no other
 * one. The deletions of ranges and of the partition are left out, because they have been applied.
 *
 * <p>A row stays visible: if it has no liveness, it also keeps its first visible cell. A row that
 * is not visible is copied whole. Reused, not thread-safe.
 */
public final class Projection {
  private final BitSet columns;
  private final long nowSeconds;
  private final Predicate<RowReader> isHidden;
  private final FragmentReader in = new FragmentReader();
  private final RowReader cell = new RowReader();
  private final FragmentWriter out = new FragmentWriter();

  /**
   * @param columns the IDs of the wanted columns
   * @param isHidden whether a live cell does not make its row visible, because its column was
   *     dropped
   */
  public Projection(BitSet columns, long nowSeconds, Predicate<RowReader> isHidden) {
    this.columns = columns;
    this.nowSeconds = nowSeconds;
    this.isHidden = isHidden;
  }

  /**
   * Returns the static row and some regular rows of a fragment without partial rows.
   *
   * @param isWanted tests the number of a regular row in the fragment, from 0
   */
  public byte[] apply(byte[] fragment, IntPredicate isWanted) {
    out.begin();
    in.reset(fragment);
    int number = 0;
    for (var entry = in.next(); entry != FragmentReader.Entry.END; entry = in.next()) {
      if (entry == FragmentReader.Entry.ROW && (in.isStaticRow() || isWanted.test(number++))) {
        copyRow();
      }
    }
    return out.finish();
  }

  private void copyRow() {
    in.row(cell);
    boolean hasLiveness = cell.hasLiveness() && !cell.livenessExpired(nowSeconds);
    int visibleCellEnd = hasLiveness ? 0 : endOfFirstVisibleCell();
    if (visibleCellEnd < 0) {
      out.row(in.bytes, in.keyOffset(), in.keyLength(), in.bytes, in.bodyOffset(), in.bodyLength());
      return;
    }
    out.beginRow(in.bytes, in.keyOffset(), in.keyLength()).copyHead(cell);
    cell.rewind();
    int lastColumn = columns.length() - 1;
    while (cell.nextCell() && (cell.columnId() <= lastColumn || cell.position <= visibleCellEnd)) {
      if (columns.get(cell.columnId()) || cell.position == visibleCellEnd) {
        out.copyCell(cell);
      }
    }
    out.endRow();
  }

  /** Returns the position after the cell; -1 if the row has none. */
  private int endOfFirstVisibleCell() {
    while (cell.nextCell()) {
      if (cell.isLiveCell(nowSeconds) && !isHidden.test(cell)) {
        return cell.position;
      }
    }
    return -1;
  }
}

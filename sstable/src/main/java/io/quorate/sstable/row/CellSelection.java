package io.quorate.sstable.row;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cells that a read wants of a large row. A small row is always returned whole.
 *
 * <p>Of a large row, a read returns the first cells, and after them only the wanted ones. If it
 * leaves a cell out, the row is <em>partial</em> ({@link FragmentReader#knownBelow}). Example for
 * {@code SELECT m[500], v}:
 *
 * <pre>
 *   stored     m[1] m[2] m[3] m[4] … m[500] … m[900] v
 *   returned   m[1] m[2]             m[500]          v      all cells below m[3] are known
 * </pre>
 *
 * <p>The first cells show whether the row exists, even if no wanted cell has a value.
 *
 * @param wanted ranges of {@link CellKeys}, disjoint and sorted
 * @param from the key of the cell with which a part begins; empty for the start of the row
 */
public record CellSelection(Kind kind, List<Slice> wanted, byte[] from) {
  /** The ways to read a large row. */
  public enum Kind {
    /** No limit applies. Only for rows whose size is bounded, such as those of internal tables. */
    WHOLE,
    /** The wanted cells are read at once, up to {@link RowSizes#mostBytes}. */
    SELECTED,
    /** The answer ends with the first partial row. The next read continues in that row. */
    IN_PARTS
  }

  private static final List<Slice> EVERY_CELL = List.of(Slice.ALL);

  /** All cells, without a limit. */
  public static final CellSelection WHOLE =
      new CellSelection(Kind.WHOLE, EVERY_CELL, RowKeys.LOWEST);

  /** All cells, if an answer can hold them. */
  public static final CellSelection ALL =
      new CellSelection(Kind.SELECTED, EVERY_CELL, RowKeys.LOWEST);

  /** All cells, in as many answers as they need. */
  public static final CellSelection IN_PARTS = partFrom(RowKeys.LOWEST);

  /** A selection with more ranges is replaced by {@link #ALL}. */
  private static final int MAX_RANGES = 1 << 14;

  public CellSelection {
    wanted = Slice.checked(wanted);
  }

  /** Returns the selection of the part that begins with a cell. */
  public static CellSelection partFrom(byte[] cellKey) {
    return new CellSelection(Kind.IN_PARTS, List.of(), cellKey);
  }

  /**
   * Returns the selection of some ranges of cells, with the complex deletions of their columns.
   *
   * @param ranges in any order; they may overlap
   */
  public static CellSelection of(List<Slice> ranges) {
    List<Slice> all = new ArrayList<>(ranges);
    for (Slice range : ranges) {
      if (range.start().length > Integer.BYTES) {
        byte[] complexDeletion = Arrays.copyOf(CellKeys.columnOf(range.start()), Integer.BYTES + 1);
        all.add(Slice.ofRow(complexDeletion));
      }
    }
    List<Slice> union = Slice.union(all);
    return union.size() > MAX_RANGES
        ? ALL
        : new CellSelection(Kind.SELECTED, union, RowKeys.LOWEST);
  }

  /** Returns the range of all cells of a column. */
  public static Slice column(int columnId) {
    return new Slice(CellKeys.ofColumn(columnId), CellKeys.ofColumn(columnId + 1));
  }

  public boolean isInParts() {
    return kind == Kind.IN_PARTS;
  }

  /** Returns whether no cell is ever left out. */
  public boolean wantsAll() {
    return wanted.size() == 1
        && wanted.getFirst().start().length == 0
        && Arrays.equals(wanted.getFirst().end(), RowKeys.HIGHEST);
  }

  /** Returns whether a reader's current cell is wanted. */
  public boolean wants(RowReader cell) {
    int range = firstEndingAfter(cell);
    return range < wanted.size() && CellKeys.compare(cell, wanted.get(range).start()) >= 0;
  }

  /** Returns the start of the next range after a cell that is not wanted; null if there is none. */
  byte @Nullable [] nextAfter(RowReader cell) {
    int range = firstEndingAfter(cell);
    return range < wanted.size() ? wanted.get(range).start() : null;
  }

  /** Returns the least wanted key that is not below a bound; null if there is none. */
  public byte @Nullable [] firstFrom(byte[] bound) {
    for (Slice range : wanted) {
      if (Arrays.compareUnsigned(range.end(), bound) > 0) {
        return RowKeys.greater(range.start(), bound);
      }
    }
    return null;
  }

  private int firstEndingAfter(RowReader cell) {
    int low = 0;
    int high = wanted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (CellKeys.compare(cell, wanted.get(middle).end()) >= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CellSelection cells
        && kind == cells.kind
        && wanted.equals(cells.wanted)
        && Arrays.equals(from, cells.from);
  }

  @Override
  public int hashCode() {
    return 31 * wanted.hashCode() + Arrays.hashCode(from);
  }

  @Override
  public String toString() {
    return kind + " " + wanted + " from " + HexFormat.of().formatHex(from);
  }
}

package io.quorate.cql.expression;

import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.ElementCell;
import io.quorate.sstable.row.CellKeys;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the cells that a statement needs. Of a large row, replicas return only these ({@link
 * CellSelection}). Used once.
 */
public final class WantedCells {
  private final List<Slice> ranges = new ArrayList<>();

  /** Adds all cells of a column. The columns of the primary key have none. */
  public void addColumn(ColumnMetadata column) {
    if (!column.isPrimaryKey()) {
      ranges.add(CellSelection.column(column.id()));
    }
  }

  /**
   * Adds the elements of a column from one key to another, inclusive. Adds the whole column unless
   * it is a set or a map that is stored as several cells.
   *
   * @param from null for the first element
   * @param to null for the last element
   */
  public void addElements(ColumnMetadata column, byte @Nullable [] from, byte @Nullable [] to) {
    if (!hasKeys(column)) {
      addColumn(column);
      return;
    }
    Slice whole = CellSelection.column(column.id());
    byte[] start = from == null || from.length == 0 ? whole.start() : key(column, from);
    byte[] end = to == null || to.length == 0 ? whole.end() : RowKeys.after(key(column, to));
    if (Arrays.compareUnsigned(start, end) < 0) {
      ranges.add(new Slice(start, end));
    }
  }

  /** Returns whether the cells of a column are found by the keys or elements of its value. */
  public static boolean hasKeys(ColumnMetadata column) {
    return column.isMultiCell()
        && (column.type() instanceof MapType || column.type() instanceof SetType);
  }

  private static byte[] key(ColumnMetadata column, byte[] value) {
    return CellKeys.ofElement(
        column.id(), ElementCell.path(column.type().parts().getFirst(), value));
  }

  /** Adds the cells that a mutation writes or deletes. */
  public void addChanged(Mutation mutation) {
    FragmentReader rows =
        new FragmentReader()
            .reset(mutation.bytes(), mutation.fragmentOffset(), mutation.fragmentLength());
    RowReader cell = new RowReader();
    for (var entry = rows.next(); entry != FragmentReader.Entry.END; entry = rows.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        rows.row(cell);
        while (cell.nextCell()) {
          ranges.add(Slice.ofRow(CellKeys.of(cell)));
        }
      }
    }
  }

  public void add(CellSelection cells) {
    ranges.addAll(cells.wanted());
  }

  public CellSelection selection() {
    return CellSelection.of(ranges);
  }

  /** Returns the selection of whole columns of a table. */
  public static CellSelection ofColumns(TableMetadata table, Collection<ColumnMetadata> columns) {
    if (table.dropped().isEmpty()
        && !table.isView()
        && table.columns().stream()
            .allMatch(column -> column.isPrimaryKey() || columns.contains(column))) {
      return CellSelection.ALL;
    }
    WantedCells cells = new WantedCells();
    columns.forEach(cells::addColumn);
    return cells.selection();
  }
}

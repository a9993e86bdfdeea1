package io.quorate.sstable.row;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Converts the rows of one table to those of a table whose columns have other ids. Reused, not
 * thread-safe.
 */
public final class ColumnMapping {
  /**
   * The column that receives the cells of another one.
   *
   * @param afterMicros cells up to this timestamp are left out
   */
  public record Target(int columnId, long afterMicros) {}

  /** The start of a cell in the body that is converted. */
  private record Cell(int columnId, int position) {}

  private final Map<Integer, Target> targets;
  private final RowReader reader = new RowReader();
  private final List<Cell> cells = new ArrayList<>();
  private final ByteWriter out = new ByteWriter(512);
  private final RowWriter writer = new RowWriter(out);

  /**
   * @param targets by the id of a column in the source. The cells of other columns are left out
   */
  public ColumnMapping(Map<Integer, Target> targets) {
    this.targets = Map.copyOf(targets);
  }

  /** Returns the same mapping for another thread. */
  public ColumnMapping copy() {
    return new ColumnMapping(targets);
  }

  /**
   * Returns the converted body of a row, valid until the next call. It is empty if nothing is left.
   */
  public ByteWriter convert(byte[] body, int offset, int length) {
    return convert(body, offset, length, columnId -> true);
  }

  byte[] convertFragment(byte[] fragment) {
    FragmentReader in = new FragmentReader().reset(fragment);
    FragmentWriter converted = new FragmentWriter().begin();
    converted.partitionDeletion(in.partitionDeletion());
    for (FragmentReader.Entry entry = in.next();
        entry != FragmentReader.Entry.END;
        entry = in.next()) {
      if (entry != FragmentReader.Entry.ROW) {
        converted.rangeTombstone(in.rangeTombstone());
        continue;
      }
      ByteWriter body = convert(fragment, in.bodyOffset(), in.bodyLength());
      if (body.length() > 0) {
        converted.row(fragment, in.keyOffset(), in.keyLength(), body.bytes(), 0, body.length());
      }
    }
    return converted.finish();
  }

  /** Returns the ids of the source's columns, in the order of the columns that receive them. */
  public List<Integer> sourceColumns() {
    return targets.keySet().stream()
        .sorted(Comparator.comparingInt(id -> Objects.requireNonNull(targets.get(id)).columnId()))
        .toList();
  }

  /** Like {@link #convert(byte[], int, int)}, for some of the source's columns. */
  public ByteWriter convert(byte[] body, int offset, int length, IntPredicate columns) {
    reader.reset(body, offset, length);
    cells.clear();
    for (int start = reader.position; reader.nextCell(); start = reader.position) {
      Target target = targets.get(reader.columnId());
      if (target != null
          && columns.test(reader.columnId())
          && reader.timestampMicros() > target.afterMicros()) {
        cells.add(new Cell(target.columnId(), start));
      }
    }
    cells.sort(Comparator.comparingInt(Cell::columnId)); // the cells of a column keep their order
    out.clear();
    writer.begin();
    writer.copyHead(reader);
    for (Cell cell : cells) {
      reader.position = cell.position();
      reader.nextCell();
      writer.copy(reader, cell.columnId());
    }
    writer.end();
    return out;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ColumnMapping that && targets.equals(that.targets);
  }

  @Override
  public int hashCode() {
    return targets.hashCode();
  }
}

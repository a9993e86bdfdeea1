package io.quorate.sstable.row;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored data that a change has to replace, so that the change can get a greater
 * timestamp. A written value has to replace the old value of its cell, and each deletion that
 * covers the cell. A deletion has to replace the values that it covers, but no other deletion.
 *
 * <p>Example: a row has {@code a} with timestamp 900 and {@code b} with timestamp 5. A change of
 * {@code b} has to exceed 5. The deletion of the row has to exceed 900.
 */
public final class FragmentOverlap {
  private final boolean deletesPartition;
  private final List<RangeTombstone> deletedRanges;
  private final Map<byte[], ChangedRow> rows = new TreeMap<>(Arrays::compareUnsigned);
  private long newestMicros = RowReader.NO_TIMESTAMP;

  private record Cell(int column, ByteBuffer path) {
    static Cell of(RowReader row) {
      return new Cell(
          row.columnId(), ByteBuffer.wrap(row.bytes(), row.pathOffset(), row.pathLength()));
    }
  }

  private static final class ChangedRow {
    final Set<Cell> written = new HashSet<>();
    final Set<Cell> deleted = new HashSet<>();
    final Set<Integer> writtenColumns = new HashSet<>();
    final Set<Integer> deletedColumns = new HashSet<>();
    final boolean hasLiveness;
    final boolean isDeleted;
    long newestMicros = RowReader.NO_TIMESTAMP;

    ChangedRow(RowReader row) {
      hasLiveness = row.hasLiveness();
      isDeleted = row.hasDeletion();
      while (row.nextCell()) {
        if (row.isComplexDeletion()) {
          deletedColumns.add(row.columnId());
        } else if (row.isTombstone()) {
          deleted.add(Cell.of(row));
        } else {
          written.add(Cell.of(row));
          writtenColumns.add(row.columnId());
        }
      }
    }

    boolean writes() {
      return hasLiveness || !written.isEmpty();
    }
  }

  private FragmentOverlap(byte[] change) {
    FragmentReader entries = new FragmentReader().reset(change);
    deletesPartition = !entries.partitionDeletion().isNone();
    deletedRanges = read(entries, (key, row) -> rows.put(key, new ChangedRow(row)));
  }

  /** Visits each row with its key, and returns the range tombstones in canonical form. */
  private static List<RangeTombstone> read(
      FragmentReader entries, BiConsumer<byte[], RowReader> visitor) {
    List<RangeTombstone> ranges = new ArrayList<>();
    for (var entry = entries.next(); entry != FragmentReader.Entry.END; entry = entries.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        visitor.accept(entries.rowKey(), entries.row(new RowReader()));
      } else {
        ranges.add(entries.rangeTombstone());
      }
    }
    return RangeTombstone.canonical(ranges);
  }

  /**
   * Returns the greatest timestamp of the stored data that a change has to replace; {@link
   * RowReader#NO_TIMESTAMP} if there is none.
   */
  public static long newestMicros(byte[] stored, byte[] change) {
    return new FragmentOverlap(change).newestOf(stored);
  }

  /** Like {@link #newestMicros}, for each row of a change alone, by its key. */
  public static Map<byte[], Long> newestMicrosByRow(byte[] stored, byte[] change) {
    FragmentOverlap overlap = new FragmentOverlap(change);
    overlap.newestOf(stored);
    Map<byte[], Long> byRow = new TreeMap<>(Arrays::compareUnsigned);
    overlap.rows.forEach((key, row) -> byRow.put(key, row.newestMicros));
    return byRow;
  }

  /**
   * Returns whether all that a change writes or deletes has at least a given timestamp already, or
   * is covered by a deletion with such a timestamp. Then the change can get that timestamp without
   * passing it on.
   */
  public static boolean touchesOnlyDataSince(long micros, byte[] stored, byte[] change) {
    return new FragmentOverlap(change).touchesOnlyDataSince(micros, stored);
  }

  private boolean touchesOnlyDataSince(long micros, byte[] stored) {
    FragmentReader entries = new FragmentReader().reset(stored);
    if (entries.partitionDeletion().timestampMicros() >= micros) {
      return true;
    }
    BiConsumer<byte[], RowReader> forgetNewer =
        (key, row) ->
            rows.computeIfPresent(
                key, (_, change) -> touchesOnlyDataSince(micros, row, change) ? null : change);
    List<RangeTombstone> storedRanges = read(entries, forgetNewer);
    return !deletesPartition
        && deletedRanges.isEmpty()
        && rows.keySet().stream()
            .allMatch(key -> covering(storedRanges, key).timestampMicros() >= micros);
  }

  private boolean touchesOnlyDataSince(long micros, RowReader stored, ChangedRow change) {
    if (stored.deletionTimestampMicros() >= micros) {
      return true;
    }
    if (change.isDeleted || (change.hasLiveness && stored.livenessTimestampMicros() < micros)) {
      return false;
    }
    Set<Cell> cells = new HashSet<>(change.written);
    cells.addAll(change.deleted);
    Set<Integer> wholeColumns = new HashSet<>();
    while (stored.nextCell()) {
      if (stored.timestampMicros() < micros) {
        continue;
      }
      if (stored.isComplexDeletion()) {
        wholeColumns.add(stored.columnId());
      } else {
        cells.remove(Cell.of(stored));
      }
    }
    return wholeColumns.containsAll(change.deletedColumns)
        && cells.stream().allMatch(cell -> wholeColumns.contains(cell.column()));
  }

  private long newestOf(byte[] stored) {
    FragmentReader entries = new FragmentReader().reset(stored);
    List<RangeTombstone> storedRanges = read(entries, this::visit);
    rows.forEach((key, row) -> {
      if (row.writes()) {
        exceed(row, entries.partitionDeletion().timestampMicros());
        exceed(row, covering(storedRanges, key).timestampMicros());
      }
    });
    return newestMicros;
  }

  private void visit(byte[] key, RowReader stored) {
    ChangedRow change = rows.get(key);
    boolean isDeleted =
        deletesPartition
            || !covering(deletedRanges, key).isNone()
            || (change != null && change.isDeleted);
    if (isDeleted || (change != null && change.hasLiveness)) {
      exceed(change, stored.livenessTimestampMicros());
    }
    if (change != null && change.writes()) {
      exceed(change, stored.deletionTimestampMicros());
    }
    while (stored.nextCell()) {
      boolean isValue = !stored.isTombstone() && !stored.isComplexDeletion();
      if ((isValue && isDeleted) || (change != null && replaces(change, stored, isValue))) {
        exceed(change, stored.timestampMicros());
      }
    }
  }

  private boolean replaces(ChangedRow change, RowReader stored, boolean isValue) {
    int column = stored.columnId();
    if (stored.isComplexDeletion()) {
      if (change.writtenColumns.contains(column)) {
        return true;
      }
    } else if (change.written.contains(Cell.of(stored))) {
      return true;
    }
    return isValue
        && (change.deletedColumns.contains(column) || change.deleted.contains(Cell.of(stored)));
  }

  private void exceed(@Nullable ChangedRow row, long timestampMicros) {
    newestMicros = Math.max(newestMicros, timestampMicros);
    if (row != null) {
      row.newestMicros = Math.max(row.newestMicros, timestampMicros);
    }
  }

  private static Deletion covering(List<RangeTombstone> ranges, byte[] key) {
    RangeTombstone range =
        RowKeys.isStatic(key, 0, key.length)
            ? null
            : RangeTombstone.covering(ranges, key, 0, key.length);
    return range == null ? Deletion.NONE : range.deletion();
  }
}

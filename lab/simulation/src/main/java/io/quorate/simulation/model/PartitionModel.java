package io.quorate.simulation.model;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.simulation.model.RandomSchema.Column;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A partition of a {@link RandomSchema}, by the rules of Cassandra 5.0. It keeps every cell and
 * deletion that was ever written, and decides at each read which are visible. So the order of the
 * writes does not matter. As in Cassandra, no two elements of lists have the same path.
 */
public final class PartitionModel {
  static final int STATIC_ROW = -1;

  /** The TTL of a value that has expired before any read. */
  static final int EXPIRED = 1;

  /** The mark of an INSERT, which keeps a row without values. */
  static final Column LIVENESS = new Column("", Scalar.INT, false);

  /** Each conditional update writes this column, so that the client learns its timestamp. */
  static final Column STAMP = new Column("stamp", Scalar.INT, false);

  /** Of two versions of a cell, the greater one wins ({@code Cells.reconcile} in Cassandra). */
  private static final Comparator<Cell> PRECEDENCE =
      Comparator.comparingLong(Cell::micros)
          .thenComparingInt(Cell::ttlSeconds)
          .thenComparing(
              cell -> RandomSchema.bytes(cell.type, cell.value), Arrays::compareUnsigned);

  /** One column of one row. */
  record Slot(int row, Column column) {
    Slot {
      row = column.isStatic() ? STATIC_ROW : row;
    }
  }

  /**
   * @param path the number of a key or a field, or of a list's element; 0 for a single cell
   * @param value the number of a value of the type
   */
  record Cell(int path, CqlType type, int value, long micros, int ttlSeconds) {
    String literal() {
      return RandomSchema.literal(type, value);
    }
  }

  /** A null column or path stands for all. */
  private record Deletion(
      IntPredicate rows, @Nullable Column column, @Nullable Integer path, long micros) {
    boolean covers(Slot slot, Cell cell) {
      return cell.micros <= micros
          && rows.test(slot.row)
          && (column == null || column.equals(slot.column))
          && (path == null || path == cell.path);
    }
  }

  /** The ways in which an element enters a list, in the order of their places there. */
  enum Entry {
    PREPENDED,
    ASSIGNED,
    APPENDED
  }

  /**
   * @param firstPath that of the first element of the same operation
   */
  record Origin(Entry entry, int firstPath) {}

  final RandomSchema table;
  final String key;

  /** The origin of each element of a list, by its path. */
  final List<Origin> origins = new ArrayList<>();

  /**
   * The paths of each list at its last read. The clocks of the nodes decide a part of the order.
   */
  final Map<Slot, List<Integer>> lastOrders = new HashMap<>();

  /** The slots of the writes whose outcome is unknown. */
  final List<Slot> unknown = new ArrayList<>();

  private final Map<Slot, List<Cell>> cells = new HashMap<>();
  private final List<Deletion> deletions = new ArrayList<>();

  /**
   * @param number positive, and unique in the table
   */
  public PartitionModel(RandomSchema table, int number) {
    this.table = table;
    this.key = RandomSchema.literal(table.key, number);
  }

  void put(Slot slot, Cell cell) {
    cells.computeIfAbsent(slot, _ -> new ArrayList<>()).add(cell);
  }

  void delete(Slot slot, @Nullable Integer path, long micros) {
    deletions.add(new Deletion(row -> row == slot.row, slot.column, path, micros));
  }

  void deleteRows(IntPredicate rows, long micros) {
    deletions.add(new Deletion(rows, null, null, micros));
  }

  /** Returns the visible cells in the order of their paths. */
  List<Cell> visible(Slot slot) {
    Map<Integer, Cell> winners = new TreeMap<>();
    for (Cell cell : cells.getOrDefault(slot, List.of())) {
      winners.merge(cell.path, cell, (a, b) -> PRECEDENCE.compare(a, b) > 0 ? a : b);
    }
    return winners.values().stream()
        .filter(cell -> cell.ttlSeconds != EXPIRED)
        .filter(cell -> deletions.stream().noneMatch(deletion -> deletion.covers(slot, cell)))
        .toList();
  }

  boolean exists(int row) {
    return cells.keySet().stream()
        .anyMatch(slot -> slot.row == row && !unknown.contains(slot) && !visible(slot).isEmpty());
  }

  /** Returns false if an unknown write decides which rows a read returns. */
  public boolean knowsRows() {
    boolean hasRows = table.rows().stream().anyMatch(this::exists);
    return unknown.stream()
        .allMatch(slot -> exists(slot.row) || (slot.row == STATIC_ROW && hasRows));
  }

  boolean knows(Column column) {
    return unknown.stream().noneMatch(slot -> slot.column.equals(column));
  }

  /** Returns whether an element of a list must come before another one. */
  boolean precedes(Slot list, int path, int other) {
    List<Integer> last = lastOrders.getOrDefault(list, List.of());
    if (last.contains(path) && last.contains(other)) {
      return last.indexOf(path) < last.indexOf(other);
    }
    return origins.get(path).equals(origins.get(other))
        ? path < other
        : origins.get(path).entry.compareTo(origins.get(other).entry) < 0;
  }
}

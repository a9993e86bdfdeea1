package io.quorate.simulation.model;

import static io.quorate.simulation.model.PartitionModel.STATIC_ROW;
import static io.quorate.simulation.model.RandomSchema.literal;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.Parts;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.simulation.model.PartitionModel.Cell;
import io.quorate.simulation.model.PartitionModel.Slot;
import io.quorate.simulation.model.RandomSchema.Column;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A query of one partition, and its check against a {@link PartitionModel}. */
public final class ModelRead {
  /** The time from the {@code now_in_seconds} of a write with a TTL to that of each read. */
  static final int AGE_SECONDS = 100;

  /**
   * @param list the column, if this selects a whole list
   * @param expected gives the literal of the value in a row
   */
  private record Selector(
      String cql, CqlType type, @Nullable Column list, IntFunction<String> expected) {}

  private final PartitionModel model;
  private final RandomSchema table;
  private final List<Selector> selectors = new ArrayList<>();
  private List<Integer> rows;
  private String from;

  private ModelRead(PartitionModel model) {
    this.model = model;
    table = model.table;
    rows = table.rows().stream().filter(model::exists).toList();
    from = table + " WHERE k = " + model.key;
    selectors.add(new Selector("k", table.key, null, _ -> model.key));
    for (int i = 0; i < table.clustering.size(); i++) {
      int column = i;
      selectors.add(
          new Selector(
              "c" + i,
              table.clustering.get(i),
              null,
              row -> row == STATIC_ROW ? "null" : table.clusteringValue(row, column)));
    }
  }

  /** Reads all known columns, forwards, backwards or as a scan. */
  public static ModelRead whole(PartitionModel model) {
    ModelRead read = new ModelRead(model);
    RandomSchema table = model.table;
    table.columns.stream().filter(model::knows).forEach(read::select);
    if (read.rows.isEmpty() && model.exists(STATIC_ROW)) {
      read.rows = List.of(STATIC_ROW);
    }
    int choice = table.random.nextInt(3);
    if (choice == 0) {
      read.from =
          "%s WHERE token(k) >= token(%2$s) AND token(k) <= token(%2$s)"
              .formatted(table, model.key);
    } else if (choice == 1 && !table.clustering.isEmpty()) {
      read.from += table.reversedOrder();
      read.rows = read.rows.reversed();
    }
    return read;
  }

  /** Reads one column or element, by the index, the view or the key of a row. */
  public static ModelRead part(PartitionModel model) {
    ModelRead read = new ModelRead(model);
    RandomSchema table = model.table;
    int choice = table.random.nextInt(3);
    boolean usesView = choice == 1 && !table.clustering.isEmpty();
    if (choice == 0) {
      Column indexed = table.columns.getFirst();
      String value = literal(indexed.type(), 1 + table.random.nextInt(3));
      read.from += " AND v0 = " + value;
      read.rows =
          read.rows.stream()
              .filter(row -> read.text(new Slot(row, indexed)).equals(value))
              .toList();
    } else {
      int row = table.any(table.rows());
      read.from =
          table
              + (usesView ? "_view" : "")
              + " WHERE k = "
              + model.key
              + table.prefix(row, table.clustering.size());
      read.rows = read.rows.contains(row) ? List.of(row) : List.of();
    }
    Column column = table.any(usesView ? table.regular() : table.columns);
    CqlType type = column.type();
    if (type.isMultiCell() && (type instanceof MapType || type instanceof SetType)) {
      int path = table.random.nextInt(RandomSchema.fewValues(type.parts().getFirst()));
      String element = column.name() + "[" + literal(type.parts().getFirst(), path) + "]";
      read.selectCell(element, type.parts().getLast(), column, path);
    } else {
      read.select(column);
    }
    return read;
  }

  private void select(Column column) {
    if (column.type().isMultiCell()) {
      selectors.add(
          new Selector(
              column.name(),
              column.type(),
              column.isList() ? column : null,
              row -> text(new Slot(row, column))));
    } else {
      selectCell(column.name(), column.type(), column, 0);
    }
  }

  private void selectCell(String cql, CqlType type, Column column, int path) {
    Function<Function<Cell, String>, IntFunction<String>> of =
        property -> row -> property(new Slot(row, column), path, property);
    selectors.add(new Selector(cql, type, null, of.apply(Cell::literal)));
    selectors.add(
        new Selector(
            "writetime(" + cql + ")",
            Scalar.BIGINT,
            null,
            of.apply(cell -> Long.toString(cell.micros()))));
    selectors.add(
        new Selector(
            "ttl(" + cql + ")",
            Scalar.INT,
            null,
            of.apply(cell ->
                cell.ttlSeconds() == 0
                    ? "null"
                    : Integer.toString(cell.ttlSeconds() - AGE_SECONDS))));
  }

  private String property(Slot slot, int path, Function<Cell, String> property) {
    return model.visible(slot).stream()
        .filter(cell -> cell.path() == path)
        .map(property)
        .findAny()
        .orElse("null");
  }

  private String text(Slot slot) {
    List<Cell> cells = model.visible(slot);
    CqlType type = slot.column().type();
    if (cells.isEmpty() || !type.isMultiCell()) {
      return property(slot, 0, Cell::literal);
    } else if (type instanceof ListType) {
      List<Integer> order = model.lastOrders.getOrDefault(slot, List.of());
      return cells.stream()
          .sorted(Comparator.comparingInt(cell -> order.indexOf(cell.path())))
          .map(Cell::literal)
          .toList()
          .toString();
    }
    Stream<String> parts =
        switch (type) {
          case UserType _ ->
              Stream.of(0, 1).map(i -> "f" + i + ": " + property(slot, i, Cell::literal));
          case MapType map ->
              cells.stream().map(cell -> literal(map.key(), cell.path()) + ": " + cell.literal());
          default -> cells.stream().map(Cell::literal);
        };
    return parts.collect(Collectors.joining(", ", "{", "}"));
  }

  public String cql() {
    return selectors.stream()
        .map(Selector::cql)
        .collect(Collectors.joining(", ", "SELECT ", " FROM " + from));
  }

  /** Returns what is wrong with an answer; null if it is right. */
  public @Nullable String mistake(List<List<byte @Nullable []>> answer) {
    if (answer.size() != rows.size()) {
      return "it has " + answer.size() + " rows instead of the rows " + rows;
    }
    for (int i = 0; i < rows.size(); i++) {
      for (int column = 0; column < selectors.size(); column++) {
        Selector selector = selectors.get(column);
        byte[] value = answer.get(i).get(column);
        String actual = ValueFormat.toCql(selector.type, value);
        if (selector.list != null
            && value != null
            && !learnOrder(new Slot(rows.get(i), selector.list), value)) {
          return selector.cql + " has the wrong order in row " + rows.get(i) + ": " + actual;
        }
        String expected = selector.expected.apply(rows.get(i));
        if (!actual.equals(expected)) {
          return "%s is %s in row %s, instead of %s"
              .formatted(selector.cql, actual, rows.get(i), expected);
        }
      }
    }
    return null;
  }

  /** Notes the order of a list. Returns false if the model does not allow it. */
  private boolean learnOrder(Slot slot, byte[] list) {
    List<Cell> cells = model.visible(slot);
    List<Integer> order = new ArrayList<>();
    for (byte[] element : Parts.split(slot.column().type(), list)) {
      for (Cell cell : cells) {
        if (cell.literal().equals(ValueFormat.toCql(cell.type(), element))) {
          if (order.stream().anyMatch(earlier -> model.precedes(slot, cell.path(), earlier))) {
            return false;
          }
          order.add(cell.path());
        }
      }
    }
    model.lastOrders.put(slot, order);
    return true;
  }
}

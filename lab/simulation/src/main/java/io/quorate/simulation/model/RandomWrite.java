package io.quorate.simulation.model;

import static io.quorate.simulation.model.RandomSchema.literal;

import io.quorate.environment.Randomness;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.simulation.model.PartitionModel.Cell;
import io.quorate.simulation.model.PartitionModel.Entry;
import io.quorate.simulation.model.PartitionModel.Origin;
import io.quorate.simulation.model.PartitionModel.Slot;
import io.quorate.simulation.model.RandomSchema.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A random statement, and its effects on a {@link PartitionModel}. */
public final class RandomWrite {
  private final PartitionModel model;
  private final RandomSchema table;
  private final Randomness random;
  private final int row;
  private final int ttlSeconds;

  /** Each takes the timestamp of the write. */
  private final List<LongConsumer> effects = new ArrayList<>();

  private final List<Slot> slots = new ArrayList<>();

  private boolean mayRead;
  private boolean mayAdd = true;
  private boolean readsList;
  private boolean addsToList;
  private String cql = "";

  private RandomWrite(PartitionModel model, int ttlSeconds) {
    this.model = model;
    this.table = model.table;
    this.random = table.random;
    this.row = random.nextInt(3) > 0 ? 0 : table.any(table.rows());
    this.ttlSeconds = ttlSeconds;
  }

  /**
   * Returns a write without a condition.
   *
   * @param mayRead whether it will find the lists as they were last read
   */
  public static RandomWrite plain(PartitionModel model, long micros, boolean mayRead) {
    Randomness random = model.table.random;
    // In Cassandra too, the tie of an expired and an expiring value depends on compaction.
    int ttlSeconds = micros % 2 == 0 ? PartitionModel.EXPIRED : 100_000 + random.nextInt(2);
    RandomWrite write = new RandomWrite(model, random.nextInt(4) == 0 ? ttlSeconds : 0);
    if (random.nextInt(8) == 0) {
      write.mayAdd = false;
      write.cql = "BEGIN BATCH %s; %s; APPLY BATCH".formatted(write.statement(), write.statement());
    } else {
      write.mayRead = mayRead && write.ttlSeconds == 0;
      write.cql = write.statement();
    }
    return write;
  }

  /** Returns a conditional update or a transaction, which is always applied. */
  public static RandomWrite serial(PartitionModel model) {
    RandomWrite write = new RandomWrite(model, 0);
    write.mayRead = true;
    String update = write.update(List.of(PartitionModel.STAMP));
    write.cql =
        write.random.nextInt(2) == 0
            ? update + " IF stamp != 99"
            : "BEGIN TRANSACTION " + update + "; COMMIT TRANSACTION";
    return write;
  }

  public String cql() {
    return cql;
  }

  /** Returns the query for the timestamp of a {@link #serial} write. */
  public String timestampQuery() {
    return "SELECT writetime(stamp) FROM " + table + where(true);
  }

  /** Returns how much earlier than each read this write takes place, by {@code now_in_seconds}. */
  public int ageSeconds() {
    return ttlSeconds == 0 ? 0 : ModelRead.AGE_SECONDS;
  }

  public boolean readsList() {
    return readsList;
  }

  public boolean isIdempotent() {
    return !readsList && !addsToList;
  }

  public void applyAt(long micros) {
    effects.forEach(effect -> effect.accept(micros));
  }

  /** Notes that this write of cells may take effect at any time, or never. */
  public void markUnknown() {
    model.unknown.addAll(slots);
  }

  private String statement() {
    return switch (random.nextInt(12)) {
      case 0 -> deleteRows();
      case 1, 2 -> deleteCells();
      case 3, 4, 5 -> insert();
      default -> update(List.of());
    };
  }

  private List<Column> someColumns() {
    Column certain = table.any(table.columns);
    return table.columns.stream()
        .filter(each -> each.equals(certain) || random.nextInt(2) == 0)
        .toList();
  }

  private String where(boolean namesRow) {
    return " WHERE k = " + model.key + table.prefix(row, namesRow ? table.clustering.size() : 0);
  }

  private String insert() {
    List<String> names = new ArrayList<>(table.keyNames());
    List<String> values = new ArrayList<>(List.of(model.key));
    for (int i = 0; i < table.clustering.size(); i++) {
      values.add(table.clusteringValue(row, i));
    }
    put(new Slot(row, PartitionModel.LIVENESS), 0, Scalar.INT, 0);
    for (Column column : someColumns()) {
      names.add(column.name());
      values.add(assign(new Slot(row, column)));
    }
    return "INSERT INTO %s (%s) VALUES (%s)%s"
        .formatted(table, String.join(", ", names), String.join(", ", values), usingTtl());
  }

  private String usingTtl() {
    return ttlSeconds == 0 ? "" : " USING TTL " + ttlSeconds;
  }

  private String update(List<Column> certain) {
    List<String> changes = new ArrayList<>();
    List<Column> columns = someColumns();
    columns.forEach(column -> changes.add(change(new Slot(row, column))));
    certain.forEach(
        each -> changes.add(each.name() + " = " + putAny(new Slot(row, each), 0, each.type())));
    boolean namesRow = !certain.isEmpty() || !columns.stream().allMatch(Column::isStatic);
    return "UPDATE " + table + usingTtl() + " SET " + String.join(", ", changes) + where(namesRow);
  }

  private String deleteCells() {
    Column column = table.any(table.columns);
    Slot slot = new Slot(row, column);
    Integer path = column.type().isMultiCell() && random.nextInt(3) > 0 ? anyPath(slot) : null;
    delete(slot, path);
    return "DELETE %s FROM %s%s"
        .formatted(
            path == null ? column.name() : element(slot, path), table, where(!column.isStatic()));
  }

  /** Deletes the partition, a row, the rows with a prefix, or a range. */
  private String deleteRows() {
    int length = random.nextInt(table.clustering.size() + 1);
    String where = where(false) + table.prefix(row, length);
    IntPredicate prefix = each -> each >= 0 && (each ^ row) % (1 << length) == 0;
    IntPredicate rows;
    if (length < table.clustering.size() && random.nextInt(3) > 0) {
      String operator = table.any(List.of("<", "<=", ">", ">="));
      int bound = table.any(table.rows());
      where += " AND c" + length + " " + operator + " " + table.clusteringValue(bound, length);
      rows =
          prefix.and(each -> {
            int order = ((each >> length) & 1) - ((bound >> length) & 1);
            return operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
          });
    } else {
      rows = length == 0 ? _ -> true : prefix;
    }
    effects.add(micros -> model.deleteRows(rows, micros));
    return "DELETE FROM " + table + where;
  }

  /** Returns an assignment of an UPDATE. */
  private String change(Slot slot) {
    String name = slot.column().name();
    CqlType type = slot.column().type();
    int choice = type.isMultiCell() ? random.nextInt(5) : 0;
    Integer path = choice > 2 ? anyPath(slot) : null;
    if (path != null) {
      return choice == 3 && !(type instanceof SetType)
          ? setElement(slot, path)
          : remove(slot, path);
    } else if (choice < 2 || type instanceof UserType || (type instanceof ListType && !mayAdd)) {
      return name + " = " + assign(slot);
    }
    addsToList |= type instanceof ListType;
    return type instanceof ListType && random.nextInt(2) == 0
        ? name + " = " + elements(slot, Entry.PREPENDED) + " + " + name
        : name + " = " + name + " + " + elements(slot, Entry.APPENDED);
  }

  /** Returns null for a list that is empty, or that this write must not read. */
  private @Nullable Integer anyPath(Slot slot) {
    if (!slot.column().isList()) {
      return random.nextInt(pathCount(slot.column().type()));
    }
    if (!mayRead || model.visible(slot).isEmpty()) {
      return null;
    }
    readsList = true;
    return table.any(model.visible(slot)).path();
  }

  private static int pathCount(CqlType type) {
    return type instanceof UserType ? 2 : RandomSchema.fewValues(type.parts().getFirst());
  }

  private String element(Slot slot, int path) {
    CqlType type = slot.column().type();
    return slot.column().name()
        + switch (type) {
          case UserType _ -> ".f" + path;
          case ListType _ ->
              "[" + model.lastOrders.getOrDefault(slot, List.of()).indexOf(path) + "]";
          default -> "[" + literal(type.parts().getFirst(), path) + "]";
        };
  }

  private String setElement(Slot slot, int path) {
    CqlType type = slot.column().type();
    String value =
        type instanceof ListType list
            ? put(slot, path, list.element(), unusedNumber(model.origins.get(path)))
            : putAny(slot, path, type.parts().get(type instanceof UserType ? path : 1));
    return element(slot, path) + " = " + value;
  }

  private String remove(Slot slot, int path) {
    CqlType type = slot.column().type();
    delete(slot, path);
    if (type instanceof UserType || (!(type instanceof SetType) && random.nextInt(3) == 0)) {
      return element(slot, path) + " = null";
    }
    String removed =
        type instanceof ListType
            ? model.visible(slot).stream()
                .filter(cell -> cell.path() == path)
                .map(Cell::literal)
                .collect(Collectors.joining("", "[", "]"))
            : "{" + literal(type.parts().getFirst(), path) + "}";
    return "%1$s = %1$s - %2$s".formatted(slot.column().name(), removed);
  }

  /** Returns a whole value. That of a collection deletes only the cells with lower timestamps. */
  private String assign(Slot slot) {
    slots.add(slot);
    boolean isNull = random.nextInt(8) == 0;
    if (slot.column().type().isMultiCell()) {
      effects.add(micros -> model.delete(slot, null, micros - 1));
      return isNull ? "null" : elements(slot, Entry.ASSIGNED);
    } else if (isNull) {
      delete(slot, null);
      return "null";
    }
    return putAny(slot, 0, slot.column().type());
  }

  private String elements(Slot slot, Entry entry) {
    CqlType type = slot.column().type();
    CqlType first = type.parts().getFirst();
    Origin origin = new Origin(entry, model.origins.size());
    List<String> parts = new ArrayList<>();
    int certain = random.nextInt(pathCount(type));
    for (int path = 0; path < pathCount(type); path++) {
      if (path == certain || random.nextInt(2) == 0) {
        parts.add(
            switch (type) {
              case UserType _ -> "f" + path + ": " + putAny(slot, path, type.parts().get(path));
              case MapType map -> literal(first, path) + ": " + putAny(slot, path, map.value());
              case SetType _ -> put(slot, path, first, path);
              default -> {
                int number = unusedNumber(origin);
                yield put(slot, number, first, number);
              }
            });
      }
    }
    return type instanceof ListType ? parts.toString() : "{" + String.join(", ", parts) + "}";
  }

  private int unusedNumber(Origin origin) {
    model.origins.add(origin);
    return model.origins.size() - 1;
  }

  private String putAny(Slot slot, int path, CqlType type) {
    return put(slot, path, type, random.nextInt(RandomSchema.fewValues(type)));
  }

  private String put(Slot slot, int path, CqlType type, int value) {
    slots.add(slot);
    effects.add(micros -> model.put(slot, new Cell(path, type, value, micros, ttlSeconds)));
    return literal(type, value);
  }

  private void delete(Slot slot, @Nullable Integer path) {
    slots.add(slot);
    effects.add(micros -> model.delete(slot, path, micros));
  }
}

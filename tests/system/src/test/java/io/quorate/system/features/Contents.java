package io.quorate.system.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a client can read of {@link EveryFeature}. Cells are named by table, primary key
 * and column. The names of key columns and of fields are left out, since they can be changed.
 *
 * @param schema the statements of {@code DESCRIBE SCHEMA}
 * @param tables their quoted names, with the keyspace
 * @param values the cells that are not null, and the results of the searches
 * @param expiries of each cell with a TTL, and of each such element of a collection
 */
public record Contents(
    List<String> schema,
    List<String> tables,
    Map<String, String> values,
    Map<String, String> writeTimes,
    Map<String, Expiry> expiries) {

  /** The seconds since 1970 between which a cell expires. The query takes some time. */
  public record Expiry(long earliest, long latest) {}

  /** Reads all tables and runs the searches. At level ONE, a read repairs nothing. */
  public static Contents of(Session session, ConsistencyLevel level) {
    return of(session, level, EveryFeature.SEARCHES);
  }

  public static Contents of(Session session, ConsistencyLevel level, List<String> searches) {
    Contents contents = withoutSearches(session, level);
    for (String search : searches) {
      Set<String> rows = new TreeSet<>();
      session
          .execute(Statement.of(search).withConsistency(level))
          .forEach(row -> rows.add("" + row));
      assertThat(rows).as(search).isNotEmpty();
      contents.values.put(search, rows.toString());
    }
    return contents;
  }

  public static Contents withoutSearches(Session session, ConsistencyLevel level) {
    Contents contents =
        new Contents(
            new ArrayList<>(),
            new ArrayList<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());
    for (Row object : session.execute("DESCRIBE SCHEMA")) {
      contents.schema.add(text(object, "create_statement"));
      if (text(object, "type").equals("table")) {
        contents.tables.add(text(object, "keyspace_name") + "." + text(object, "name"));
      }
    }
    contents.tables.forEach(table -> contents.read(session, table, level));
    return contents;
  }

  private static String text(Row row, String column) {
    return Objects.requireNonNull(row.getString(column));
  }

  private static String name(Row column) {
    return Identifiers.quoteIfNeeded(text(column, "column_name"));
  }

  private void read(Session session, String table, ConsistencyLevel level) {
    List<Row> keys = new ArrayList<>();
    List<Row> others = new ArrayList<>();
    session
        .execute(
            "SELECT * FROM system_schema.columns WHERE keyspace_name = ? AND table_name = ?",
            (Object[]) table.replace("\"", "").split("\\."))
        .forEach(column -> (column.getInt("position") < 0 ? others : keys).add(column));
    keys.sort(
        Comparator.<Row, Boolean>comparing(key -> text(key, "kind").equals("clustering"))
            .thenComparingInt(key -> key.getInt("position")));
    List<String> selected = new ArrayList<>(keys.stream().map(Contents::name).toList());
    for (Row column : others) {
      selected.add("%1$s, writetime(%1$s), ttl(%1$s)".formatted(name(column)));
    }
    String query = "SELECT " + String.join(", ", selected) + " FROM " + table;
    long before = System.currentTimeMillis() / 1000;
    List<Row> rows = new ArrayList<>();
    session.execute(Statement.of(query).withConsistency(level)).forEach(rows::add);
    long after = System.currentTimeMillis() / 1000;
    for (Row row : rows) {
      StringBuilder key = new StringBuilder(table);
      for (int i = 0; i < keys.size(); i++) {
        key.append(' ').append(hex(row, i));
      }
      assertThat(values.put(key.toString(), "a row")).isNull();
      for (int i = 0; i < others.size(); i++) {
        int at = keys.size() + 3 * i;
        if (!row.isNull(at)) {
          String cell = key + " " + name(others.get(i));
          values.put(cell, hex(row, at));
          writeTimes.put(cell, numbers(row.value(at + 1)).toString());
          numbers(row.value(at + 2))
              .forEach((part, ttl) ->
                  expiries.put(cell + " " + part, new Expiry(before + ttl, after + ttl)));
        }
      }
    }
  }

  /** Returns the numbers that are not null by their position: one, or one for each element. */
  private static Map<Integer, Long> numbers(@Nullable Object value) {
    List<?> all = value instanceof List<?> list ? list : value == null ? List.of() : List.of(value);
    Map<Integer, Long> numbers = new TreeMap<>();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i) instanceof Number number) {
        numbers.put(i, number.longValue());
      }
    }
    return numbers;
  }

  private static String hex(Row row, int column) {
    return hex(row.columns().get(column).type(), row.bytes(column));
  }

  /** Returns the exact bytes of each scalar. Null fields at the end of a value are left out. */
  private static String hex(CqlType type, byte @Nullable [] value) {
    if (value == null || type instanceof CqlType.Scalar) {
      return value == null ? "null" : "0x" + HexFormat.of().formatHex(value);
    }
    List<String> parts = new ArrayList<>();
    for (byte[] part : Parts.split(type, value)) {
      parts.add(hex(type.parts().get(parts.size() % type.parts().size()), part));
    }
    while (!parts.isEmpty() && parts.getLast().equals("null")) {
      parts.removeLast();
    }
    return parts.toString();
  }

  /** Leaves out the cells of the tables whose names begin with a prefix. */
  public Contents without(String prefix) {
    for (Map<String, ?> cells : List.of(values, writeTimes, expiries)) {
      cells.keySet().removeIf(cell -> cell.startsWith(prefix));
    }
    return this;
  }

  /** Corrects the expiries that were read from nodes whose clocks are behind. */
  public Contents fromClocksBehindBy(long seconds) {
    expiries.replaceAll((_, at) -> new Expiry(at.earliest - seconds, at.latest - seconds));
    return this;
  }

  /** Checks the values alone. */
  public void assertSameValuesAs(Contents expected) {
    assertThat(expected.values).as("cells to compare").isNotEmpty();
    assertThat(differences(expected.values, values)).as("values").isEmpty();
  }

  /** Checks values, write times and TTLs. */
  public void assertSameRowsAs(Contents expected) {
    assertSameRowsAs(expected, 0);
  }

  /** Like {@link #assertSameRowsAs}, for a copy by CQL. The guide allows its TTLs three seconds. */
  public void assertIsMigrated(Contents source) {
    assertSameRowsAs(source, 3);
  }

  private void assertSameRowsAs(Contents expected, int driftSeconds) {
    assertSameValuesAs(expected);
    assertThat(differences(expected.writeTimes, writeTimes)).as("write times").isEmpty();
    assertThat(expiries.keySet()).as("cells with a TTL").isEqualTo(expected.expiries.keySet());
    expiries.forEach((cell, expiry) -> {
      Expiry other = Objects.requireNonNull(expected.expiries.get(cell));
      // One second more, since the clock of the cluster can be slightly ahead.
      assertThat(expiry.earliest).as(cell).isLessThanOrEqualTo(other.latest + driftSeconds + 1);
      assertThat(expiry.latest).as(cell).isGreaterThanOrEqualTo(other.earliest - driftSeconds - 1);
    });
  }

  private static String differences(Map<String, String> expected, Map<String, String> found) {
    Set<String> cells = new TreeSet<>(expected.keySet());
    cells.addAll(found.keySet());
    return cells.stream()
        .filter(cell -> !Objects.equals(expected.get(cell), found.get(cell)))
        .limit(30)
        .map(cell -> "%s: %s, not %s".formatted(cell, found.get(cell), expected.get(cell)))
        .collect(Collectors.joining("\n"));
  }
}

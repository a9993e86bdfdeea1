package io.quorate.system.migration;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The schema and the cells of some keyspaces, as Apache's Java driver reads them. It shares no code
 * with {@code quorate migrate}, so it can judge that command.
 */
final class DriverView {
  /** A TTL has whole seconds, and is counted again on its way to the other cluster. */
  private static final long EXPIRY_TOLERANCE_SECONDS = 3;

  private static final long NEVER = 0;

  private static final List<String> SCHEMA_QUERIES =
      List.of(
          "type_name, field_names, field_types FROM system_schema.types",
          "table_name, column_name, kind, position, clustering_order, type FROM system_schema.columns",
          "table_name, column_name, function_name, function_argument_values FROM system_schema.column_masks",
          "table_name, index_name, kind, options FROM system_schema.indexes",
          "table_name, comment, default_time_to_live, gc_grace_seconds, caching, read_repair FROM system_schema.tables");

  private final SortedSet<String> schema = new TreeSet<>();

  /** By table, primary key and column. Each row also has an entry without a column. */
  private final SortedMap<String, Cell> cells = new TreeMap<>();

  /** The lists have an entry for each element of a collection. They are empty for counters. */
  private record Cell(String value, List<?> writeTimes, List<Long> expirySeconds) {}

  DriverView(CqlSession session, List<String> keyspaces) {
    for (String keyspace : keyspaces) {
      for (String query : SCHEMA_QUERIES) {
        session
            .execute("SELECT " + query + " WHERE keyspace_name = ?", keyspace)
            .forEach(row -> schema.add(keyspace + " " + row.getFormattedContents()));
      }
      session
          .execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", keyspace)
          .forEach(row -> read(session, keyspace, Objects.requireNonNull(row.getString(0))));
    }
  }

  private void read(CqlSession session, String keyspace, String table) {
    List<String> selected = new ArrayList<>();
    List<String> columns = new ArrayList<>();
    boolean hasCounters = false;
    for (Row column :
        session.execute(
            "SELECT column_name, kind, type FROM system_schema.columns WHERE keyspace_name = ? AND table_name = ?",
            keyspace,
            table)) {
      boolean isKey = List.of("partition_key", "clustering").contains(column.getString("kind"));
      (isKey ? selected : columns).add(quote(Objects.requireNonNull(column.getString(0))));
      hasCounters |= "counter".equals(column.getString("type"));
    }
    int keyCount = selected.size();
    for (String column : columns) {
      selected.add(hasCounters ? column : "%1$s, writetime(%1$s), ttl(%1$s)".formatted(column));
    }
    String query =
        "SELECT %s, to_unix_timestamp(now()) FROM %s.%s"
            .formatted(String.join(", ", selected), quote(keyspace), quote(table));

    for (Row row : session.execute(query)) {
      long nowSeconds = row.getLong(row.size() - 1) / 1000;
      String place =
          keyspace + "." + table + IntStream.range(0, keyCount).mapToObj(i -> hex(row, i)).toList();
      cells.put(place, new Cell("row", List.of(), List.of()));
      int i = keyCount;
      for (String column : columns) {
        String value = hex(row, i++);
        List<?> writeTimes = hasCounters ? List.of() : elements(row.getObject(i++));
        List<?> ttls = hasCounters ? List.of() : elements(row.getObject(i++));
        List<Long> expiries =
            ttls.stream().map(ttl -> ttl == null ? NEVER : nowSeconds + (Integer) ttl).toList();
        cells.put(place + " " + column, new Cell(value, writeTimes, expiries));
      }
    }
  }

  private static String quote(String name) {
    return CqlIdentifier.fromInternal(name).asCql(false);
  }

  private static String hex(Row row, int column) {
    ByteBuffer bytes = row.getBytesUnsafe(column);
    return bytes == null ? "null" : ByteUtils.toHexString(bytes);
  }

  private static List<?> elements(@Nullable Object value) {
    return value instanceof List<?> list ? list : Collections.singletonList(value);
  }

  /** Returns the number of rows and of their columns. */
  int size() {
    return cells.size();
  }

  /** Returns a line for each difference. It begins with the kind: schema, value, time or ttl. */
  List<String> differences(DriverView other) {
    List<String> lines = new ArrayList<>();
    schema.stream()
        .filter(each -> !other.schema.contains(each))
        .forEach(each -> lines.add("schema lacks " + each));
    other.schema.stream()
        .filter(each -> !schema.contains(each))
        .forEach(each -> lines.add("schema has " + each));
    Map<String, Cell> rest = new TreeMap<>(other.cells);
    cells.forEach((place, own) -> {
      Cell found = rest.remove(place);
      if (found == null || !own.value().equals(found.value())) {
        lines.add("value " + place + ": " + own + ", " + found);
      } else if (!own.writeTimes().equals(found.writeTimes())) {
        lines.add("time " + place + ": " + own + ", " + found);
      } else if (!expireTogether(own.expirySeconds(), found.expirySeconds())) {
        lines.add("ttl " + place + ": " + own + ", " + found);
      }
    });
    rest.forEach((place, found) -> lines.add("value " + place + ": null, " + found));
    return lines;
  }

  private static boolean expireTogether(List<Long> left, List<Long> right) {
    return left.size() == right.size()
        && IntStream.range(0, left.size())
            .allMatch(i -> Math.abs(left.get(i) - right.get(i)) <= EXPIRY_TOLERANCE_SECONDS);
  }
}

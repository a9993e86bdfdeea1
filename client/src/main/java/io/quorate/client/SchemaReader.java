package io.quorate.client;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Reads a {@link KeyspaceSchema} from the tables of {@code system_schema}. */
final class SchemaReader {
  /** The keys come first. The other columns have the position -1, and stay sorted by name. */
  private static final Comparator<Row> COLUMN_ORDER =
      Comparator.<Row, ColumnKind>comparing(
              row -> row.getInt("position") < 0 ? ColumnKind.REGULAR : kind(row))
          .thenComparingInt(row -> row.getInt("position"));

  private SchemaReader() {}

  static CompletableFuture<Optional<KeyspaceSchema>> read(Session session, String keyspace) {
    CompletableFuture<List<Row>> own = rows(session, "keyspaces", keyspace);
    CompletableFuture<List<Row>> columns = rows(session, "columns", keyspace);
    CompletableFuture<List<Row>> indexes = rows(session, "indexes", keyspace);
    CompletableFuture<List<Row>> types = rows(session, "types", keyspace);
    return CompletableFuture.allOf(own, columns, indexes, types)
        .thenApply(all ->
            own.join().stream()
                .findFirst()
                .map(row ->
                    new KeyspaceSchema(
                        keyspace,
                        Map.copyOf(row.getMap("replication", String.class, String.class)),
                        tables(columns.join(), indexes.join()),
                        types(types.join()))));
  }

  private static CompletableFuture<List<Row>> rows(Session session, String table, String keyspace) {
    String query = "SELECT * FROM system_schema." + table + " WHERE keyspace_name = ?";
    List<Row> rows = new ArrayList<>();
    return session
        .executeAsync(Statement.of(query, keyspace).withConsistency(ConsistencyLevel.ONE))
        .thenCompose(page -> page.forEachAsync(rows::add))
        .thenApply(count -> rows);
  }

  private static Map<String, TableSchema> tables(List<Row> columns, List<Row> indexes) {
    Map<String, List<Row>> indexesByTable = byTable(indexes);
    Map<String, TableSchema> tables = new TreeMap<>();
    byTable(columns)
        .forEach((name, rows) ->
            tables.put(
                name,
                new TableSchema(
                    name,
                    rows.stream().sorted(COLUMN_ORDER).map(SchemaReader::column).toList(),
                    targets(indexesByTable.getOrDefault(name, List.of())))));
    return Collections.unmodifiableMap(tables);
  }

  private static Map<String, List<Row>> byTable(List<Row> rows) {
    return rows.stream().collect(Collectors.groupingBy(row -> text(row, "table_name")));
  }

  private static ColumnSchema column(Row row) {
    boolean isDescending = text(row, "clustering_order").equals("desc");
    return new ColumnSchema(text(row, "column_name"), text(row, "type"), kind(row), isDescending);
  }

  private static ColumnKind kind(Row row) {
    return ColumnKind.valueOf(text(row, "kind").toUpperCase(Locale.ROOT));
  }

  private static Map<String, String> targets(List<Row> indexes) {
    Map<String, String> targets = new TreeMap<>();
    for (Row row : indexes) {
      Map<String, String> options = row.getMap("options", String.class, String.class);
      targets.put(text(row, "index_name"), options.getOrDefault("target", ""));
    }
    return Collections.unmodifiableMap(targets);
  }

  private static Map<String, Map<String, String>> types(List<Row> rows) {
    Map<String, Map<String, String>> types = new TreeMap<>();
    for (Row row : rows) {
      Iterator<String> fieldTypes = row.getList("field_types", String.class).iterator();
      Map<String, String> fields = new LinkedHashMap<>();
      row.getList("field_names", String.class).forEach(name -> fields.put(name, fieldTypes.next()));
      types.put(text(row, "type_name"), Collections.unmodifiableMap(fields));
    }
    return Collections.unmodifiableMap(types);
  }

  private static String text(Row row, String column) {
    return Objects.requireNonNull(row.getString(column), column);
  }
}

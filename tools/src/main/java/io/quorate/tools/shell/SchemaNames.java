package io.quorate.tools.shell;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.TableName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The names of keyspaces, tables, columns and user types, for completion. Immutable after reading.
 *
 * @param tables by keyspace and table: the names of the columns
 * @param types by keyspace: the names of the user types
 * @param views by keyspace: the names of the materialized views, which are among the tables too
 */
record SchemaNames(
    Map<String, Map<String, Collection<String>>> tables,
    Map<String, Collection<String>> types,
    Map<String, Collection<String>> views) {

  static final SchemaNames NONE = new SchemaNames(Map.of(), Map.of(), Map.of());

  /** A larger schema is completed in part, so that it does not fill the memory. */
  private static final int MAX_COLUMNS = 200_000;

  static SchemaNames read(Session session) {
    Map<String, Map<String, Collection<String>>> tables = new TreeMap<>();
    for (Row row : rows(session, "SELECT keyspace_name FROM system_schema.keyspaces")) {
      tables.put(text(row, "keyspace_name"), new TreeMap<>());
    }
    String columns =
        "SELECT keyspace_name, table_name, column_name FROM system_schema.columns LIMIT ";
    for (Row row : rows(session, columns + MAX_COLUMNS)) {
      tables
          .computeIfAbsent(text(row, "keyspace_name"), name -> new TreeMap<>())
          .computeIfAbsent(text(row, "table_name"), name -> new TreeSet<>())
          .add(text(row, "column_name"));
    }
    return new SchemaNames(tables, names(session, "type"), names(session, "view"));
  }

  private static Map<String, Collection<String>> names(Session session, String kind) {
    Map<String, Collection<String>> names = new TreeMap<>();
    String query = "SELECT keyspace_name, %1$s_name FROM system_schema.%1$ss".formatted(kind);
    for (Row row : rows(session, query)) {
      names
          .computeIfAbsent(text(row, "keyspace_name"), name -> new TreeSet<>())
          .add(text(row, kind + "_name"));
    }
    return names;
  }

  private static Iterable<Row> rows(Session session, String query) {
    return session.execute(Statement.of(query).withConsistency(ConsistencyLevel.ONE));
  }

  private static String text(Row row, String column) {
    return String.valueOf(row.value(column));
  }

  /** Returns the keyspaces as CQL text. */
  List<String> keyspaces() {
    return quoted(tables.keySet());
  }

  /** Returns the tables of a keyspace as CQL text. */
  List<String> tables(String keyspace) {
    return quoted(tables.getOrDefault(keyspace, Map.of()).keySet());
  }

  /** Returns the materialized views of a keyspace as CQL text. */
  List<String> views(String keyspace) {
    return quoted(views.getOrDefault(keyspace, List.of()));
  }

  /** Returns the columns of a table as CQL text. */
  List<String> columns(TableName table) {
    return quoted(
        tables.getOrDefault(table.keyspace(), Map.of()).getOrDefault(table.table(), List.of()));
  }

  /** Returns the user types of a keyspace as CQL text. */
  List<String> types(String keyspace) {
    return quoted(types.getOrDefault(keyspace, List.of()));
  }

  private static List<String> quoted(Collection<String> names) {
    return names.stream().map(Identifiers::quoteIfNeeded).toList();
  }
}

package io.quorate.tools.copy;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.client.WholeRows.Selectors;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TableName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A column of a table that is copied or compared. */
public record CopyColumn(String name, Kind kind, String type, boolean isDescending) {
  /** The kinds of columns, in the order of files. */
  public enum Kind {
    PARTITION_KEY,
    CLUSTERING,
    STATIC,
    REGULAR,

    /** A column of a file that is not imported. */
    SKIPPED
  }

  static CopyColumn skipped(String name) {
    return new CopyColumn(name, Kind.SKIPPED, "", false);
  }

  /** Like {@link #of}, but fails if there is no such table. */
  static List<CopyColumn> ofExisting(TableName table, Session session) {
    List<CopyColumn> columns = of(table, session);
    if (columns.isEmpty()) {
      throw new CommandFailed("there is no table " + table);
    }
    return columns;
  }

  /**
   * Returns the columns of a table, in the order that files of cqlsh have by default: the partition
   * key, the clustering columns, and the others by name.
   */
  public static List<CopyColumn> of(TableName table, Session session) {
    List<Row> rows = rows("* FROM system_schema.columns", table, session);
    rows.sort(
        Comparator.<Row, Kind>comparing(row -> isKey(row) ? kind(row) : Kind.REGULAR)
            .thenComparingInt(row -> isKey(row) ? row.getInt("position") : 0)
            .thenComparing(row -> text(row, "column_name")));
    return rows.stream()
        .map(row ->
            new CopyColumn(
                text(row, "column_name"),
                kind(row),
                text(row, "type"),
                text(row, "clustering_order").equals("desc")))
        .toList();
  }

  /** Returns the names of the columns that have constraints. Other servers do not show them. */
  static Set<String> withConstraints(TableName table, Session session) {
    try {
      return rows("column_name FROM system_views.column_constraints", table, session).stream()
          .map(row -> text(row, "column_name"))
          .collect(Collectors.toSet());
    } catch (ServerException refused) {
      if (refused.code() != ErrorCode.INVALID) {
        throw refused;
      }
      return Set.of();
    }
  }

  private static List<Row> rows(String selection, TableName table, Session session) {
    String query =
        "SELECT %s WHERE keyspace_name = '%s' AND table_name = '%s'"
            .formatted(
                selection, table.keyspace().replace("'", "''"), table.table().replace("'", "''"));
    List<Row> rows = new ArrayList<>();
    session.execute(Statement.of(query).withConsistency(ConsistencyLevel.ONE)).forEach(rows::add);
    return rows;
  }

  private static Kind kind(Row row) {
    return Kind.valueOf(text(row, "kind").toUpperCase(Locale.ROOT));
  }

  private static boolean isKey(Row row) {
    return kind(row).compareTo(Kind.CLUSTERING) <= 0;
  }

  private static String text(Row row, String column) {
    return String.valueOf(row.value(column));
  }

  /**
   * Chooses columns by name.
   *
   * @param names all columns if this is empty
   * @param skipped the names that are not imported. The table need not have them
   */
  static List<CopyColumn> choose(
      List<CopyColumn> columns, List<String> names, List<String> skipped) {
    Map<String, CopyColumn> byName = new LinkedHashMap<>();
    columns.forEach(column -> byName.put(column.name(), column));
    List<String> wanted = names.isEmpty() ? List.copyOf(byName.keySet()) : names;
    for (String name : skipped) {
      if (!wanted.contains(name)) {
        throw new CommandFailed("SKIPCOLS names " + name + ", which is not a column of the file");
      }
      byName.put(name, skipped(name));
    }
    List<CopyColumn> chosen = new ArrayList<>();
    for (String name : wanted) {
      CopyColumn column = byName.get(name);
      if (column == null) {
        throw new CommandFailed("the table has no column " + name);
      }
      chosen.add(column);
    }
    if (chosen.stream().allMatch(column -> column.kind() == Kind.SKIPPED)) {
      throw new CommandFailed("SKIPCOLS leaves no column to import");
    }
    return chosen;
  }

  boolean isCounter() {
    return type.equals("counter");
  }

  /** Returns whether this is a column of the primary key with a type of text. */
  boolean isTextKey() {
    return isKey() && (type.equals("text") || type.equals("ascii"));
  }

  public boolean isKey() {
    return kind == Kind.PARTITION_KEY || kind == Kind.CLUSTERING;
  }

  /** Returns the name as CQL text. */
  String cql() {
    return Identifiers.quoteIfNeeded(name);
  }

  /** Returns the names of the columns of one kind, as CQL text. */
  public static List<String> names(List<CopyColumn> columns, Kind kind) {
    return columns.stream().filter(each -> each.kind == kind).map(CopyColumn::cql).toList();
  }

  /**
   * @param format selects this column, such as {@code ttl(%s)}
   */
  public Selectors selectors(String format) {
    return new Selectors(ColumnKind.valueOf(kind.name()), format.formatted(cql()));
  }
}

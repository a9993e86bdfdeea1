package io.quorate.migrate.rows;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.migrate.schema.CqlWords;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The columns of a table that both clusters have. Immutable.
 *
 * @param name with the keyspace, quoted as CQL needs it
 */
public record TableLayout(
    String name,
    List<Column> partitionKey,
    List<Column> clustering,
    List<Column> statics,
    List<Column> regular) {

  /**
   * @param name quoted as CQL needs it
   */
  public record Column(String name, CqlType type, boolean isDescending) {
    boolean isCounter() {
      return type == CqlType.Scalar.COUNTER;
    }

    /** Returns whether each element is a cell that is appended to the others. */
    boolean isList() {
      return type.isMultiCell() && type.kind() == CqlType.Kind.LIST;
    }
  }

  /** Reads the layout of a table from a cluster. */
  public static TableLayout read(Session session, String keyspace, TableSchema table) {
    String name = CqlWords.name(keyspace, table.name());
    // The schema has types as text. An answer has them with the fields of their user types, but
    // does not say which are frozen.
    Statement none =
        Statement.of("SELECT * FROM " + name + " WHERE " + token(table) + " > ?", Long.MAX_VALUE);
    Map<String, CqlType> types = new HashMap<>();
    session.execute(none).columns().forEach(column -> types.put(column.name(), column.type()));
    Map<ColumnKind, List<Column>> kinds = new EnumMap<>(ColumnKind.class);
    for (ColumnSchema column : table.columns()) {
      CqlType type = Objects.requireNonNull(types.get(column.name()));
      kinds
          .computeIfAbsent(column.kind(), _ -> new ArrayList<>())
          .add(
              new Column(
                  Identifiers.quoteIfNeeded(column.name()),
                  column.type().startsWith("frozen<") ? type.freeze() : thaw(type),
                  column.isDescending()));
    }
    return new TableLayout(
        name,
        kinds.getOrDefault(ColumnKind.PARTITION_KEY, List.of()),
        kinds.getOrDefault(ColumnKind.CLUSTERING, List.of()),
        kinds.getOrDefault(ColumnKind.STATIC, List.of()),
        kinds.getOrDefault(ColumnKind.REGULAR, List.of()));
  }

  private static String token(TableSchema table) {
    return table.partitionKey().stream()
        .map(column -> Identifiers.quoteIfNeeded(column.name()))
        .collect(Collectors.joining(", ", "token(", ")"));
  }

  private static CqlType thaw(CqlType type) {
    return switch (type.freeze()) {
      case CqlType.ListType list -> new CqlType.ListType(list.element(), false);
      case CqlType.SetType set -> new CqlType.SetType(set.element(), false);
      case CqlType.MapType map -> new CqlType.MapType(map.key(), map.value(), false);
      case CqlType.UserType user ->
          new CqlType.UserType(
              user.keyspace(), user.name(), user.fieldNames(), user.fieldTypes(), false);
      case CqlType other -> other;
    };
  }

  /** Returns the columns of the primary key of a static or a regular row. */
  List<Column> keyColumns(boolean isStatic) {
    return isStatic
        ? partitionKey
        : Stream.concat(partitionKey.stream(), clustering.stream()).toList();
  }

  /** Returns the other columns of such a row. */
  List<Column> cellColumns(boolean isStatic) {
    return isStatic ? statics : regular;
  }

  public boolean hasCounters() {
    return Stream.concat(statics.stream(), regular.stream()).anyMatch(Column::isCounter);
  }

  /** Returns {@code a = ? AND b = ?} for the primary key of a static or a regular row. */
  String where(boolean isStatic) {
    return keyColumns(isStatic).stream()
        .map(column -> column.name() + " = ?")
        .collect(Collectors.joining(" AND "));
  }

  static String names(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.joining(", "));
  }
}

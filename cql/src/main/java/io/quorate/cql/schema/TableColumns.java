package io.quorate.cql.schema;

import io.quorate.cql.expression.Masks;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.StoredValues;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.TypeSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Computes the columns for CREATE TABLE and ALTER TABLE. Stateless. */
final class TableColumns {
  private TableColumns() {}

  static List<ColumnMetadata> of(
      ParsedStatement.CreateTable create, String keyspace, TypeParser.UserTypes userTypes) {
    Map<String, CqlType> types = new LinkedHashMap<>();
    Map<String, Boolean> statics = new LinkedHashMap<>();
    String table = create.table().name();
    long size = 0;
    for (ParsedStatement.ColumnDefinition column : create.columns()) {
      CqlType type = TypeParser.parse(column.type(), userTypes);
      size += TypeSize.of(type);
      SchemaLimits.checkSize("Table " + keyspace + "." + table, size);
      SchemaLimits.checkDepth("Table " + keyspace + "." + table, TypeSize.depth(type));
      if (types.put(column.name(), type) != null) {
        throw RequestException.invalid(
            "Duplicate column '" + column.name() + "' declaration for table '" + table + "'");
      }
      statics.put(column.name(), column.isStatic());
    }
    checkPrimaryKey(create);
    Map<String, Boolean> descending = clusteringOrder(create);
    List<ColumnMetadata> columns = new ArrayList<>();
    for (int i = 0; i < create.partitionKey().size(); i++) {
      String name = create.partitionKey().get(i);
      columns.add(key(name, Kind.PARTITION_KEY, i, false, types, statics, columns.size(), table));
    }
    for (int i = 0; i < create.clustering().size(); i++) {
      String name = create.clustering().get(i);
      boolean isDescending = descending.getOrDefault(name, false);
      columns.add(
          key(name, Kind.CLUSTERING, i, isDescending, types, statics, columns.size(), table));
    }
    if (types.containsValue(Scalar.COUNTER)
        && types.values().stream().anyMatch(type -> type != Scalar.COUNTER)) {
      throw RequestException.invalid(
          "Cannot mix counter and non counter columns in the same table");
    }
    boolean hasClustering = !create.clustering().isEmpty();
    types.forEach((name, type) -> {
      boolean isStatic = statics.getOrDefault(name, false);
      if (isStatic && !hasClustering) {
        throw RequestException.invalid(
            "Static columns are only useful (and thus allowed) if the table has at least one"
                + " clustering column");
      }
      columns.add(
          new ColumnMetadata(
              name, type, isStatic ? Kind.STATIC : Kind.REGULAR, -1, false, columns.size()));
    });
    Map<String, ParsedStatement.ColumnDefinition> written = new HashMap<>();
    create.columns().forEach(column -> written.put(column.name(), column));
    columns.replaceAll(column ->
        withClauses(column, Objects.requireNonNull(written.get(column.name())), userTypes));
    return columns;
  }

  /** Returns a new column with its mask and its constraints. */
  private static ColumnMetadata withClauses(
      ColumnMetadata column,
      ParsedStatement.ColumnDefinition written,
      TypeParser.UserTypes userTypes) {
    return ConstraintDefinitions.constrained(
        column.withMask(Masks.ofColumn(written.mask(), column, userTypes)), written.constraints());
  }

  private static void checkPrimaryKey(ParsedStatement.CreateTable create) {
    String table = create.table().name();
    if (create.primaryKeyCount() != 1) {
      throw RequestException.invalid(
          (create.primaryKeyCount() == 0
                  ? "No PRIMARY KEY specifed"
                  : "Multiple PRIMARY KEY specified")
              + " for table '"
              + table
              + "' (exactly one required)");
    }
    Set<String> seen = new HashSet<>();
    for (List<String> names : List.of(create.partitionKey(), create.clustering())) {
      for (String name : names) {
        if (!seen.add(name)) {
          throw RequestException.invalid(
              "Duplicate column '" + name + "' in PRIMARY KEY clause for table '" + table + "'");
        }
      }
    }
  }

  private static Map<String, Boolean> clusteringOrder(ParsedStatement.CreateTable create) {
    Map<String, Boolean> descending = new LinkedHashMap<>();
    for (ParsedStatement.Ordering ordering : create.clusteringOrder()) {
      if (descending.put(ordering.column(), ordering.descending()) != null) {
        throw RequestException.invalid(
            "Duplicate column '%s' in CLUSTERING ORDER BY clause for table '%s'"
                .formatted(ordering.column(), create.table().name()));
      }
    }
    Set<String> others = new LinkedHashSet<>(descending.keySet());
    create.clustering().forEach(others::remove);
    if (!others.isEmpty()) {
      throw RequestException.invalid(
          "Only clustering key columns can be defined in CLUSTERING ORDER directive: "
              + others
              + " are not clustering columns");
    }
    if (!descending.isEmpty()) {
      List<String> ordered = List.copyOf(descending.keySet());
      for (int i = 0; i < ordered.size(); i++) {
        if (!descending.containsKey(create.clustering().get(i))) {
          throw RequestException.invalid(
              "Missing CLUSTERING ORDER for column " + create.clustering().get(i));
        }
        if (!ordered.get(i).equals(create.clustering().get(i))) {
          throw RequestException.invalid(
              "The order of columns in the CLUSTERING ORDER directive must match that of the"
                  + " clustering columns ("
                  + create.clustering().get(i)
                  + " must appear before "
                  + ordered.get(i)
                  + ")");
        }
      }
    }
    return descending;
  }

  private static ColumnMetadata key(
      String name,
      Kind kind,
      int position,
      boolean descending,
      Map<String, CqlType> types,
      Map<String, Boolean> statics,
      int id,
      String table) {
    CqlType type = types.remove(name);
    if (type == null) {
      throw RequestException.invalid(
          "Unknown column '" + name + "' referenced in PRIMARY KEY for table '" + table + "'");
    }
    if (type.isMultiCell()) {
      throw RequestException.invalid(
          "Invalid non-frozen "
              + (type instanceof UserType user
                  ? "user-defined type \"" + user.keyspace() + "." + user + "\""
                  : "collection type " + type)
              + " for PRIMARY KEY column '"
              + name
              + "'");
    }
    if (type == Scalar.COUNTER) {
      throw RequestException.invalid(
          "counter type is not supported for PRIMARY KEY column '" + name + "'");
    }
    if (type.mentions(Scalar.DURATION)) {
      throw RequestException.invalid(
          "duration type is not supported for PRIMARY KEY column '" + name + "'");
    }
    if (statics.getOrDefault(name, false)) {
      throw RequestException.invalid(
          "Static column '" + name + "' cannot be part of the PRIMARY KEY");
    }
    return new ColumnMetadata(name, type, kind, position, descending, id);
  }

  /** Adds columns to a table. A column that was dropped shows the values written after the drop. */
  static TableMetadata added(
      TableMetadata before, ParsedStatement.AddColumns add, TypeParser.UserTypes userTypes) {
    TableMetadata after = before;
    long size = before.columns().stream().mapToLong(column -> TypeSize.of(column.type())).sum();
    for (ParsedStatement.ColumnDefinition column : add.columns()) {
      if (after.column(column.name()) != null) {
        if (add.ifNotExists()) {
          continue;
        }
        throw RequestException.invalid("Column with name '" + column.name() + "' already exists");
      }
      CqlType type = TypeParser.parse(column.type(), userTypes);
      size += TypeSize.of(type);
      SchemaLimits.checkSize("Table " + before, size);
      SchemaLimits.checkDepth("Table " + before, TypeSize.depth(type));
      if (before.isCounter() != (type == Scalar.COUNTER)) {
        throw RequestException.config(
            before
                + ": Cannot have a "
                + (before.isCounter() ? "non counter" : "counter")
                + " column (\""
                + column.name()
                + "\") in a "
                + (before.isCounter() ? "counter" : "non counter")
                + " table");
      }
      if (column.isStatic() && before.clustering().isEmpty()) {
        throw RequestException.invalid(
            "Static columns are only useful (and thus allowed) if the table has at least one"
                + " clustering column");
      }
      Kind kind = column.isStatic() ? Kind.STATIC : Kind.REGULAR;
      TableMetadata.DroppedColumn dropped = before.dropped(column.name());
      if (dropped != null) {
        checkCompatible(dropped.column(), type, kind);
        if (before.isCounter()) {
          throw RequestException.invalid(
              "Cannot re-add previously dropped counter column " + column.name());
        }
      }
      after =
          dropped != null
              ? after.withColumnAgain(dropped, type)
              : after.withColumn(column.name(), type, kind);
      if (column.mask() != null || !column.constraints().isEmpty()) {
        after =
            altered(after, column.name(), false, added -> withClauses(added, column, userTypes));
      }
    }
    return after;
  }

  /** Changes the mask or the constraints of a column. */
  static TableMetadata altered(
      TableMetadata before, String name, boolean ifExists, UnaryOperator<ColumnMetadata> change) {
    ColumnMetadata column = before.column(name);
    if (column == null) {
      if (ifExists) {
        return before;
      }
      throw RequestException.invalid(
          "Column with name '%s' doesn't exist on table '%s'".formatted(name, before.name()));
    }
    List<ColumnMetadata> columns = new ArrayList<>(before.columns());
    columns.set(columns.indexOf(column), change.apply(column));
    return before.withColumns(columns);
  }

  private static void checkCompatible(ColumnMetadata dropped, CqlType type, Kind kind) {
    if (dropped.kind() != kind) {
      throw RequestException.invalid(
          "Cannot re-add previously dropped column '"
              + dropped.name()
              + "' of kind "
              + kind
              + ", incompatible with previous kind "
              + dropped.kind());
    }
    if (!StoredValues.canBeRead(dropped.type(), type)) {
      throw RequestException.invalid(
          "Cannot add a column '"
              + dropped.name()
              + "' of type "
              + type
              + ", incompatible with previously dropped column '"
              + dropped.name()
              + "' of type "
              + dropped.type());
    }
  }

  /**
   * Drops columns of a table.
   *
   * @param droppedAtMicros the time up to which the cells of the columns are hidden
   */
  static TableMetadata dropped(
      TableMetadata before, ParsedStatement.DropColumns drop, long droppedAtMicros) {
    TableMetadata after = before;
    for (String name : new LinkedHashSet<>(drop.columns())) {
      ColumnMetadata column = after.column(name);
      if (column == null) {
        if (drop.ifExists()) {
          continue;
        }
        throw RequestException.invalid(
            "Column "
                + name
                + " was not found in table '"
                + before.keyspace()
                + "."
                + before.name()
                + "'");
      }
      if (column.isPrimaryKey()) {
        throw RequestException.invalid("Cannot drop PRIMARY KEY column " + name);
      }
      IndexDefinitions.refuseIfIndexed(before, column, "Cannot drop");
      if (!before.views().isEmpty()) {
        throw RequestException.invalid(
            "Cannot drop column %s on base table %s with materialized views"
                .formatted(name, before.name()));
      }
      after = after.withoutColumn(column, droppedAtMicros);
    }
    return after;
  }

  static TableMetadata renamed(TableMetadata before, ParsedStatement.RenameColumns rename) {
    TableMetadata after = before;
    for (ParsedStatement.Renaming renaming : rename.renamings()) {
      if (rename.ifExists() && after.column(renaming.from()) == null) {
        continue;
      }
      ColumnMetadata column = Schema.column(after, renaming.from());
      if (!column.isPrimaryKey()) {
        throw RequestException.invalid("Cannot rename non PRIMARY KEY column " + renaming.from());
      }
      if (after.column(renaming.to()) != null) {
        throw RequestException.invalid(
            "Cannot rename column %s to %s in table '%s'; another column with that name already exists"
                .formatted(renaming.from(), renaming.to(), before));
      }
      IndexDefinitions.refuseIfIndexed(after, column, "Can't rename");
      List<ColumnMetadata> columns = new ArrayList<>(after.columns());
      columns.set(columns.indexOf(column), column.withName(renaming.to()));
      after = after.withColumns(columns);
    }
    return after;
  }

  /** Returns the columns of a table for a new table, with the user types of its keyspace. */
  static List<ColumnMetadata> copied(
      TableMetadata source, KeyspaceMetadata from, KeyspaceMetadata to) {
    for (UserType type : from.types().values()) {
      if (source.columns().stream().anyMatch(column -> column.type().mentions(type))) {
        checkSameType(type, to);
      }
    }
    List<ColumnMetadata> columns = new ArrayList<>();
    for (ColumnMetadata each : source.columns()) {
      CqlType type = TypeParser.parse(each.type().toString(), (keyspace, name) -> to.type(name));
      columns.add(
          new ColumnMetadata(
                  each.name(),
                  type,
                  each.kind(),
                  each.position(),
                  each.descending(),
                  columns.size())
              .withMask(each.mask())
              .withConstraints(each.constraints()));
    }
    return columns;
  }

  private static void checkSameType(UserType type, KeyspaceMetadata to) {
    UserType other = to.type(type.name());
    if (other == null) {
      throw RequestException.invalid(
          "UDTs %s do not exist in target keyspace '%s'.".formatted(type.name(), to.name()));
    }
    if (!other.fieldNames().equals(type.fieldNames())
        || !other.fieldTypes().toString().equals(type.fieldTypes().toString())) {
      throw RequestException.invalid(
          "Target keyspace '%s' has same UDT name '%s' as source keyspace '%s' but with different structure."
              .formatted(to.name(), type.name(), type.keyspace()));
    }
  }
}

package io.quorate.cql.schema;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.KeyspaceMetadata;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.coordinator.metadata.TableMetadata.DroppedColumn;
import io.quorate.cql.expression.Masks;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import io.quorate.protocol.types.InvalidTypeException;
import io.quorate.protocol.types.TypeParser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Exports the schema as CQL statements. They recreate it in any cluster in such a way that stored
 * rows can be read. Stored rows identify columns by id, so each column must get its old id again.
 *
 * <p>Ids are assigned in the order of the columns and never reused. Therefore the script creates
 * each table with a column for every id that was ever assigned. It then drops the columns that were
 * dropped, with the original timestamp, and adds them again if the table has them now.
 */
public final class SchemaScript {
  private SchemaScript() {}

  /** Returns the statements, each with a semicolon, separated by empty lines. */
  public static String of(Collection<KeyspaceMetadata> keyspaces) {
    return of(keyspaces, table -> true);
  }

  /**
   * Exports keyspaces with their types and some of their tables.
   *
   * @param wanted selects the tables
   */
  public static String of(Collection<KeyspaceMetadata> keyspaces, Predicate<TableMetadata> wanted) {
    List<String> statements = new ArrayList<>();
    for (KeyspaceMetadata keyspace : keyspaces) {
      Descriptions.createKeyspace(keyspace).forEach(statements::add);
      keyspace.tables().values().stream()
          .filter(wanted)
          .forEach(table -> addTable(keyspace, table, statements));
    }
    return String.join("\n\n", statements) + "\n";
  }

  private static void addTable(
      KeyspaceMetadata keyspace, TableMetadata table, List<String> statements) {
    Map<Integer, DroppedColumn> dropped = new HashMap<>();
    for (DroppedColumn column : table.dropped()) {
      ColumnMetadata other = table.column(column.column().name());
      boolean isFree = other == null || other.id() == column.column().id();
      if (isFree && isKnown(column.column().type(), keyspace)) {
        dropped.put(column.column().id(), column);
      }
    }
    List<ColumnMetadata> first = new ArrayList<>();
    List<String> changes = new ArrayList<>();
    for (int id = 0; id < table.nextColumnId(); id++) {
      ColumnMetadata now = table.column(id);
      DroppedColumn before = dropped.get(id);
      if (before != null) {
        first.add(before.column());
        changes.add(drop(table, before));
        if (now != null) {
          changes.add(add(table, now));
        }
      } else if (now != null) {
        first.add(now);
      } else {
        ColumnMetadata placeholder = placeholder(table, id);
        first.add(placeholder);
        changes.add(drop(table, placeholder) + ";");
      }
    }
    statements.add(Descriptions.createTable(table, first));
    statements.addAll(changes);
    table.indexes().forEach(index -> statements.add(Descriptions.createIndex(table, index)));
  }

  /** Returns whether all user types within a type still exist. */
  private static boolean isKnown(CqlType type, KeyspaceMetadata keyspace) {
    try {
      TypeParser.parse(type.toString(), (ofKeyspace, name) -> keyspace.type(name));
      return true;
    } catch (InvalidTypeException e) {
      return false;
    }
  }

  /** A placeholder for an id whose column is unknown, or whose name is used by another column. */
  private static ColumnMetadata placeholder(TableMetadata table, int id) {
    StringBuilder name = new StringBuilder("dropped_" + id);
    while (table.column(name.toString()) != null || table.dropped(name.toString()) != null) {
      name.append('_');
    }
    return new ColumnMetadata(
        name.toString(), CqlType.Scalar.INT, ColumnMetadata.Kind.REGULAR, -1, false, id);
  }

  static String drop(TableMetadata table, DroppedColumn column) {
    return drop(table, column.column()) + " USING TIMESTAMP " + column.droppedAtMicros() + ";";
  }

  private static String drop(TableMetadata table, ColumnMetadata column) {
    return alter(table) + " DROP " + Identifiers.quoteIfNeeded(column.name());
  }

  static String add(TableMetadata table, ColumnMetadata column) {
    return alter(table)
        + " ADD "
        + Identifiers.quoteIfNeeded(column.name())
        + " "
        + column.type()
        + (column.kind() == ColumnMetadata.Kind.STATIC ? " static" : "")
        + (column.mask() == null ? "" : " " + Masks.clause(column.mask(), column.type()))
        + ";";
  }

  private static String alter(TableMetadata table) {
    return "ALTER TABLE "
        + Identifiers.quoteIfNeeded(table.keyspace())
        + "."
        + Identifiers.quoteIfNeeded(table.name());
  }
}

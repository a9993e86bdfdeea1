package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives the schema of a backup other names. The IDs of tables and columns stay, so the rows of the
 * backup fit the result.
 */
public final class Renaming {
  private Renaming() {}

  /**
   * Returns a keyspace under another name.
   *
   * @param onlyTable the name of its only table, which takes along just the types that it uses;
   *     null if the whole keyspace is meant
   * @param tableName the new name of that table; null to keep it
   */
  public static KeyspaceMetadata keyspace(
      KeyspaceMetadata saved, String name, @Nullable String onlyTable, @Nullable String tableName) {
    SortedMap<String, TableMetadata> tables = new TreeMap<>();
    Set<String> usedTypes = new HashSet<>();
    for (TableMetadata table : saved.tables().values()) {
      TableMetadata renamed = table(table, name, tableName);
      tables.put(renamed.name(), renamed);
      for (ColumnMetadata column : table.columns()) {
        UserTypes.in(column.type()).forEach(type -> usedTypes.add(type.name()));
      }
    }
    SortedMap<String, UserType> types = new TreeMap<>(saved.types());
    types.keySet().removeIf(type -> onlyTable != null && !usedTypes.contains(type));
    types.replaceAll((typeName, type) -> (UserType) moved(type, name));
    return new KeyspaceMetadata(
            name, saved.replication(), saved.durableWrites(), saved.commitLogSync())
        .with(tables, types)
        .withAnnotations(saved.annotations().mapped(key -> key(key, onlyTable, tableName)));
  }

  /** A single table does not take along the texts of its keyspace. */
  private static Annotations.@Nullable Key key(
      Annotations.Key saved, @Nullable String onlyTable, @Nullable String tableName) {
    if (onlyTable == null || saved.target().whole() == Annotations.Target.TYPE) {
      return saved;
    }
    return saved.object().equals(onlyTable)
        ? saved.named(tableName == null ? onlyTable : tableName, saved.part())
        : null;
  }

  /**
   * Returns a table in another keyspace, or under another name.
   *
   * @param name null to keep it. A new name is put in front of the names of the indexes and views,
   *     which must be unique in a keyspace
   */
  public static TableMetadata table(TableMetadata saved, String keyspace, @Nullable String name) {
    String newName = name == null ? saved.name() : name;
    return new TableMetadata(
            saved.id(),
            keyspace,
            newName,
            saved.columns().stream().map(column -> moved(column, keyspace)).toList(),
            saved.dropped().stream()
                .map(drop ->
                    new TableMetadata.DroppedColumn(
                        moved(drop.column(), keyspace), drop.droppedAtMicros()))
                .toList(),
            saved.nextColumnId(),
            saved.options(),
            saved.indexes().stream()
                .map(index ->
                    newName.equals(saved.name())
                        ? index
                        : index.withName(newName + "_" + index.name()))
                .toList())
        .storedAs(saved.id(), saved.publicId())
        .withViews(
            saved.viewDefinitions().stream()
                .map(view ->
                    newName.equals(saved.name())
                        ? view
                        : view.named(view.id(), newName + "_" + view.name()))
                .toList());
  }

  private static ColumnMetadata moved(ColumnMetadata column, String keyspace) {
    return column.withType(moved(column.type(), keyspace));
  }

  private static CqlType moved(CqlType type, String keyspace) {
    return UserTypes.replace(
        type,
        user ->
            new UserType(
                keyspace,
                user.name(),
                user.fieldNames(),
                user.fieldTypes().stream().map(field -> moved(field, keyspace)).toList(),
                user.isFrozen()));
  }
}

package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace with its tables and types, sorted by name. Immutable.
 *
 * @param durableWrites true if writes go to the commit log
 * @param commitLogSync when writes are acknowledged, if they go to the commit log
 * @param truncations epoch of the last truncation by table ID
 * @param typeEpochs epoch of the creation by the name of a type. It tells a type that was altered
 *     from one that was created again
 */
public record KeyspaceMetadata(
    String name,
    Replication replication,
    boolean durableWrites,
    SyncMode commitLogSync,
    SortedMap<String, TableMetadata> tables,
    SortedMap<String, UserType> types,
    SortedMap<UUID, Long> truncations,
    SortedMap<String, Long> typeEpochs,
    Annotations annotations) {

  public KeyspaceMetadata {
    tables = Persistent.map(tables);
    types = Persistent.map(types);
    truncations = Persistent.map(truncations);
    typeEpochs = Persistent.map(typeEpochs);
  }

  public KeyspaceMetadata(String name, Replication replication, boolean durableWrites) {
    this(name, replication, durableWrites, SyncMode.DEFAULT);
  }

  public KeyspaceMetadata(
      String name, Replication replication, boolean durableWrites, SyncMode commitLogSync) {
    this(
        name,
        replication,
        durableWrites,
        commitLogSync,
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        Annotations.NONE);
  }

  public @Nullable TableMetadata table(String tableName) {
    return tables.get(tableName);
  }

  /** Returns a materialized view of one of the tables; null if there is no such view. */
  public @Nullable TableMetadata view(String viewName) {
    for (TableMetadata table : tables.values()) {
      TableMetadata view = table.views().isEmpty() ? null : table.view(viewName);
      if (view != null) {
        return view;
      }
    }
    return null;
  }

  /** Returns whether a table or a materialized view has a name. */
  public boolean hasTableOrView(String wanted) {
    return table(wanted) != null || view(wanted) != null;
  }

  /** Returns the materialized views of all tables, sorted by name. */
  public List<TableMetadata> views() {
    List<TableMetadata> views = new ArrayList<>();
    for (TableMetadata table : tables.values()) {
      if (!table.views().isEmpty()) { // each schema change asks, and most tables have none
        views.addAll(table.views());
      }
    }
    views.sort(Comparator.comparing(TableMetadata::name));
    return views;
  }

  /** Returns the table that has a secondary index; null if there is no such index. */
  public @Nullable TableMetadata tableOfIndex(String index) {
    return tables.values().stream()
        .filter(each -> each.index(index) != null)
        .findAny()
        .orElse(null);
  }

  public @Nullable UserType type(String typeName) {
    return types.get(typeName);
  }

  /**
   * Returns the tables and views that prevent a user type from getting a new field: those with the
   * type in their partition key, whose bytes determine the location of a row.
   */
  public List<TableMetadata> tablesBlockingNewField(UserType type) {
    return Stream.concat(tables.values().stream(), views().stream())
        .filter(
            table -> table.partitionKey().stream().anyMatch(column -> column.type().mentions(type)))
        .toList();
  }

  public KeyspaceMetadata with(TableMetadata table) {
    return with(Persistent.map(tables).plus(table.name(), table), types);
  }

  public KeyspaceMetadata withoutTable(String tableName) {
    TableMetadata gone = tables.get(tableName);
    if (gone == null) {
      return this;
    }
    return with(Persistent.map(tables).minus(tableName), types)
        .withTruncations(Persistent.map(truncations).minus(gone.id()));
  }

  public KeyspaceMetadata withNewType(UserType type, long epoch) {
    return with(
        tables,
        Persistent.map(types).plus(type.name(), type),
        truncations,
        Persistent.map(typeEpochs).plus(type.name(), epoch));
  }

  public KeyspaceMetadata withoutType(String typeName) {
    return with(
        tables,
        Persistent.map(types).minus(typeName),
        truncations,
        Persistent.map(typeEpochs).minus(typeName));
  }

  public KeyspaceMetadata withTruncations(SortedMap<UUID, Long> others) {
    return with(tables, types, others, typeEpochs);
  }

  public KeyspaceMetadata withReplication(Replication other) {
    return withOptions(other, durableWrites, commitLogSync);
  }

  public KeyspaceMetadata withOptions(Replication other, boolean isDurable, SyncMode sync) {
    return new KeyspaceMetadata(
        name, other, isDurable, sync, tables, types, truncations, typeEpochs, annotations);
  }

  public KeyspaceMetadata withAnnotations(Annotations others) {
    return new KeyspaceMetadata(
        name,
        replication,
        durableWrites,
        commitLogSync,
        tables,
        types,
        truncations,
        typeEpochs,
        others);
  }

  public KeyspaceMetadata truncated(UUID table, long epoch) {
    return withTruncations(Persistent.map(truncations).plus(table, epoch));
  }

  /** Returns this keyspace with other tables and types. */
  public KeyspaceMetadata with(
      SortedMap<String, TableMetadata> newTables, SortedMap<String, UserType> newTypes) {
    return with(newTables, newTypes, truncations, typeEpochs);
  }

  private KeyspaceMetadata with(
      SortedMap<String, TableMetadata> tables,
      SortedMap<String, UserType> types,
      SortedMap<UUID, Long> truncations,
      SortedMap<String, Long> typeEpochs) {
    return new KeyspaceMetadata(
        name,
        replication,
        durableWrites,
        commitLogSync,
        tables,
        types,
        truncations,
        typeEpochs,
        annotations);
  }

  /** Returns an empty keyspace with the name and the options of this one. */
  public KeyspaceMetadata onlyOptions() {
    return onlyOptions(name);
  }

  /** Returns an empty keyspace with another name, and the options of this one. */
  public KeyspaceMetadata onlyOptions(String newName) {
    return new KeyspaceMetadata(newName, replication, durableWrites, commitLogSync);
  }
}

package io.quorate.client;

import java.util.List;
import java.util.Map;

/**
 * The definitions of a keyspace, as {@link Session#schema} has read them. Names have no quotes.
 * Types are CQL text, such as {@code frozen<list<int>>}. Immutable.
 *
 * @param replication the options of {@code WITH replication}
 * @param tables the tables by name
 * @param types the user types by name. Each has the types of its fields, in their order
 */
public record KeyspaceSchema(
    String name,
    Map<String, String> replication,
    Map<String, TableSchema> tables,
    Map<String, Map<String, String>> types) {

  /**
   * The definition of a table.
   *
   * @param columns the partition key, the clustering columns, and then the others by name
   * @param indexes the target of each index by its name, such as {@code keys(tags)}
   */
  public record TableSchema(String name, List<ColumnSchema> columns, Map<String, String> indexes) {
    /** The columns of the partition key, in order. */
    public List<ColumnSchema> partitionKey() {
      return columns.stream().filter(each -> each.kind() == ColumnKind.PARTITION_KEY).toList();
    }

    /** The clustering columns, in order. */
    public List<ColumnSchema> clustering() {
      return columns.stream().filter(each -> each.kind() == ColumnKind.CLUSTERING).toList();
    }
  }

  /**
   * The definition of a column.
   *
   * @param isDescending true for a clustering column with the order {@code DESC}
   */
  public record ColumnSchema(String name, String type, ColumnKind kind, boolean isDescending) {}

  /** The part that a column plays in its table. */
  public enum ColumnKind {
    PARTITION_KEY,
    CLUSTERING,
    STATIC,
    REGULAR
  }
}

package io.quorate.migrate.schema;

import io.quorate.client.KeyspaceSchema.ColumnKind;
import io.quorate.client.KeyspaceSchema.ColumnSchema;
import io.quorate.client.KeyspaceSchema.TableSchema;
import io.quorate.migrate.schema.Catalog.Entry;
import io.quorate.protocol.types.Identifiers;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table or view as CQL shows it: without the hidden columns of {@code COMPACT STORAGE}.
 * Immutable.
 */
public final class TableDefinition {
  private final Entry row;
  private final List<ColumnSchema> columns;
  private final List<Entry> masks;

  /** Takes its rows in {@code tables} or {@code views}, {@code columns} and the masks. */
  TableDefinition(Entry row, List<Entry> columnRows, List<Entry> masks) {
    this.row = row;
    this.masks = masks;
    this.columns =
        visible(
            columnRows.stream()
                .sorted(
                    Comparator.comparing(TableDefinition::kind)
                        .thenComparingLong(column -> column.number("position"))
                        .thenComparing(column -> column.text("column_name")))
                .map(column ->
                    new ColumnSchema(
                        column.text("column_name"),
                        column.text("type"),
                        kind(column),
                        column.text("clustering_order").equalsIgnoreCase("desc")))
                .toList());
  }

  private static ColumnKind kind(Entry column) {
    return ColumnKind.valueOf(column.text("kind").toUpperCase(Locale.ROOT));
  }

  /**
   * A compact table without clustering is stored with static columns, beside a hidden clustering
   * column and a hidden value. One with only a primary key has a hidden value of the type {@code
   * empty}.
   */
  private List<ColumnSchema> visible(List<ColumnSchema> stored) {
    if (isStaticCompact() && stored.stream().anyMatch(each -> each.kind() == ColumnKind.STATIC)) {
      return stored.stream()
          .filter(
              each -> each.kind() == ColumnKind.PARTITION_KEY || each.kind() == ColumnKind.STATIC)
          .map(each ->
              each.kind() == ColumnKind.STATIC
                  ? new ColumnSchema(each.name(), each.type(), ColumnKind.REGULAR, false)
                  : each)
          .toList();
    }
    return stored.stream().filter(each -> !(isCompact() && each.type().equals("empty"))).toList();
  }

  boolean hasFlag(String flag) {
    return row.texts("flags").contains(flag);
  }

  private boolean isView() {
    return !row.text("view_name").isEmpty();
  }

  boolean isCompact() {
    return !isView() && (hasFlag("dense") || !hasFlag("compound"));
  }

  boolean isStaticCompact() {
    return isCompact() && !hasFlag("dense");
  }

  public String keyspace() {
    return row.keyspace();
  }

  public String name() {
    return row.text(isView() ? "view_name" : "table_name");
  }

  public String id() {
    return row.text("id");
  }

  public TableSchema schema() {
    return new TableSchema(name(), columns, Map.of());
  }

  /** Returns the row of {@code system_schema.tables}, which has the options. */
  Entry row() {
    return row;
  }

  public String quoted() {
    return CqlWords.name(keyspace(), name());
  }

  List<ColumnSchema> columns() {
    return columns;
  }

  Optional<ColumnSchema> column(String name) {
    return columns.stream().filter(column -> column.name().equals(name)).findFirst();
  }

  List<ColumnSchema> primaryKey() {
    return Stream.concat(schema().partitionKey().stream(), schema().clustering().stream()).toList();
  }

  boolean hasMasks() {
    return !masks.isEmpty();
  }

  Optional<Entry> mask(ColumnSchema column) {
    return masks.stream()
        .filter(mask -> mask.text("column_name").equals(column.name()))
        .findFirst();
  }

  /** Returns a text such as {@code ((a, b), c)}. */
  String keyText() {
    List<ColumnSchema> partitionKey = schema().partitionKey();
    String first = partitionKey.size() == 1 ? names(partitionKey) : "(" + names(partitionKey) + ")";
    List<ColumnSchema> clustering = schema().clustering();
    return "(" + first + (clustering.isEmpty() ? "" : ", " + names(clustering)) + ")";
  }

  static String names(List<ColumnSchema> columns) {
    return columns.stream()
        .map(column -> Identifiers.quoteIfNeeded(column.name()))
        .collect(Collectors.joining(", "));
  }

  /** Returns the name without quotes, such as {@code shop.orders}. */
  @Override
  public String toString() {
    return keyspace() + "." + name();
  }
}

package io.quorate.metadata.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A materialized view, as {@code CREATE MATERIALIZED VIEW} has defined it. A view stores no rows:
 * it is a part of its table, and names the columns of the table by their IDs.
 *
 * @param name unique among the tables and views of its keyspace
 * @param descending the clustering columns whose greatest value comes first
 * @param selected the columns after {@code SELECT}; empty for {@code *}
 * @param options they are shown, but have no effect: those of the table apply
 */
public record ViewMetadata(
    UUID id,
    String name,
    List<Integer> partitionKey,
    List<Integer> clustering,
    List<Integer> descending,
    List<Integer> selected,
    List<ViewRestriction> where,
    TableOptions options) {

  /** The greatest number of views of one table. */
  public static final int MAX_PER_TABLE = 100;

  public ViewMetadata {
    partitionKey = List.copyOf(partitionKey);
    clustering = List.copyOf(clustering);
    descending = descending.stream().sorted().toList();
    selected = selected.stream().distinct().sorted().toList();
    where = List.copyOf(where);
  }

  public static ColumnMetadata column(TableMetadata table, int id) {
    ColumnMetadata column = id < 0 ? null : table.column(id);
    if (column == null) {
      throw new IllegalArgumentException("a view needs column " + id + " of " + table);
    }
    return column;
  }

  /** Returns whether the view has all regular columns, also those that are added later. */
  public boolean includesAllColumns() {
    return selected.isEmpty();
  }

  /** Returns the columns of the view, with the names, types and masks that its table has. */
  List<ColumnMetadata> columns(TableMetadata table) {
    List<ColumnMetadata> columns = new ArrayList<>();
    for (int i = 0; i < partitionKey.size(); i++) {
      columns.add(asKey(column(table, partitionKey.get(i)), ColumnMetadata.Kind.PARTITION_KEY, i));
    }
    for (int i = 0; i < clustering.size(); i++) {
      columns.add(asKey(column(table, clustering.get(i)), ColumnMetadata.Kind.CLUSTERING, i));
    }
    for (ColumnMetadata column : table.columns()) {
      if (column.kind() == ColumnMetadata.Kind.REGULAR
          && (includesAllColumns() || Collections.binarySearch(selected, column.id()) >= 0)
          && !partitionKey.contains(column.id())
          && !clustering.contains(column.id())) {
        columns.add(column);
      }
    }
    return columns;
  }

  private ColumnMetadata asKey(ColumnMetadata column, ColumnMetadata.Kind kind, int position) {
    boolean isDescending = descending.contains(column.id());
    return new ColumnMetadata(
            column.name(), column.type(), kind, position, isDescending, column.id())
        .withMask(column.mask());
  }

  /** Returns the text after {@code WHERE}. */
  public String whereClause(TableMetadata table) {
    return where.stream().map(each -> each.toCql(table)).collect(Collectors.joining(" AND "));
  }

  public ViewMetadata withOptions(TableOptions other) {
    return new ViewMetadata(id, name, partitionKey, clustering, descending, selected, where, other);
  }

  public ViewMetadata named(UUID otherId, String otherName) {
    return new ViewMetadata(
        otherId, otherName, partitionKey, clustering, descending, selected, where, options);
  }

  /** Returns the same view of a table whose columns have other IDs. */
  public ViewMetadata withColumnIds(UnaryOperator<Integer> ids) {
    UnaryOperator<List<Integer>> mapped = list -> list.stream().map(ids).toList();
    return new ViewMetadata(
        id,
        name,
        mapped.apply(partitionKey),
        mapped.apply(clustering),
        mapped.apply(descending),
        mapped.apply(selected),
        where.stream()
            .map(each ->
                new ViewRestriction(
                    each.form(),
                    mapped.apply(each.columnIds()),
                    each.comparison(),
                    each.text(),
                    each.values()))
            .toList(),
        options);
  }
}

package io.quorate.cql;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.parser.Selector;
import io.quorate.cql.parser.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@code GROUP BY} clause. A group consists of the rows with equal first columns of the primary
 * key. These rows are stored one after the other, so only one group is in memory. Immutable.
 *
 * @param slots the slots of these columns
 */
record Grouping(List<Integer> slots) {

  /**
   * Checks the clause. It may leave out columns that have only one value.
   *
   * @throws RequestException with the same message as in Cassandra
   */
  static Grouping of(
      TableMetadata table,
      Statement.Select select,
      Restrictions restrictions,
      RowBuffer.Layout layout) {
    List<ColumnMetadata> key = new ArrayList<>(table.partitionKey());
    key.addAll(table.clustering());
    int length = 0;
    for (Selector selector : select.groupBy()) {
      int position = key.indexOf(keyColumn(table, selector));
      if (position < length
          || !key.subList(length, position).stream().allMatch(restrictions::fixes)) {
        throw RequestException.invalid(
            "Group by currently only support groups of columns following their declared order in"
                + " the PRIMARY KEY");
      }
      length = position + 1;
    }
    if (length < table.partitionKey().size()) {
      throw RequestException.invalid(
          "Group by is not supported on only a part of the partition key");
    }
    if (length > table.partitionKey().size() && select.distinct()) {
      throw RequestException.invalid(
          "Grouping on clustering columns is not allowed for SELECT DISTINCT queries");
    }
    return new Grouping(key.subList(0, length).stream().map(layout::slot).toList());
  }

  private static ColumnMetadata keyColumn(TableMetadata table, Selector selector) {
    if (!(selector instanceof Selector.Column name)) {
      throw RequestException.notYet("GROUP BY " + selector);
    }
    ColumnMetadata column = RestrictionAnalyzer.column(table, name.name());
    if (!column.isPrimaryKey()) {
      throw RequestException.invalid(
          "Group by is currently only supported on the columns of the PRIMARY KEY, got "
              + column.name());
    }
    return column;
  }
}

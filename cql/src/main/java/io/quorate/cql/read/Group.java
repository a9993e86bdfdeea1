package io.quorate.cql.read;

import io.quorate.cql.expression.Aggregate;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.Selection;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.KeyForms;
import java.util.Arrays;
import java.util.List;

/** The aggregates of the rows of one group so far. Owned by its execution. */
final class Group {
  private final List<ColumnValue> columns;
  private final long token;
  private final byte[][] key;
  private final List<Aggregate.State> aggregates;

  /** Begins the group of a row, but does not add the row. */
  Group(Grouping grouping, Selection selection, RowBuffer first) {
    this.columns = grouping.key();
    this.token = first.token;
    this.key = columns.stream().map(column -> column.bytes(first)).toArray(byte[][]::new);
    this.aggregates = selection.beginAggregates();
  }

  boolean includes(RowBuffer row) {
    for (int i = 0; i < key.length; i++) {
      boolean isEqual =
          columns.get(i) instanceof ColumnValue.Plain plain
              ? row.has(plain.slot(), key[i])
              : Arrays.equals(columns.get(i).bytes(row), key[i]);
      if (!isEqual && !(row.token == token && isAnotherForm(i, row))) {
        return false;
      }
    }
    return true;
  }

  /** Within one partition, 2.5 and 2.50 are the same key. */
  private boolean isAnotherForm(int column, RowBuffer row) {
    CqlType type = columns.get(column).type();
    byte[] value = KeyForms.hasSeveral(type) ? columns.get(column).bytes(row) : null;
    if (value == null || key[column] == null) {
      return false;
    }
    row.work().expects(type, value);
    return ByteComparable.compare(type, value, key[column]) == 0;
  }

  /** Adds a row. Returns the estimated size of this group. */
  long add(RowBuffer row) {
    return Aggregate.add(aggregates, row);
  }

  /** Returns the row from which the selected columns are computed. */
  RowBuffer results(ExecutionContext context) {
    return Aggregate.results(aggregates, context);
  }
}

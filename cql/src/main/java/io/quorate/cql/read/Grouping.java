package io.quorate.cql.read;

import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.ColumnValueBuilder;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.where.Restrictions;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A {@code GROUP BY} clause. A group consists of the rows with equal first columns of the primary
 * key. These rows are stored one after the other, so only one group is in memory. Immutable.
 *
 * <p>The last column may be the argument of a function that keeps the order, such as {@code
 * floor(time, 1h)}.
 *
 * @param key the values that are equal in all rows of a group
 */
record Grouping(List<ColumnValue> key) {
  private static final Set<String> MONOTONIC =
      Set.of(
          "floor",
          "to_date",
          "todate",
          "to_timestamp",
          "totimestamp",
          "to_unix_timestamp",
          "tounixtimestamp");

  /**
   * Checks the clause. It may leave out columns that have only one value.
   *
   * @throws RequestException with the same message as in Cassandra
   */
  static Grouping of(
      TableMetadata table,
      ParsedStatement.Select select,
      Restrictions restrictions,
      RowBuffer.Layout layout,
      ExpressionBuilder expressions) {
    List<ColumnMetadata> key = new ArrayList<>(table.partitionKey());
    key.addAll(table.clustering());
    int length = 0;
    ColumnValue function = null;
    for (Term term : select.groupBy()) {
      ColumnValueBuilder builder = new ColumnValueBuilder(table, layout, expressions);
      ColumnMetadata column = keyColumn(term, builder);
      if (function != null) {
        throw RequestException.invalid(
            "Functions are only supported on the last element of the GROUP BY clause");
      }
      function = term instanceof Term.Call ? monotonic(builder.value(term, null)) : null;
      int position = key.indexOf(column);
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
    List<ColumnValue> values = new ArrayList<>();
    for (ColumnMetadata column : key.subList(0, length)) {
      values.add(new ColumnValue.Plain(column.type(), layout.slot(column)));
    }
    if (function != null) {
      values.set(length - 1, function);
    }
    return new Grouping(List.copyOf(values));
  }

  /** Returns the column that a term of the clause is, or that is the argument of its function. */
  private static ColumnMetadata keyColumn(Term term, ColumnValueBuilder builder) {
    if (term instanceof Term.Call call && builder.hasAggregate(call)) {
      throw RequestException.invalid(
          "Aggregate functions are not supported within the GROUP BY clause, got: system."
              + builder.function(call).name());
    }
    if (!(term instanceof Term.Call || term instanceof Term.Column)) {
      throw RequestException.invalid(
          "GROUP BY needs columns or a function, got " + builder.name(term));
    }
    builder.value(term, null);
    List<ColumnMetadata> columns = builder.selected();
    if (columns.isEmpty()) {
      throw RequestException.invalid(
          "GROUP BY functions must have one clustering column name as parameter");
    }
    if (columns.size() > 1) {
      throw RequestException.invalid(
          "GROUP BY functions accept only one clustering column as parameter, got: "
              + columns.stream().map(ColumnMetadata::name).collect(Collectors.joining(",")));
    }
    ColumnMetadata column = columns.getFirst();
    if (term instanceof Term.Call && column.kind() != ColumnMetadata.Kind.CLUSTERING) {
      throw RequestException.invalid(
          "Group by functions are only supported on clustering columns, got " + column.name());
    }
    if (!column.isPrimaryKey()) {
      throw RequestException.invalid(
          "Group by is currently only supported on the columns of the PRIMARY KEY, got "
              + column.name());
    }
    return column;
  }

  /** Checks that a value does not decrease while its column increases. */
  private static ColumnValue monotonic(ColumnValue value) {
    if (value instanceof ColumnValue.Applied call && !isConstant(call)) {
      List<ColumnValue> arguments = call.arguments();
      if (!MONOTONIC.contains(call.function().name())
          || !arguments.stream().skip(1).allMatch(Grouping::isConstant)) {
        throw RequestException.invalid(
            "Only monotonic functions are supported in the GROUP BY clause. Got: %s "
                .formatted(call.function().signature(i -> isConstant(arguments.get(i)))));
      }
      monotonic(arguments.getFirst());
    }
    return value;
  }

  private static boolean isConstant(ColumnValue value) {
    return switch (value) {
      case ColumnValue.Fixed _, ColumnValue.Given _ -> true;
      case ColumnValue.Applied call ->
          !call.arguments().isEmpty() && call.arguments().stream().allMatch(Grouping::isConstant);
      default -> false;
    };
  }
}

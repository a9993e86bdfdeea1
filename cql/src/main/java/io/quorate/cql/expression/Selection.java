package io.quorate.cql.expression;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.Selector;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.Schema;
import io.quorate.cql.request.ValueSlot;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ResultMetadata;
import java.util.ArrayList;
import java.util.List;

/**
 * The columns of a result. Created when the statement is planned; immutable.
 *
 * <p>Example: {@code SELECT k, CAST(max(v) AS text)} has the aggregates {@code FIRST(k)} and {@code
 * max(v)}. Their results are slots 0 and 1 of the row from which the columns are computed.
 *
 * @param columns the value of each column. It is computed from a row of the table, or, if there are
 *     aggregates, from the row of their results
 * @param aggregates the aggregates over all rows, or over each group; empty if there are none
 * @param selected the columns of the table that are read, for checks
 * @param inputs the expressions in the selection that depend on the request
 */
public record Selection(
    ResultMetadata metadata,
    List<ColumnValue> columns,
    List<Aggregate> aggregates,
    List<ColumnMetadata> selected,
    List<Expression> inputs,
    SelectedCells cells) {

  public boolean isAggregate() {
    return !aggregates.isEmpty();
  }

  /** Creates the state of the aggregates for one execution. */
  public List<Aggregate.State> beginAggregates() {
    return isAggregate() ? aggregates.stream().map(Aggregate::begin).toList() : List.of();
  }

  /** Refuses invalid values of markers, also if the result will have no row. */
  public void checkInputs(ExecutionContext context) {
    for (int i = 0; i < inputs.size(); i++) {
      inputs.get(i).evaluate(context, new ValueSlot());
    }
  }

  public static Selection of(
      TableMetadata table,
      ParsedStatement.Select select,
      RowBuffer.Layout layout,
      ExpressionBuilder expressions) {
    ColumnValueBuilder builder = new ColumnValueBuilder(table, layout, expressions);
    List<Selector> selectors =
        select.selectors().isEmpty()
            ? table.columns().stream()
                .map(column -> new Selector(new Term.Column(column.name()), null))
                .toList()
            : select.selectors();
    if (!select.groupBy().isEmpty()
        || selectors.stream().anyMatch(selector -> builder.hasAggregate(selector.term()))) {
      builder.aggregateRows();
    }
    List<String> names = new ArrayList<>();
    List<ColumnValue> columns = new ArrayList<>();
    for (Selector selector : selectors) {
      columns.add(builder.value(selector.term(), null));
      names.add(
          builder.name(
              selector.alias() != null ? new Term.Column(selector.alias()) : selector.term()));
    }
    if (select.json()) {
      columns = List.of(new ColumnValue.Json(List.copyOf(names), List.copyOf(columns)));
      names = List.of("[json]");
    }
    List<ColumnSpec> specs = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      specs.add(Schema.spec(table, names.get(i), columns.get(i).type()));
    }
    return new Selection(
        new ResultMetadata(specs),
        List.copyOf(columns),
        builder.aggregates(),
        builder.selected(),
        builder.inputs(),
        builder.cells());
  }
}

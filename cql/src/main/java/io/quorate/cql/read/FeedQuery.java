package io.quorate.cql.read;

import io.quorate.cql.expression.ColumnSlots;
import io.quorate.cql.expression.ColumnValue;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Selection;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Selector;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The clause {@code CHANGES AFTER} of a SELECT, and the columns that it adds to the result:
 *
 * <pre>
 * [change]   the selectors   [cursor]   [complete]   [from]   [to]   [bounds]
 * </pre>
 *
 * <p>The last three are the slice of a {@code clear}. A table without clustering columns lacks
 * them. Immutable.
 *
 * @param cursor null for {@code AFTER NOW}
 */
public record FeedQuery(@Nullable Expression cursor) {
  /** The added columns. Each has a slot after those of the table's columns. */
  enum Added {
    CHANGE,
    CURSOR,
    COMPLETE,
    FROM,
    TO,
    BOUNDS;

    @SuppressWarnings("EnumOrdinal")
    int slot(ColumnSlots slots) {
      return slots.columns().size() + ordinal();
    }

    private CqlType type(TableMetadata table) {
      return switch (this) {
        case CHANGE, BOUNDS -> Scalar.TEXT;
        case CURSOR -> Scalar.BLOB;
        case COMPLETE -> Scalar.BOOLEAN;
        case FROM, TO ->
            new CqlType.TupleType(table.clustering().stream().map(ColumnMetadata::type).toList());
      };
    }
  }

  /** Plans the clause of a statement. */
  static FeedQuery of(
      TableMetadata table, ParsedStatement.Changes clause, ExpressionBuilder expressions) {
    Term cursor = clause.cursor();
    return new FeedQuery(
        cursor == null
            ? null
            : expressions.build(cursor, Schema.spec(table, "[cursor]", Scalar.BLOB)));
  }

  /** Refuses the parts of a SELECT that have no meaning for changes. */
  static void check(TableMetadata table, ParsedStatement.Select select, boolean isVirtual) {
    if (isVirtual || table.isView()) {
      throw RequestException.invalid(
          table + " has no change feed: only a table WITH cdc = true has one");
    }
    if (select.distinct()
        || select.pagesCells()
        || select.perPartitionLimit() != null
        || !select.groupBy().isEmpty()
        || !select.orderBy().isEmpty()) {
      throw RequestException.invalid(
          "CHANGES AFTER cannot be combined with DISTINCT, GROUP BY, ORDER BY, PER PARTITION LIMIT or cell_paging");
    }
    if (!select.where().stream().allMatch(each -> each.target() instanceof Relation.Token)) {
      throw RequestException.invalid(
          "CHANGES AFTER can only be restricted by a range of token(). Filter the changes in the consumer");
    }
    List<Term> selected = select.selectors().stream().map(Selector::term).toList();
    for (ColumnMetadata column : table.columns()) {
      if (column.isPrimaryKey()
          && !selected.isEmpty()
          && !selected.contains(new Term.Column(column.name()))) {
        throw RequestException.invalid(
            "CHANGES AFTER must select all columns of the primary key (missing %s)"
                .formatted(Identifiers.quoteIfNeeded(column.name())));
      }
    }
  }

  /** Returns a selection with the added columns. */
  static Selection extended(Selection selection, ColumnSlots slots) {
    if (selection.isAggregate()) {
      throw RequestException.invalid("CHANGES AFTER cannot be combined with aggregates");
    }
    TableMetadata table = slots.table();
    List<ColumnSpec> specs = new ArrayList<>(selection.metadata().columns());
    List<ColumnValue> values = new ArrayList<>(selection.columns());
    for (Added column : Added.values()) {
      if (column.compareTo(Added.FROM) < 0 || !table.clustering().isEmpty()) {
        String name = "[" + column.name().toLowerCase(Locale.ROOT) + "]";
        int at = column == Added.CHANGE ? 0 : specs.size();
        specs.add(at, Schema.spec(table, name, column.type(table)));
        values.add(at, new ColumnValue.Plain(column.type(table), column.slot(slots)));
      }
    }
    return new Selection(
        new ResultMetadata(specs),
        List.copyOf(values),
        List.of(),
        selection.selected(),
        selection.inputs(),
        selection.cells());
  }
}

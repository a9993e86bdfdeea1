package io.quorate.cql.read;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.where.IndexChoice;
import io.quorate.cql.where.RestrictionAnalyzer;
import io.quorate.cql.where.Restrictions;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.sstable.index.VectorMeasure;
import io.quorate.sstable.index.VectorSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The clause {@code ORDER BY column ANN OF vector} of a plan, with its options. Immutable.
 *
 * @param slot the slot of the column
 * @param leastRows the search looks for at least this number of rows, even if the limit is lower
 * @param isExact whether all matching rows are read and scored
 */
public record VectorOrder(
    ColumnIndex index, Expression vector, int slot, int leastRows, boolean isExact) {
  /** The greatest limit, as in Cassandra. */
  static final int MAX_LIMIT = 1_000;

  private static final String NEEDS_INDEXES =
      "ANN ordering by vector requires all restricted column(s) to be indexed";

  /** Returns the order of a statement; null if it is no vector search. */
  static @Nullable VectorOrder of(
      TableMetadata table,
      ParsedStatement.Select select,
      RowBuffer.Layout layout,
      ExpressionBuilder expressions) {
    List<ParsedStatement.Ordering> near =
        select.orderBy().stream().filter(ordering -> ordering.near() != null).toList();
    if (near.isEmpty()) {
      if (select.annOptions() != null) {
        throw RequestException.invalid("ann_options need ORDER BY ... ANN OF");
      }
      return null;
    }
    if (near.size() > 1) {
      throw RequestException.invalid("Cannot specify more than one ANN ordering");
    }
    if (select.orderBy().size() > 1) {
      throw RequestException.invalid("ANN ordering does not support any other ordering");
    }
    if (near.getFirst().descending()) {
      throw RequestException.invalid("Descending ANN ordering is not supported");
    }
    ColumnMetadata column = Schema.column(table, near.getFirst().column());
    Expression vector =
        expressions.build(
            Objects.requireNonNull(near.getFirst().near()), Schema.spec(table, column));
    if (!(column.type() instanceof VectorType type) || type.element() != Scalar.FLOAT) {
      throw RequestException.invalid("ANN ordering is only supported on float vector indexes");
    }
    ColumnIndex index = ColumnIndex.ofVectors(table, column);
    if (index == null) {
      throw RequestException.invalid("ANN ordering by vector requires the column to be indexed");
    }
    VectorOrder order = new VectorOrder(index, vector, layout.slot(column), 1, false);
    return select.annOptions() == null ? order : order.with(select.annOptions());
  }

  private VectorOrder with(Term options) {
    if (!(options instanceof Term.MapOf map)) {
      throw RequestException.invalid("ann_options must be a map, such as {'exact': true}");
    }
    int rows = leastRows;
    boolean exact = isExact;
    List<Term> parts = map.parts();
    for (int i = 0; i < parts.size(); i += 2) {
      String name = text(parts.get(i));
      String value = text(parts.get(i + 1)).toLowerCase(Locale.ROOT);
      if (name.equals("exact") && value.matches("true|false")) {
        exact = value.equals("true");
      } else if (name.equals("rerank_k") && value.matches("[1-9]\\d{0,2}|1000")) {
        rows = Integer.parseInt(value);
      } else {
        throw RequestException.invalid(
            "Invalid ANN option %s: %s. The options are 'exact' (true or false) and 'rerank_k' (1 to 1000)"
                .formatted(parts.get(i), parts.get(i + 1)));
      }
    }
    return new VectorOrder(index, vector, slot, rows, exact);
  }

  private static String text(Term term) {
    if (term instanceof Term.Literal literal) {
      return literal.text();
    }
    throw RequestException.invalid("The keys and values of ann_options must be literals");
  }

  /** Refuses a relation on a column with a vector index, as Cassandra does. */
  static void refuseComparisons(
      TableMetadata table, ParsedStatement.Select select, @Nullable VectorOrder order) {
    if (!table.hasVectorIndex()) {
      return;
    }
    for (Relation relation : select.where()) {
      for (String name : relation.target().columns()) {
        ColumnMetadata column = Schema.column(table, name);
        if (order != null && order.column().equals(column)) {
          throw RequestException.invalid(
              relation.operator().isRange()
                  ? "Column \"%s\" cannot be restricted by both an equality and an inequality relation"
                      .formatted(name)
                  : name
                      + " cannot be restricted by more than one relation if it includes an Equal");
        }
        if (!column.isPrimaryKey() && ColumnIndex.ofVectors(table, column) != null) {
          throw RequestException.invalid("Vector indexes only support ANN queries");
        }
      }
    }
  }

  /** Refuses the filters that Cassandra refuses. An exact search may have any filter. */
  void check(TableMetadata table, Restrictions restrictions, boolean allowsFiltering) {
    boolean isByKey = !restrictions.partitionKey().isEmpty();
    List<ColumnMetadata> filtered = new ArrayList<>();
    restrictions.filters().forEach(filter -> filtered.add(filter.column()));
    if (!isByKey) {
      restrictions.clustering().forEach(slice -> filtered.addAll(slice.columns()));
    }
    for (ColumnMetadata column : filtered) {
      if (!isExact && table.indexes().stream().noneMatch(each -> each.columnId() == column.id())) {
        throw RequestException.invalid(NEEDS_INDEXES);
      }
    }
    boolean hasOtherIndex =
        restrictions.filters().stream()
            .map(Restrictions.Filter::index)
            .anyMatch(each -> each != null && each.metadata().kind() != IndexMetadata.Kind.SAI);
    if (!allowsFiltering && (hasOtherIndex || IndexChoice.needsFiltering(restrictions, isByKey))) {
      throw RequestException.invalid(RestrictionAnalyzer.NEEDS_FILTERING);
    }
  }

  public ColumnMetadata column() {
    return index.column();
  }

  VectorSpace space() {
    return Objects.requireNonNull(index.space());
  }

  /** Returns whether the index names the rows. Only regular columns have codes. */
  boolean usesCodes() {
    return !isExact && index.vectors() != null;
  }

  /** Refuses the clauses that do not go with a search, and a missing or too high limit. */
  void checkLimits(SelectPlan plan, ExecutionContext context) {
    long limit = SelectPlan.limit(plan.limit(), context);
    if (plan.grouping() != null || plan.selection().isAggregate()) {
      throw RequestException.invalid("Top-K queries can not be run with aggregation");
    }
    if (plan.perPartitionLimit() != null) {
      throw RequestException.invalid("Top-K queries do not support per-partition limits");
    }
    if (limit == SelectPlan.NO_LIMIT) {
      throw RequestException.invalid(
          "Top-K queries must have a limit specified and the limit must be less than the query"
              + " page size");
    }
    if (limit > MAX_LIMIT) {
      throw RequestException.invalid(
          "Use of ANN OF in an ORDER BY clause requires a LIMIT that is not greater than %s. LIMIT was %s"
              .formatted(MAX_LIMIT, limit));
    }
  }

  /** Returns the vector that one execution searches for. */
  float[] query(ExecutionContext context) {
    String name = column().name();
    byte[] value =
        vector
            .refusing(
                "Unsupported null value for column " + name,
                "Unsupported unset value for column " + name)
            .bytes(context);
    if (value == null || value.length != space().dimension() * Float.BYTES) {
      throw RequestException.invalid("Invalid empty vector value");
    }
    float[] query = VectorMeasure.floats(value, 0, value.length);
    String refusal = space().measure().refusal(query);
    if (refusal != null) {
      throw RequestException.invalid(refusal);
    }
    return query;
  }
}

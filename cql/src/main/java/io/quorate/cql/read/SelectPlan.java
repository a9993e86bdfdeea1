package io.quorate.cql.read;

import io.quorate.cql.expression.ColumnSlots;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.Selection;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.Guardrails;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.where.Restrictions;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.BigEndian;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The plan of a SELECT. Created when the statement is prepared. Immutable, safe for concurrent use.
 *
 * @param grouping null if there is no GROUP BY
 * @param slots the columns to read
 * @param filterSlots the slot of the column of each filter
 * @param reversed whether the rows are returned in reverse of the stored order
 * @param orderedColumns the number of clustering columns up to the last one of ORDER BY, by which
 *     the rows of several partitions are sorted; 0 without ORDER BY
 * @param nearest null unless the statement is a vector search
 * @param pagesCells whether each page has a part of one row
 * @param changes null unless the statement reads the change feed
 */
public record SelectPlan(
    TableMetadata table,
    Restrictions restrictions,
    Selection selection,
    @Nullable Grouping grouping,
    ColumnSlots slots,
    List<Integer> filterSlots,
    boolean distinct,
    int orderedColumns,
    boolean reversed,
    @Nullable Expression limit,
    @Nullable Expression perPartitionLimit,
    @Nullable VectorOrder nearest,
    boolean pagesCells,
    @Nullable FeedQuery changes) {

  static final long NO_LIMIT = Long.MAX_VALUE;

  /** The columns to read, by slot. */
  List<ColumnMetadata> columns() {
    return slots.columns();
  }

  /** Returns whether the result is one row with the aggregates of all rows. */
  boolean aggregatesAll() {
    return grouping == null && selection.isAggregate();
  }

  public boolean isByKey() {
    return restrictions.partitionKey().size() == table.partitionKey().size();
  }

  /** Returns whether an index finds the rows. */
  boolean usesIndex() {
    return restrictions.usesIndex() || (nearest != null && nearest.usesCodes());
  }

  /** Returns whether every partition of the table is read to find the matching rows. */
  private boolean isUnindexedScan() {
    return !isByKey()
        && !restrictions.hasTokenRange()
        && !usesIndex()
        && (nearest != null || restrictsRows() || !restrictions.filters().isEmpty());
  }

  /** Returns whether the statement selects only a part of each partition. */
  boolean restrictsRows() {
    return !restrictions.clustering().isEmpty();
  }

  /** Refuses an invalid LIMIT. Cassandra names it before other faults of the values. */
  void checkLimits(ExecutionContext context) {
    limit(limit, context);
    limit(perPartitionLimit, context);
    if (nearest != null) {
      nearest.checkLimits(this, context);
    }
  }

  /** Warns of an expensive statement, or refuses it. */
  void checkGuardrails(ExecutionContext context) {
    Guardrails guardrails = context.guardrails();
    guardrails.checkPageSize(table, context);
    if (guardrails.unindexedScans() != Guardrails.Reaction.ALLOW && isUnindexedScan()) {
      guardrails.onUnindexedScan(table, context);
    }
    if (grouping == null && !selection.isAggregate()) {
      return;
    }
    if (restrictions.hasPartitionKeyIn()) {
      guardrails.onWideAggregation(
          "Aggregation query used on multiple partition keys (IN restriction)", context);
    } else if (!isByKey()
        && restrictions.columns(table).stream().noneMatch(table.partitionKey()::contains)) {
      guardrails.onWideAggregation("Aggregation query used without partition key", context);
    }
  }

  static long limit(@Nullable Expression expression, ExecutionContext context) {
    if (expression == null) {
      return NO_LIMIT;
    }
    ValueSlot slot = new ValueSlot();
    expression.evaluate(context, slot);
    if (slot.isUnset()) {
      return NO_LIMIT;
    }
    if (slot.isNull() || slot.length != Integer.BYTES) {
      throw RequestException.invalid("Invalid null value of limit");
    }
    int rows = BigEndian.readInt(slot.bytes, slot.offset);
    if (rows <= 0) {
      throw RequestException.invalid("LIMIT must be strictly positive");
    }
    return rows;
  }
}

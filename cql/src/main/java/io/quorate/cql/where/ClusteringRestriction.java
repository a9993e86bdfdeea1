package io.quorate.cql.where;

import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.types.ElementCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The restriction of one clustering column, or of several columns that are compared as a tuple.
 * Immutable.
 *
 * @param columns consecutive clustering columns
 * @param equal the allowed values; null for a range
 * @param excluded the values that are taken out of a range by {@code !=} and {@code NOT IN}
 */
public record ClusteringRestriction(
    List<ColumnMetadata> columns,
    @Nullable AllowedValues equal,
    @Nullable Bound lower,
    @Nullable Bound upper,
    List<Exclusion> excluded) {

  /** Values of the first columns of a restriction. */
  record Exclusion(List<ColumnMetadata> columns, AllowedValues values) {}

  /**
   * One end of a range.
   *
   * @param columns the columns that it limits. One end may have fewer than the other, as in {@code
   *     (a, b) > (1, 2) AND a < 5}
   */
  record Bound(List<ColumnMetadata> columns, AllowedValues.One value, boolean inclusive) {
    private static Bound of(TypedRelation relation) {
      return new Bound(
          relation.columns(),
          (AllowedValues.One) relation.values(),
          relation.operator().isInclusive());
    }

    private static @Nullable Bound evaluated(@Nullable Bound bound, ExecutionContext context) {
      return bound == null
          ? null
          : new Bound(bound.columns, bound.value.evaluated(context), bound.inclusive);
    }
  }

  public static ClusteringRestriction equal(List<ColumnMetadata> columns, AllowedValues values) {
    return new ClusteringRestriction(columns, values, null, null, List.of());
  }

  /** Combines one equality, or slices that start with the same column. */
  static ClusteringRestriction of(List<TypedRelation> relations) {
    List<ColumnMetadata> columns = relations.getFirst().columns();
    if (relations.getFirst().isEquality()) {
      return equal(columns, relations.getFirst().values());
    }
    Bound lower = null;
    Bound upper = null;
    List<Exclusion> excluded = new ArrayList<>();
    for (TypedRelation each : relations) {
      columns = each.columns().size() > columns.size() ? each.columns() : columns;
      if (each.operator().isExclusion()) {
        excluded.add(new Exclusion(each.columns(), each.values()));
      } else if (each.operator().isLowerBound()) {
        lower = Bound.of(each);
      } else {
        upper = Bound.of(each);
      }
    }
    return new ClusteringRestriction(columns, null, lower, upper, List.copyOf(excluded));
  }

  /** Returns the same restriction with constants ({@link AllowedValues#evaluated}). */
  ClusteringRestriction evaluated(ExecutionContext context) {
    return new ClusteringRestriction(
        columns,
        equal == null ? null : equal.evaluated(context),
        Bound.evaluated(lower, context),
        Bound.evaluated(upper, context),
        excluded.stream()
            .map(each -> new Exclusion(each.columns, each.values.evaluated(context)))
            .toList());
  }

  /** Returns whether each evaluation may give other rows. */
  public boolean isVolatile() {
    return (equal != null && equal.isVolatile())
        || (lower != null && lower.value.isVolatile())
        || (upper != null && upper.value.isVolatile())
        || excluded.stream().anyMatch(each -> each.values.isVolatile());
  }

  boolean isRange() {
    return equal == null;
  }

  /**
   * Splits a value into one component per column.
   *
   * @param operator the operator of the relation, on which Cassandra's words for a null depend
   */
  static List<byte[]> split(List<ColumnMetadata> columns, byte[] value, Operator operator) {
    if (columns.size() == 1) {
      return List.of(value);
    }
    ElementCursor cursor = ElementCursor.ofTuple(value, 0, value.length);
    List<byte[]> components = new ArrayList<>();
    while (cursor.next()) {
      if (cursor.isNull()) {
        String column = columns.get(components.size()).name();
        throw RequestException.invalid(
            "Invalid null value "
                + switch (operator) {
                  case EQUAL -> "for column " + column;
                  case IN ->
                      "in condition for columns: "
                          + columns.stream().map(ColumnMetadata::name).toList();
                  default -> "in condition for column " + column;
                });
      }
      components.add(Arrays.copyOfRange(value, cursor.offset(), cursor.offset() + cursor.length()));
    }
    if (components.size() > columns.size() || components.isEmpty()) {
      throw RequestException.invalid(
          "Expected " + columns.size() + " elements in value tuple, but got " + components.size());
    }
    return components;
  }
}

package io.quorate.cql.where;

import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Converts restrictions of clustering columns into slices of row keys. Leading equalities become
 * key prefixes. A range after them becomes one or more slices for each prefix.
 *
 * <p>A range over several columns, {@code (a, b) > (1, 2)}, is split into {@code a > 1} and {@code
 * a = 1 and b > 2}. This also works for columns with different sort orders.
 */
public final class ClusteringSlices {
  private ClusteringSlices() {}

  private static final byte[] EMPTY = {};

  /** The size of an array without its elements. */
  private static final int ARRAY_BYTES = 16;

  /**
   * The limit of a stored row key. The client's values have at most 65,535 bytes, so only thousands
   * of clustering columns can reach it.
   */
  public static final int MAX_KEY_LENGTH = RowKey.MAX_BYTES;

  /** Nodes send the number of slices in two bytes. */
  private static final int MAX_SLICES = 0xFFFF;

  public static List<Slice> of(List<ClusteringRestriction> restrictions, ExecutionContext context) {
    if (restrictions.isEmpty()) {
      return List.of(Slice.ALL);
    }
    List<byte[]> prefixes = List.of(EMPTY);
    List<Slice> slices = new ArrayList<>();
    for (ClusteringRestriction restriction : restrictions) {
      if (restriction.isRange()) {
        for (byte[] prefix : prefixes) {
          slices.addAll(range(prefix, restriction, context));
        }
        return without(normalized(slices), excluded(prefixes, restriction, context));
      }
      prefixes = extended(prefixes, restriction, context);
    }
    for (byte[] prefix : prefixes) {
      slices.add(startingWith(prefix));
    }
    return normalized(slices);
  }

  /** The slices for complete row keys, where every clustering column has an equality. */
  public static List<Slice> rows(
      List<ClusteringRestriction> restrictions, ExecutionContext context) {
    List<Slice> rows = new ArrayList<>();
    for (byte[] key : prefixes(restrictions, context)) {
      rows.add(Slice.ofRow(key));
    }
    return rows.size() < 2 ? rows : normalized(rows);
  }

  /** The key prefixes from equalities. They are complete keys if every column is restricted. */
  public static List<byte[]> prefixes(
      List<ClusteringRestriction> restrictions, ExecutionContext context) {
    List<byte[]> prefixes = List.of(EMPTY);
    for (ClusteringRestriction restriction : restrictions) {
      prefixes = extended(prefixes, restriction, context);
    }
    return prefixes;
  }

  private static List<byte[]> extended(
      List<byte[]> prefixes, ClusteringRestriction restriction, ExecutionContext context) {
    AllowedValues equal = restriction.equal();
    if (equal == null) {
      throw new IllegalStateException("expected an equality, but found a range");
    }
    return extended(
        prefixes,
        restriction.columns(),
        equal.evaluate(context),
        equal.isOne() ? Operator.EQUAL : Operator.IN,
        context);
  }

  private static List<byte[]> extended(
      List<byte[]> prefixes,
      List<ColumnMetadata> columns,
      List<byte[]> values,
      Operator operator,
      ExecutionContext context) {
    List<byte[]> result = new ArrayList<>();
    long bytes = 0;
    for (byte[] value : values) {
      List<byte[]> components = components(columns, value, operator);
      for (byte[] prefix : prefixes) {
        byte[] key = prefix;
        for (int i = 0; i < components.size(); i++) {
          key = append(key, columns.get(i), components.get(i), context);
        }
        result.add(key);
        bytes += key.length;
        Restrictions.checkSize(result.size(), bytes, "rows");
      }
    }
    return result;
  }

  /** Splits a value into one component for each column. */
  static List<byte[]> components(List<ColumnMetadata> columns, byte[] value, Operator operator) {
    List<byte[]> components = ClusteringRestriction.split(columns, value, operator);
    if (components.size() != columns.size()) {
      throw RequestException.invalid(
          "Expected " + columns.size() + " elements in value tuple, but got " + components.size());
    }
    return components;
  }

  /** Returns the sorted slices that {@code !=} and {@code NOT IN} take out of a range. */
  private static List<Slice> excluded(
      List<byte[]> prefixes, ClusteringRestriction range, ExecutionContext context) {
    List<Slice> slices = new ArrayList<>();
    long bytes = 0;
    for (ClusteringRestriction.Exclusion each : range.excluded()) {
      List<byte[]> values = each.values().evaluate(context);
      for (byte[] key : extended(prefixes, each.columns(), values, Operator.NOT_IN, context)) {
        slices.add(startingWith(key));
        bytes += key.length;
        Restrictions.checkSize(slices.size(), bytes, "rows");
      }
    }
    return normalized(slices);
  }

  private static List<Slice> without(List<Slice> slices, List<Slice> excluded) {
    if (excluded.isEmpty()) {
      return slices;
    }
    List<Slice> gaps = new ArrayList<>();
    byte[] start = Slice.ALL.start();
    for (Slice slice : excluded) {
      gaps.add(new Slice(start, slice.start()));
      start = slice.end();
    }
    gaps.add(new Slice(start, Slice.ALL.end()));
    return intersection(slices, gaps);
  }

  /**
   * Returns a prefix with one more component. If it is longer than any stored key, it is shortened.
   * That does not change how it compares with stored keys.
   */
  static byte[] append(
      byte[] prefix, ColumnMetadata column, byte[] value, ExecutionContext context) {
    ByteSink out = new ByteSink(prefix.length + value.length + 8);
    out.write(prefix);
    appendComponent(column, value, 0, value.length, out);
    context.work().computed(out.length() + ARRAY_BYTES);
    return Arrays.copyOf(out.array(), Math.min(out.length(), MAX_KEY_LENGTH + 1));
  }

  /** Appends one component of a row key, or refuses an invalid value. */
  public static void appendComponent(
      ColumnMetadata column, byte[] value, int offset, int length, ByteSink out) {

    try {
      RowKey.append(
          new RowKey.Column(column.type(), column.descending()), value, offset, length, out);
    } catch (InvalidValueException e) {
      throw RequestException.invalid(
          "Invalid value for clustering column " + column.name() + ": " + e.getMessage());
    }
  }

  private static Slice startingWith(byte[] prefix) {
    return prefix.length == 0 ? Slice.ALL : new Slice(prefix, after(prefix));
  }

  /** Returns the smallest bound after all keys that start with a prefix. */
  static byte[] after(byte[] prefix) {
    byte[] bound = Arrays.copyOf(prefix, prefix.length + 1);
    bound[prefix.length] = (byte) RowKey.AFTER_PREFIX;
    return bound;
  }

  private static List<Slice> range(
      byte[] prefix, ClusteringRestriction restriction, ExecutionContext context) {
    List<Slice> slices = List.of(startingWith(prefix));
    ClusteringRestriction.Bound lower = restriction.lower();
    if (lower != null) {
      slices = intersection(slices, bounded(prefix, lower, true, context));
    }
    ClusteringRestriction.Bound upper = restriction.upper();
    if (upper != null) {
      slices = intersection(slices, bounded(prefix, upper, false, context));
    }
    return slices;
  }

  private static List<Slice> bounded(
      byte[] prefix, ClusteringRestriction.Bound bound, boolean greater, ExecutionContext context) {
    List<byte[]> components =
        ClusteringRestriction.split(bound.columns(), bound.value().value(context), Operator.LESS);
    List<Slice> slices = new ArrayList<>();
    byte[] equalSoFar = prefix;
    for (int i = 0; i < components.size(); i++) {
      ColumnMetadata column = bound.columns().get(i);
      byte[] key = append(equalSoFar, column, components.get(i), context);
      boolean inclusive = bound.inclusive() && i == components.size() - 1;
      byte[] whole = equalSoFar.length == 0 ? RowKeys.highest() : after(equalSoFar);
      if (greater != column.descending()) {
        slices.add(new Slice(inclusive ? key : after(key), whole));
      } else {
        slices.add(new Slice(equalSoFar, inclusive ? after(key) : key));
      }
      equalSoFar = key;
    }
    return normalized(slices);
  }

  /** Refuses a statement that reads more slices than a request to another node can have. */
  public static void checkCount(int slices) {
    if (slices > MAX_SLICES) {
      throw RequestException.invalid(
          "The restrictions select "
              + slices
              + " separate ranges of rows; the limit is "
              + MAX_SLICES);
    }
  }

  /** Sorts slices, removes empty ones, and joins slices that touch or overlap. */
  public static List<Slice> normalized(List<Slice> slices) {
    List<Slice> sorted = new ArrayList<>(slices);
    sorted.removeIf(slice -> Arrays.compareUnsigned(slice.start(), slice.end()) >= 0);
    sorted.sort((left, right) -> Arrays.compareUnsigned(left.start(), right.start()));
    List<Slice> joined = new ArrayList<>();
    for (Slice slice : sorted) {
      Slice last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
      if (last != null && Arrays.compareUnsigned(slice.start(), last.end()) <= 0) {
        byte[] end = Arrays.compareUnsigned(slice.end(), last.end()) > 0 ? slice.end() : last.end();
        joined.set(joined.size() - 1, new Slice(last.start(), end));
      } else {
        joined.add(slice);
      }
    }
    return joined;
  }

  /** The intersection of two lists of sorted, disjoint slices. */
  public static List<Slice> intersection(List<Slice> left, List<Slice> right) {
    List<Slice> common = new ArrayList<>();
    for (int i = 0, j = 0; i < left.size() && j < right.size(); ) {
      Slice a = left.get(i);
      Slice b = right.get(j);
      byte[] start = Arrays.compareUnsigned(a.start(), b.start()) > 0 ? a.start() : b.start();
      byte[] end =
          Arrays.compareUnsigned(a.end(), b.end()) < 0 ? left.get(i++).end() : right.get(j++).end();
      if (Arrays.compareUnsigned(start, end) < 0) {
        common.add(new Slice(start, end));
      }
    }
    return common;
  }
}

package io.quorate.cql.where;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.PartitionKeyFormat;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An analysed WHERE clause. Its parts select partitions, select rows within partitions, or filter
 * the rows that were read. Immutable.
 *
 * @param partitionKey the values of the partition key columns, by position; empty unless every
 *     column has {@code =} or {@code IN}
 * @param clustering the restrictions of leading clustering columns, in order; only the last one can
 *     be a range
 * @param filters the conditions that are checked for each row
 */
public record Restrictions(
    Map<Integer, AllowedValues> partitionKey,
    @Nullable TokenBound lowerToken,
    @Nullable TokenBound upperToken,
    List<ClusteringRestriction> clustering,
    List<Filter> filters) {

  /** The largest number of keys in one statement, to limit the use of memory. */
  private static final int MAX_KEYS = 65_535;

  /**
   * The largest total size of the keys in one statement. Several IN lists with long values are
   * multiplied with each other.
   */
  private static final long MAX_KEY_BYTES = 16 << 20;

  /** One end of a token range. */
  public record TokenBound(Expression value, boolean inclusive) {
    public long token(ExecutionContext context) {
      byte[] bytes = value.bytes(context);
      if (bytes == null || bytes.length != Long.BYTES) {
        throw RequestException.invalid("Invalid null token value");
      }
      return BigEndian.readLong(bytes, 0);
    }
  }

  /**
   * A condition that is checked for each row.
   *
   * @param index finds the rows that may meet it; null if there is no such index
   */
  public record Filter(
      ColumnMetadata column,
      CqlType comparedType,
      @Nullable Expression elementKey,
      Relation.Operator operator,
      AllowedValues values,
      @Nullable ColumnIndex index) {

    Filter with(@Nullable ColumnIndex chosen) {
      return new Filter(column, comparedType, elementKey, operator, values, chosen);
    }
  }

  public boolean usesIndex() {
    return filters.stream().anyMatch(filter -> filter.index() != null);
  }

  /**
   * Returns the same restrictions with constants for the rows ({@link AllowedValues#evaluated}).
   */
  public Restrictions withEvaluatedRows(ExecutionContext context) {
    return new Restrictions(
        partitionKey,
        lowerToken,
        upperToken,
        clustering.stream().map(each -> each.evaluated(context)).toList(),
        filters);
  }

  /** Returns the restricted columns. A range of tokens restricts the whole partition key. */
  public List<ColumnMetadata> columns(TableMetadata table) {
    Set<ColumnMetadata> columns = new LinkedHashSet<>();
    for (ColumnMetadata column : table.partitionKey()) {
      if (hasTokenRange() || partitionKey.containsKey(column.position())) {
        columns.add(column);
      }
    }
    clustering.forEach(restriction -> columns.addAll(restriction.columns()));
    filters.forEach(filter -> columns.add(filter.column()));
    return List.copyOf(columns);
  }

  /** Returns whether a column can have only one value, by {@code =} or an {@code IN} of one. */
  public boolean fixes(ColumnMetadata column) {
    AllowedValues ofKey =
        column.kind() == ColumnMetadata.Kind.PARTITION_KEY
            ? partitionKey.get(column.position())
            : null;
    return (ofKey != null && ofKey.isOne())
        || clustering.stream()
            .anyMatch(each ->
                each.columns().contains(column) && each.equal() != null && each.equal().isOne())
        || filters.stream()
            .anyMatch(each ->
                each.column().equals(column)
                    && each.operator() == Relation.Operator.EQUAL
                    && each.elementKey() == null);
  }

  /** Returns whether complete row keys are given, or the table has one row per partition. */
  public boolean namesRows(TableMetadata table) {
    int columns = 0;
    for (ClusteringRestriction restriction : clustering) {
      columns += restriction.columns().size();
      if (restriction.isRange()) {
        return false;
      }
    }
    return columns == table.clustering().size();
  }

  /** Returns whether a column of the partition key has an {@code IN}, with other than one value. */
  public boolean hasPartitionKeyIn() {
    return partitionKey.values().stream().anyMatch(values -> !values.isOne())
        || (!hasTokenRange()
            && filters.stream()
                .anyMatch(each ->
                    each.column().kind() == ColumnMetadata.Kind.PARTITION_KEY
                        && each.operator() == Relation.Operator.IN));
  }

  public boolean hasTokenRange() {
    return lowerToken != null || upperToken != null;
  }

  /**
   * Returns a test for the tokens of named partitions. As in Cassandra, a range whose start is
   * after its end wraps around the ring here, although it is empty in a scan.
   */
  public LongPredicate tokenTest(ExecutionContext context) {
    TokenBound lower = lowerToken;
    TokenBound upper = upperToken;
    long start = lower == null ? Long.MIN_VALUE : lower.token(context);
    long end = upper == null ? Long.MAX_VALUE : upper.token(context);
    LongPredicate afterStart =
        token -> lower == null || token > start || (token == start && lower.inclusive);
    LongPredicate beforeEnd =
        token -> upper == null || token < end || (token == end && upper.inclusive);
    return start > end ? afterStart.or(beforeEnd) : afterStart.and(beforeEnd);
  }

  /**
   * The partition keys, each once, in the order of the values. Every key column must be restricted.
   */
  public List<byte[]> keys(int keyColumns, ExecutionContext context) {
    if (hasTokenRange()) {
      LongPredicate test = tokenTest(context);
      return namedKeys(keyColumns, context).stream()
          .filter(key -> test.test(context.coordinator().token(key)))
          .toList();
    }
    return namedKeys(keyColumns, context);
  }

  private List<byte[]> namedKeys(int keyColumns, ExecutionContext context) {
    if (keyColumns == 1 && partitionKey.get(0) instanceof AllowedValues.One one) {
      return List.of(PartitionKeyFormat.encode(List.of(one.value(context))));
    }
    List<List<byte[]>> combinations = List.of(List.of());
    for (int i = 0; i < keyColumns; i++) {
      AllowedValues values = partitionKey.get(i);
      List<byte[]> alternatives = values == null ? List.of() : values.evaluate(context);
      List<List<byte[]>> extended = new ArrayList<>();
      for (List<byte[]> combination : combinations) {
        for (byte[] alternative : alternatives) {
          List<byte[]> longer = new ArrayList<>(combination);
          longer.add(alternative);
          extended.add(longer);
          context.work().computed((long) longer.size() * Long.BYTES);
          checkSize(extended.size(), 0, "partitions");
        }
      }
      combinations = extended;
    }
    List<byte[]> keys = new ArrayList<>(combinations.size());
    Set<ByteBuffer> seen = new HashSet<>();
    long bytes = 0;
    for (List<byte[]> combination : combinations) {
      byte[] key = PartitionKeyFormat.encode(combination);
      if (seen.add(ByteBuffer.wrap(key))) {
        keys.add(key);
      }
      bytes += key.length;
      context.work().computed(key.length);
      checkSize(keys.size(), bytes, "partitions");
    }
    return Collections.unmodifiableList(keys);
  }

  /** Refuses IN restrictions with too many combinations. */
  static void checkSize(int keys, long bytes, String what) {
    if (keys > MAX_KEYS || bytes > MAX_KEY_BYTES) {
      throw RequestException.invalid(
          "The IN restrictions name more than "
              + (keys > MAX_KEYS ? MAX_KEYS + " " + what : MAX_KEY_BYTES + " bytes of keys"));
    }
  }
}

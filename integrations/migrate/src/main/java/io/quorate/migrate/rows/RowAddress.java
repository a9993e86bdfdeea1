package io.quorate.migrate.rows;

import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.ValueFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The primary key of a row. Addresses are in the order of a scan: by token, by partition key, and
 * by clustering columns, with the static row first. Immutable.
 */
public final class RowAddress implements Comparable<RowAddress> {
  private final TableLayout table;
  private final List<byte @Nullable []> values;
  private final boolean isStatic;
  private final byte[] partition;
  private final long token;

  /**
   * @param clustering null for the static row. A compact table may have null values in it
   */
  public RowAddress(
      TableLayout table, List<byte[]> partitionKey, @Nullable List<byte @Nullable []> clustering) {
    this.table = table;
    this.isStatic = clustering == null;
    this.partition = CompositeKey.encode(partitionKey);
    this.token = Murmur3.token(partition);
    this.values = new ArrayList<>(partitionKey);
    if (clustering != null) {
      values.addAll(clustering);
    }
  }

  public long token() {
    return token;
  }

  boolean isStatic() {
    return isStatic;
  }

  /** Returns the values of {@link TableLayout#keyColumns}. */
  List<byte @Nullable []> values() {
    return values;
  }

  boolean isInPartitionOf(RowAddress other) {
    return Arrays.equals(partition, other.partition);
  }

  @Override
  public int compareTo(RowAddress other) {
    int order =
        token != other.token
            ? Long.compare(token, other.token)
            : Arrays.compareUnsigned(partition, other.partition);
    if (order != 0 || isStatic || other.isStatic) {
      return order != 0 ? order : Boolean.compare(other.isStatic, isStatic);
    }
    int at = table.partitionKey().size();
    for (TableLayout.Column column : table.clustering()) {
      byte[] left = values.get(at);
      byte[] right = other.values.get(at++);
      if (left == null || right == null) {
        return Boolean.compare(left != null, right != null);
      }
      order = Arrays.equals(left, right) ? 0 : compare(column.type(), left, right);
      if (order != 0) {
        return column.isDescending() ? -order : order;
      }
    }
    return 0;
  }

  /** Compares two values, of which Cassandra may have stored one although it is invalid. */
  static int compare(CqlType type, byte[] left, byte[] right) {
    try {
      return ByteComparable.compare(type, left, right);
    } catch (InvalidValueException _) {
      return Arrays.compareUnsigned(left, right);
    }
  }

  private static String literal(CqlType type, byte @Nullable [] value) {
    try {
      return ValueFormat.toCql(type, value);
    } catch (InvalidValueException _) {
      return "0x" + HexFormat.of().formatHex(Objects.requireNonNull(value));
    }
  }

  /**
   * Returns the condition that selects the row, such as {@code k = 1 AND c = 'a'}. An invalid value
   * is shown as its bytes.
   */
  @Override
  public String toString() {
    List<TableLayout.Column> columns = table.keyColumns(isStatic);
    StringJoiner text = new StringJoiner(" AND ");
    for (int i = 0; i < columns.size(); i++) {
      text.add(columns.get(i).name() + " = " + literal(columns.get(i).type(), values.get(i)));
    }
    return text.toString();
  }
}

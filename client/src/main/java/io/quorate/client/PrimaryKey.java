package io.quorate.client;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.ValueFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The key of a row of a {@link ChangeFeed}, or a position between two rows. The keys of a partition
 * sort next to each other: its static row, and then its rows in the clustering order. Keys are
 * equal if the server takes them for the same row. Immutable.
 */
public final class PrimaryKey implements Comparable<PrimaryKey> {
  private final List<ColumnSpec> columns;
  private final int partitionColumns;
  private final List<byte[]> values;
  private final byte[] partition;
  private final byte[] row;

  PrimaryKey(
      List<ColumnSpec> columns,
      int partitionColumns,
      List<byte[]> values,
      byte[] partition,
      byte[] row) {
    this.columns = columns;
    this.partitionColumns = partitionColumns;
    this.values = values;
    this.partition = partition;
    this.row = row;
  }

  /** Returns another position in the same partition. */
  PrimaryKey at(byte[] position) {
    return new PrimaryKey(columns, partitionColumns, values, partition, position);
  }

  /** Returns the first position after this key. */
  PrimaryKey successor() {
    return at(Arrays.copyOf(row, row.length + 1));
  }

  /** The columns of the table's partition key, and then its clustering columns. */
  public List<ColumnSpec> columns() {
    return columns;
  }

  /** The encoded values. A static row and the bounds of a slice have only the partition key. */
  public List<byte[]> values() {
    return Collections.unmodifiableList(values);
  }

  /** Returns whether {@link #values} has more than the partition key. */
  public boolean hasClustering() {
    return values.size() > partitionColumns;
  }

  /** The bytes that identify the partition. */
  public ByteBuffer partitionBytes() {
    return ByteBuffer.wrap(partition.clone());
  }

  /** The position in the partition. Positions sort as their unsigned bytes do, and so do blobs. */
  public ByteBuffer rowBytes() {
    return ByteBuffer.wrap(row.clone());
  }

  @Override
  public int compareTo(PrimaryKey other) {
    int order = Arrays.compareUnsigned(partition, other.partition);
    return order != 0 ? order : Arrays.compareUnsigned(row, other.row);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PrimaryKey key && compareTo(key) == 0;
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(partition) + Arrays.hashCode(row);
  }

  /** The values as CQL, such as {@code ('anna', 7)}. */
  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", "(", ")");
    for (int i = 0; i < values.size(); i++) {
      text.add(ValueFormat.toCql(columns.get(i).type(), values.get(i)));
    }
    return text.toString();
  }
}

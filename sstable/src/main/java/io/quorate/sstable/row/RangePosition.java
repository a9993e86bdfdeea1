package io.quorate.sstable.row;

import java.util.Arrays;

/**
 * A position in a table, in the order of range reads: by token, then by length of the key, then by
 * key, then by row. A read from here begins with the first partition that is not before {@code
 * (token, key)}. In that very partition it begins after the row {@code afterRow}.
 *
 * @param key partition key; empty for a position before all partitions of the token
 * @param afterRow row key; empty for the start of the partition
 * @param fromCell the key of the first cell of {@code afterRow} that is still to be read; empty if
 *     all of that row was read
 */
public record RangePosition(long token, byte[] key, byte[] afterRow, byte[] fromCell)
    implements Comparable<RangePosition> {

  /** The position after a whole row. */
  public RangePosition(long token, byte[] key, byte[] afterRow) {
    this(token, key, afterRow, RowKeys.LOWEST);
  }

  public boolean isInPartitionOf(RangePosition other) {
    return token == other.token && Arrays.equals(key, other.key);
  }

  /** Returns whether a read from here continues a row that is read in parts. */
  public boolean isInsideRow() {
    return fromCell.length > 0;
  }

  /** The position before all partitions of a token. */
  public static RangePosition startOf(long token) {
    return new RangePosition(token, RowKeys.LOWEST, RowKeys.LOWEST);
  }

  /** The position after all rows of a partition. */
  public static RangePosition afterPartition(long token, byte[] key) {
    return new RangePosition(token, key, RowKeys.HIGHEST);
  }

  /** Returns whether this is a position after a row, not before or after a whole partition. */
  public boolean isInsidePartition() {
    return afterRow.length > 0 && !Arrays.equals(afterRow, RowKeys.HIGHEST);
  }

  @Override
  public int compareTo(RangePosition other) {
    int order = comparePartitions(token, key, other.token, other.key);
    if (order == 0) {
      order = Arrays.compareUnsigned(afterRow, other.afterRow);
    }
    if (order == 0) {
      order = Boolean.compare(other.isInsideRow(), isInsideRow());
    }
    return order != 0 ? order : Arrays.compareUnsigned(fromCell, other.fromCell);
  }

  /** Compares partitions by token, then by length of the key, then by key. */
  public static int comparePartitions(long token, byte[] key, long otherToken, byte[] otherKey) {
    int order = Long.compare(token, otherToken);
    if (order == 0) {
      order = Integer.compare(key.length, otherKey.length);
    }
    return order != 0 ? order : Arrays.compareUnsigned(key, otherKey);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RangePosition position && compareTo(position) == 0;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(token) + Arrays.hashCode(key);
  }
}

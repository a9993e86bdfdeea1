package io.quorate.coordinator.request;

import io.quorate.metadata.TableMetadata;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;

/**
 * A read of the partitions of a token range, ordered by token and key.
 *
 * @param from start position
 * @param lastToken last token of the range, inclusive
 * @param limits for each partition
 * @param rowLimit live regular rows in all partitions; a partition with only a static row counts as
 *     one
 * @param sinceMicros least timestamp of the wanted data. Older data is left out, except deletions
 *     of partitions and ranges
 */
public record RangeRead(
    TableMetadata table,
    RangePosition from,
    long lastToken,
    ReadLimits limits,
    int rowLimit,
    long sinceMicros) {

  /** A read of all data. */
  public RangeRead(
      TableMetadata table, RangePosition from, long lastToken, ReadLimits limits, int rowLimit) {
    this(table, from, lastToken, limits, rowLimit, Long.MIN_VALUE);
  }
}

package io.quorate.sstable.file;

import io.quorate.sstable.block.KeyStep;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.Lifetime;
import io.quorate.sstable.row.PartitionHead;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.StoredRanges;
import java.util.Arrays;
import java.util.BitSet;

/** Collects the {@link SSTableStatistics} of an SSTable while it is written. Not thread-safe. */
final class StatisticsCollector {
  /** Longer bounds of rows are shortened, which makes them less exact. */
  private static final int MAX_BOUND_BYTES = 256;

  private final RowReader row = new RowReader();
  private final DropTimesCollector dropTimes = new DropTimesCollector();
  private final PartitionSizesCollector sizes = new PartitionSizesCollector();
  private final OutlierCollector outliers = new OutlierCollector();
  private final BitSet columnIds = new BitSet();

  /** Bits of the column ids below 64. {@link #columnIds} gets them at the end. */
  private long lowColumnIds;

  private final ByteWriter minRow = new ByteWriter(64);
  private final ByteWriter maxRow = new ByteWriter(64);
  private long entryCount;
  private long partitionCount;
  private long tombstoneCount;
  private long itemCount;
  private long dataBytes;
  private long cellCount;

  /** The values of {@link #dataBytes} and {@link #cellCount} where the last partition begins. */
  private long partitionStartBytes;

  private long partitionStartCells;
  private long minTimestampMicros = Long.MAX_VALUE;
  private long maxTimestampMicros = Long.MIN_VALUE;
  private long minLocalSeconds = Long.MAX_VALUE;
  private long maxLocalSeconds = Long.MIN_VALUE;
  private long lastWriteSeconds;
  private long longestLifetimeSeconds;
  private long expiringBytes;
  private long minToken;
  private long maxToken;
  private boolean atFirstRow;
  private boolean hasHeads;
  private boolean hasPartitionDeletions;
  private boolean hasStatics;
  private boolean hasRowDeletions;
  private boolean hasComplexColumns;

  boolean isEmpty() {
    return entryCount == 0;
  }

  /** Adds an entry. Entries must come in order. */
  void add(KeyStep step, byte[] value, int valueOffset, int valueLength) {
    if (step.newPartition) {
      endPartition();
      outliers.beginPartition();
      partitionCount++;
      atFirstRow = true;
      maxToken = StoreKey.token(step.key, 0);
      minToken = isEmpty() ? maxToken : minToken;
    }
    entryCount++;
    dataBytes += step.keyLength + valueLength;
    long cellsBefore = cellCount;
    long tombstonesBefore = tombstoneCount;
    addContent(step, value, valueOffset, valueLength);
    outliers.addEntry(
        step,
        step.keyLength + valueLength,
        cellCount - cellsBefore,
        tombstoneCount - tombstonesBefore);
  }

  private void addContent(KeyStep step, byte[] value, int valueOffset, int valueLength) {
    if (step.partitionLength == step.keyLength) {
      addHead(PartitionHead.read(value, valueOffset, valueLength));
      return;
    }
    if (!StoreKey.isOfRow(step.key, 0, step.keyLength)) {
      Deletion range = StoredRanges.deletion(value, valueOffset, valueLength);
      addTombstone(range.timestampMicros(), range.localSeconds());
      return;
    }
    if (!RowReader.isPiece(value, valueOffset)) {
      outliers.beginRow(step.keyLength);
      if (!step.sameRow) { // otherwise the previous partition had the same row key
        addRowKey(step.key, step.partitionLength, step.keyLength - step.partitionLength);
      }
    }
    if (!addPlainRow(value, valueOffset, valueLength)) {
      addRow(step, value, valueOffset, valueLength);
    }
  }

  private void endPartition() {
    if (partitionCount > 0) {
      sizes.add(dataBytes - partitionStartBytes, cellCount - partitionStartCells);
    }
    partitionStartBytes = dataBytes;
    partitionStartCells = cellCount;
  }

  private void addHead(PartitionHead head) {
    hasHeads = true;
    if (!head.deletion().isNone()) {
      hasPartitionDeletions = true;
      addTombstone(head.deletion().timestampMicros(), head.deletion().localSeconds());
    }
  }

  /** Updates the bounds. Rows of a partition ascend, so only the first can lower the minimum. */
  private void addRowKey(byte[] key, int offset, int length) {
    if (RowKeys.isStatic(key, offset, length)) {
      hasStatics = true;
      return;
    }
    boolean first = maxRow.length() == 0;
    if (first || (atFirstRow && compare(minRow, key, offset, length) > 0)) {
      minRow.clear();
      minRow.put(key, offset, length);
    }
    atFirstRow = false;
    if (first || compare(maxRow, key, offset, length) < 0) {
      maxRow.clear();
      maxRow.put(key, offset, length);
    }
  }

  private static int compare(ByteWriter bound, byte[] key, int offset, int length) {
    int limit = Math.min(bound.length(), length);
    for (int i = 0; i < limit; i++) {
      // A loop, since row keys are mostly short and a method call would take longer.
      if (bound.bytes()[i] != key[offset + i]) {
        return Byte.compareUnsigned(bound.bytes()[i], key[offset + i]);
      }
    }
    return bound.length() - length;
  }

  /**
   * Adds a row of the most common form: liveness, and values with the same timestamp. {@link
   * #addRow} would have the same result, but takes longer.
   *
   * @return false when the row has another form; then nothing was added
   */
  private boolean addPlainRow(byte[] body, int offset, int length) {
    int at = offset + 1 + Long.BYTES;
    int end = offset + length;
    if (at > end || body[offset] != RowReader.LIVENESS) {
      return false;
    }
    long columns = 0;
    int count = 0;
    while (at < end) {
      // Column id in one byte, flags, length of the value in one byte or two.
      if (end - at < 3
          || body[at] < 0
          || body[at] >= Long.SIZE
          || body[at + 1] != RowReader.ROW_TIMESTAMP) {
        return false;
      }
      columns |= 1L << body[at];
      int valueLength = body[at + 2];
      at += 3;
      if (valueLength < 0) {
        if (at == end || body[at] <= 0) {
          return false;
        }
        valueLength = (valueLength & 0x7F) | body[at] << 7;
        at++;
      }
      at += valueLength;
      count++;
    }
    if (at > end) {
      return false;
    }
    lowColumnIds |= columns;
    cellCount += count;
    addValues(1 + count, ByteReader.longAt(body, offset + 1), 0, 0);
    return true;
  }

  private void addRow(KeyStep step, byte[] body, int offset, int length) {
    row.reset(body, offset, length);
    if (row.hasDeletion()) {
      hasRowDeletions = true;
      addTombstone(row.deletionTimestampMicros(), row.deletionLocalSeconds());
    }
    if (row.hasOriginalKey()) { // it is removed with the cells, so it has no time of its own
      minTimestampMicros = Math.min(minTimestampMicros, row.originalKeyMicros());
      maxTimestampMicros = Math.max(maxTimestampMicros, row.originalKeyMicros());
    }
    // Most values were written with the liveness and have its times. They are added together.
    int withLiveness = 0;
    while (row.nextCell()) {
      cellCount++;
      if (row.columnId() < Long.SIZE) {
        lowColumnIds |= 1L << row.columnId();
      } else {
        columnIds.set(row.columnId());
      }
      if (row.hasPath() || row.isComplexDeletion()) {
        hasComplexColumns = true;
        outliers.addElement(step, row);
      }
      if (row.isTombstone() || row.isComplexDeletion()) {
        addTombstone(row.timestampMicros(), row.localSeconds());
      } else {
        if (row.hasTimesOfLiveness()) {
          withLiveness++;
        } else {
          addValues(1, row.timestampMicros(), row.ttlSeconds(), row.expiresAtSeconds());
        }
        expiringBytes += row.isExpiring() ? row.valueLength() : 0;
      }
    }
    if (row.hasLiveness()) {
      addValues(
          1 + withLiveness,
          row.livenessTimestampMicros(),
          row.livenessTtlSeconds(),
          row.livenessExpiresAtSeconds());
    }
  }

  /**
   * @param ttlSeconds 0 if the values do not expire
   */
  private void addValues(int count, long timestampMicros, int ttlSeconds, long expiresAtSeconds) {
    addTimestamps(count, timestampMicros);
    addLocal(count, ttlSeconds == 0 ? Long.MAX_VALUE : expiresAtSeconds);
    if (ttlSeconds > 0) {
      lastWriteSeconds = Math.max(lastWriteSeconds, expiresAtSeconds - ttlSeconds);
      longestLifetimeSeconds =
          Math.max(longestLifetimeSeconds, Lifetime.of(timestampMicros, expiresAtSeconds));
    }
  }

  private void addTombstone(long timestampMicros, long localSeconds) {
    tombstoneCount++;
    lastWriteSeconds = Math.max(lastWriteSeconds, localSeconds);
    addTimestamps(1, timestampMicros);
    addLocal(1, localSeconds);
  }

  private void addTimestamps(int count, long timestampMicros) {
    itemCount += count;
    minTimestampMicros = Math.min(minTimestampMicros, timestampMicros);
    maxTimestampMicros = Math.max(maxTimestampMicros, timestampMicros);
  }

  private void addLocal(int count, long seconds) {
    minLocalSeconds = Math.min(minLocalSeconds, seconds);
    maxLocalSeconds = Math.max(maxLocalSeconds, seconds);
    if (seconds != Long.MAX_VALUE) {
      dropTimes.add(seconds, count);
    }
  }

  /**
   * Ends the collection. Called once.
   *
   * @param settings the settings with which the SSTable was written
   * @param nowSeconds wall time
   */
  SSTableStatistics statistics(SSTableSettings settings, long nowSeconds) {
    columnIds.or(BitSet.valueOf(new long[] {lowColumnIds}));
    endPartition();
    return new SSTableStatistics(
        entryCount,
        partitionCount,
        tombstoneCount,
        dataBytes,
        minTimestampMicros,
        maxTimestampMicros,
        minLocalSeconds,
        maxLocalSeconds,
        minToken,
        maxToken,
        hasHeads,
        hasPartitionDeletions,
        hasStatics,
        hasRowDeletions,
        hasComplexColumns,
        columnIds.stream().toArray(),
        lowerBound(),
        upperBound(),
        settings,
        dropTimes.dropTimes(nowSeconds, itemCount),
        new Expiries(
            lastWriteSeconds,
            maxLocalSeconds == Long.MAX_VALUE ? Lifetime.UNLIMITED : longestLifetimeSeconds,
            expiringBytes),
        sizes.sizes(),
        outliers.outliers());
  }

  private byte[] lowerBound() {
    if (maxRow.length() == 0) {
      return RowKeys.highest();
    }
    return Arrays.copyOf(minRow.bytes(), Math.min(minRow.length(), MAX_BOUND_BYTES));
  }

  private byte[] upperBound() {
    return maxRow.length() > MAX_BOUND_BYTES ? RowKeys.highest() : maxRow.toBytes();
  }
}

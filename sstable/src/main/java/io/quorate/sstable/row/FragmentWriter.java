package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes a fragment or a mutation, entry by entry in key order:
 *
 * <pre>
 * writer.begin(tableId, token, key);            // or begin() for a fragment alone
 * writer.beginRow(rowKey);
 * writer.rowLiveness(timestamp);
 * writer.cell(columnId, null, timestamp, value);
 * writer.endRow();
 * Mutation mutation = Mutation.of(writer.finish());
 * </pre>
 *
 * <p>Rows, ranges and cells must come in order; another order is a bug of the caller. Cells that
 * the row's own deletion covers are left out, and so are rows without content. Reused, not
 * thread-safe.
 */
public final class FragmentWriter {
  private final ByteWriter out;
  private final RowWriter row;
  private int fragmentStart = -1;
  private int entryStart;
  private int bodyStart = -1;
  private int lastKeyOffset;
  private int lastKeyLength;
  private boolean lastWasRow;
  private boolean first;

  public FragmentWriter() {
    this(512);
  }

  FragmentWriter(int expectedBytes) {
    out = new ByteWriter(expectedBytes);
    row = new RowWriter(out);
  }

  /** Begins a fragment. */
  public FragmentWriter begin() {
    out.clearAndShrink();
    return beginFragment();
  }

  /** Begins a mutation. */
  public FragmentWriter begin(UUID tableId, long token, byte[] key) {
    out.clear();
    Mutation.writeHead(out, tableId, token, key);
    return beginFragment();
  }

  private FragmentWriter beginFragment() {
    fragmentStart = out.length;
    out.putByte(0);
    bodyStart = -1;
    lastKeyLength = 0;
    lastKeyOffset = 0;
    lastWasRow = false;
    first = true;
    return this;
  }

  /** Deletes the partition up to a timestamp. Must come first. */
  public FragmentWriter partitionDeletion(long timestampMicros, long date) {
    Invariant.check(out.length == fragmentStart + 1, "a partition's deletion comes first");
    Invariant.check(timestampMicros != RowReader.NO_TIMESTAMP, "a timestamp in range");
    out.bytes[fragmentStart] |= FragmentReader.PARTITION_DELETION;
    out.putLong(timestampMicros);
    Dates.write(out, date);
    return this;
  }

  /** Copies the deletion of a partition, unless it is {@link Deletion#NONE}. Must come first. */
  public FragmentWriter partitionDeletion(Deletion deletion) {
    return deletion.isNone()
        ? this
        : partitionDeletion(deletion.timestampMicros(), deletion.date());
  }

  /** Deletes the rows with {@code start <= key < end} up to a timestamp. */
  public FragmentWriter rangeTombstone(byte[] start, byte[] end, long timestampMicros, long date) {
    Invariant.check(bodyStart < 0, "the row before has ended");
    Invariant.check(Arrays.compareUnsigned(start, end) < 0, "a range is not empty");
    Invariant.check(timestampMicros != RowReader.NO_TIMESTAMP, "a timestamp in range");
    int order = first ? 1 : RowKeys.compare(start, out.bytes, lastKeyOffset, lastKeyLength);
    Invariant.check(order > 0 || (order == 0 && !lastWasRow), "ranges are written in key order");
    out.bytes[fragmentStart] |= FragmentReader.HAS_RANGES;
    out.putByte(FragmentReader.RANGE);
    putKey(start, 0, start.length);
    out.putLengthPrefixed(end, 0, end.length);
    out.putLong(timestampMicros);
    Dates.write(out, date);
    lastWasRow = false;
    return this;
  }

  public FragmentWriter rangeTombstone(RangeTombstone range) {
    return rangeTombstone(
        range.start(), range.end(), range.deletion().timestampMicros(), range.deletion().date());
  }

  public FragmentWriter beginRow(byte[] rowKey) {
    return beginRow(rowKey, 0, rowKey.length);
  }

  public FragmentWriter beginRow(byte[] keyBytes, int offset, int length) {
    putRowKey(keyBytes, offset, length);
    out.putByte(0);
    bodyStart = out.length;
    row.begin();
    return this;
  }

  /** Marks the row as existing, even without cells. */
  public FragmentWriter rowLiveness(long timestampMicros) {
    row().liveness(timestampMicros, 0, 0);
    return this;
  }

  /** Marks the row as existing until it expires, even without cells. */
  public FragmentWriter rowLiveness(long timestampMicros, int ttlSeconds, long expiryDate) {
    row().liveness(timestampMicros, ttlSeconds, expiryDate);
    return this;
  }

  public FragmentWriter rowDeletion(long timestampMicros, long date) {
    row().deletion(timestampMicros, date);
    return this;
  }

  /** Stores the clustering values as the client wrote them ({@link RowReader}). */
  public FragmentWriter originalKey(long timestampMicros, byte[] originalKey) {
    row().originalKey(timestampMicros, originalKey, 0, originalKey.length);
    return this;
  }

  FragmentWriter copyOriginalKey(RowReader source) {
    row().copyOriginalKey(source);
    return this;
  }

  /**
   * Adds a cell.
   *
   * @param path key of a collection's element; null for a simple column
   */
  public FragmentWriter cell(
      int columnId, byte @Nullable [] path, long timestampMicros, byte[] value) {
    row().value(columnId, path, timestampMicros, 0, 0, value, 0, value.length);
    return this;
  }

  /**
   * Adds a cell whose value is a part of an array.
   *
   * @param ttlSeconds 0 for a value that does not expire
   */
  public FragmentWriter cell(
      int columnId,
      byte @Nullable [] path,
      long timestampMicros,
      int ttlSeconds,
      long expiryDate,
      byte[] bytes,
      int offset,
      int length) {
    row().value(columnId, path, timestampMicros, ttlSeconds, expiryDate, bytes, offset, length);
    return this;
  }

  /** Adds a cell that expires. */
  public FragmentWriter expiringCell(
      int columnId,
      byte @Nullable [] path,
      long timestampMicros,
      int ttlSeconds,
      long expiryDate,
      byte[] value) {
    Invariant.check(ttlSeconds > 0, "a time to live in range", ttlSeconds, 0);
    row().value(columnId, path, timestampMicros, ttlSeconds, expiryDate, value, 0, value.length);
    return this;
  }

  public FragmentWriter tombstone(
      int columnId, byte @Nullable [] path, long timestampMicros, long date) {
    row().tombstone(columnId, path, timestampMicros, date);
    return this;
  }

  /** Deletes all elements of a collection up to a timestamp. Must come before its cells. */
  public FragmentWriter complexDeletion(int columnId, long timestampMicros, long date) {
    row().complexDeletion(columnId, timestampMicros, date);
    return this;
  }

  /** Copies the liveness, the deletion and the original key of a row. */
  FragmentWriter copyHead(RowReader source) {
    row().copyHead(source);
    return this;
  }

  /** Copies the current cell of a reader. */
  public FragmentWriter copyCell(RowReader cell) {
    row().copy(cell);
    return this;
  }

  public FragmentWriter endRow() {
    if (row().end()) {
      out.insertLengthBefore(bodyStart);
      lastWasRow = true;
      first = false;
    } else {
      out.length = entryStart;
    }
    bodyStart = -1;
    return this;
  }

  /** Copies a row whose body is already encoded. */
  public FragmentWriter row(
      byte[] keyBytes, int keyOffset, int keyLength, byte[] body, int bodyOffset, int bodyLength) {
    putRowKey(keyBytes, keyOffset, keyLength);
    out.putLengthPrefixed(body, bodyOffset, bodyLength);
    lastWasRow = true;
    first = false;
    return this;
  }

  /**
   * Copies the current row of a reader under another key. The deletions that cover it have been
   * applied, and are left out.
   *
   * @param originalKey replaces the one of the row; null for none
   */
  public FragmentWriter movedRow(
      byte[] key, int offset, int length, byte @Nullable [] originalKey, FragmentReader source) {
    RowReader cell = source.row(new RowReader());
    if (source.isEmptyRow() || (originalKey == null && !cell.hasOriginalKey())) {
      row(key, offset, length, source.bytes, source.bodyOffset(), source.bodyLength());
    } else {
      beginRow(key, offset, length);
      if (cell.hasLiveness()) {
        rowLiveness(cell.livenessTimestampMicros(), cell.livenessTtlSeconds(), cell.livenessDate());
      }
      if (originalKey != null) {
        originalKey(Long.MAX_VALUE, originalKey);
      }
      while (cell.nextCell()) {
        copyCell(cell);
      }
      if (!row().end()) {
        out.putByte(0); // a partial row may be empty
      }
      out.insertLengthBefore(bodyStart);
      lastWasRow = true;
      bodyStart = -1;
    }
    byte[] knownBelow = source.knownBelow();
    if (knownBelow != null) {
      markPartial(knownBelow);
    }
    return this;
  }

  /** Copies the row, or the piece of a row, at which a cursor is. */
  public FragmentWriter storedRow(EntryCursor entry) {
    int partitionLength = StoreKey.partitionLength(entry.keyBytes, entry.keyOffset);
    RowReader cell = new RowReader().reset(entry.valueBytes, entry.valueOffset, entry.valueLength);
    beginRow(entry.keyBytes, entry.keyOffset + partitionLength, entry.rowLength() - partitionLength)
        .copyHead(cell);
    while (cell.nextCell()) {
      copyCell(cell);
    }
    return endRow();
  }

  /** Makes the row that was just copied a partial one ({@link FragmentReader#knownBelow}). */
  void markPartial(byte[] knownBelow) {
    out.bytes[fragmentStart] |= FragmentReader.HAS_PARTIAL_ROWS;
    out.bytes[entryStart] = FragmentReader.PARTIAL_ROW;
    out.putLengthPrefixed(knownBelow, 0, knownBelow.length);
  }

  /** Returns whether the last entry is a row, and a row with the given key may follow it. */
  public boolean isAfterLastRow(byte[] rowKey, int length) {
    return lastWasRow
        && Arrays.compareUnsigned(
                rowKey, 0, length, out.bytes, lastKeyOffset, lastKeyOffset + lastKeyLength)
            > 0;
  }

  private void putRowKey(byte[] keyBytes, int offset, int length) {
    Invariant.check(bodyStart < 0, "the row before has ended");
    Invariant.check(RowKeys.isValid(keyBytes, offset, length), "a row key in its form");
    int order =
        first
            ? 1
            : Arrays.compareUnsigned(
                keyBytes,
                offset,
                offset + length,
                out.bytes,
                lastKeyOffset,
                lastKeyOffset + lastKeyLength);
    Invariant.check(order > 0 || (order == 0 && !lastWasRow), "rows are written in key order");
    entryStart = out.length;
    out.putByte(FragmentReader.ROW);
    putKey(keyBytes, offset, length);
  }

  private void putKey(byte[] keyBytes, int offset, int length) {
    out.putUvarint(length);
    lastKeyOffset = out.length;
    lastKeyLength = length;
    out.put(keyBytes, offset, length);
    first = false;
  }

  private RowWriter row() {
    Invariant.check(bodyStart >= 0, "a row has begun");
    return row;
  }

  /** Number of bytes written so far. */
  public int sizeBytes() {
    return out.length;
  }

  /** Returns whether the fragment is empty so far. */
  public boolean isEmpty() {
    return out.length == fragmentStart + 1;
  }

  /** Ends the fragment or mutation and returns a copy of its bytes. */
  public byte[] finish() {
    Invariant.check(fragmentStart >= 0 && bodyStart < 0, "every row has ended");
    return out.toBytes();
  }

  /** Gives up the buffer if one large mutation has made it long. */
  public void release() {
    out.clearAndShrink();
  }
}

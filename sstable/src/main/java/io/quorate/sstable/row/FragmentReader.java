package io.quorate.sstable.row;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a fragment: rows and deletions of one partition. {@link #reset} reads the head, {@link
 * #next} moves through the entries. Nothing is allocated; byte strings are given as offset and
 * length in {@link #bytes()}. Reused, not thread-safe.
 *
 * <pre>
 * Fragment := flags u8
 *           | [timestampMicros i64 | Date]                 if PARTITION_DELETION
 *           | entries to the end
 *   flags: 1 PARTITION_DELETION, 2 HAS_RANGES (some entry is a range tombstone),
 *          4 HAS_PARTIAL_ROWS
 *   the empty fragment is the one byte 0
 * Entry := kind u8 (1 row, 2 range tombstone, 3 partial row)
 *   row   := keyLength uvarint | rowKey | bodyLength uvarint | body       (see RowReader)
 *   range := startLength uvarint | start | endLength uvarint | end
 *          | timestampMicros i64 | Date                    deletes the rows in [start, end)
 *   partial row := row | cellKeyLength uvarint | cellKey                  (see knownBelow)
 * </pre>
 *
 * <p>Entries are sorted: rows strictly by key, range tombstones by start, a range before a row with
 * that key. A <em>canonical</em> fragment, as {@link FragmentMerger} writes it, has disjoint
 * ranges, adjacent ranges with the same deletion are joined, and it has no data that its own
 * deletions cover. So equal data gives equal bytes. Range tombstones do not cover the static row.
 */
public final class FragmentReader extends ByteReader {
  static final int PARTITION_DELETION = 1;
  static final int HAS_RANGES = 2;
  static final int HAS_PARTIAL_ROWS = 4;
  static final int ROW = 1;
  static final int RANGE = 2;
  static final int PARTIAL_ROW = 3;

  /** The kind of the current entry. */
  public enum Entry {
    ROW,
    RANGE_TOMBSTONE,
    END
  }

  private int flags;
  private Deletion partitionDeletion = Deletion.NONE;
  private int keyOffset;
  private int keyLength;
  private int bodyOffset;
  private int bodyLength;
  private long timestampMicros;
  private long date;
  private byte @Nullable [] knownBelow;

  public FragmentReader reset(byte[] fragment) {
    return reset(fragment, 0, fragment.length);
  }

  public FragmentReader reset(byte[] source, int offset, int length) {
    over(source, offset, length);
    flags = readByte();
    if (flags > (PARTITION_DELETION | HAS_RANGES | HAS_PARTIAL_ROWS)) {
      throw new MalformedException("fragment flags " + flags + " at " + offset);
    }
    partitionDeletion = (flags & PARTITION_DELETION) != 0 ? readDeletion() : Deletion.NONE;
    return this;
  }

  /** Moves to the next entry. */
  public Entry next() {
    if (position >= end) {
      return Entry.END;
    }
    int kind = readByte();
    keyLength = readLength();
    keyOffset = position;
    position += keyLength;
    bodyLength = readLength();
    bodyOffset = position;
    position += bodyLength;
    knownBelow = kind == PARTIAL_ROW ? readBytes(readLength()) : null;
    if (kind == ROW || kind == PARTIAL_ROW) {
      return Entry.ROW;
    }
    if (kind != RANGE) {
      throw new MalformedException("entry of kind " + kind + " before " + position);
    }
    timestampMicros = readLong();
    if (timestampMicros == RowReader.NO_TIMESTAMP) {
      throw new MalformedException("timestamp out of range before " + position);
    }
    date = Dates.read(this);
    return Entry.RANGE_TOMBSTONE;
  }

  /** Moves to the next row, past any range tombstones. Returns false at the end. */
  public boolean nextRow() {
    Entry found = next();
    while (found == Entry.RANGE_TOMBSTONE) {
      found = next();
    }
    return found == Entry.ROW;
  }

  private Deletion readDeletion() {
    long timestamp = readLong();
    if (timestamp == RowReader.NO_TIMESTAMP) {
      throw new MalformedException("timestamp out of range before " + position);
    }
    return new Deletion(timestamp, Dates.read(this));
  }

  /** {@link Deletion#NONE} when the partition is not deleted. */
  public Deletion partitionDeletion() {
    return partitionDeletion;
  }

  boolean hasRanges() {
    return (flags & HAS_RANGES) != 0;
  }

  /** Returns whether a read has left out cells of some row of a fragment. */
  public static boolean hasPartialRows(byte[] fragment) {
    return (fragment[0] & HAS_PARTIAL_ROWS) != 0;
  }

  /** Returns whether some row of a fragment {@linkplain #isTooLarge is too large}. */
  public static boolean hasTooLargeRow(byte[] fragment) {
    FragmentReader rows = new FragmentReader().reset(fragment);
    while (rows.hasPartialRows() && rows.next() != Entry.END) {
      if (rows.isTooLarge()) {
        return true;
      }
    }
    return false;
  }

  boolean hasPartialRows() {
    return (flags & HAS_PARTIAL_ROWS) != 0;
  }

  /**
   * Returns the key of the first cell that a read has left out of the row; null if the row is
   * whole. From that cell on, the row has only the cells that the read wanted ({@link
   * CellSelection}). In a mutation this has no meaning.
   */
  public byte @Nullable [] knownBelow() {
    return knownBelow;
  }

  /** Returns whether the wanted cells of the row were too many, so that none of them is known. */
  public boolean isTooLarge() {
    return knownBelow != null && knownBelow.length == 0;
  }

  /** Returns whether the row has no content. Only a partial row can be empty. */
  public boolean isEmptyRow() {
    return bodyLength == 1;
  }

  /** Returns a copy of the row's key. */
  public byte[] rowKey() {
    return Arrays.copyOfRange(bytes, keyOffset, keyOffset + keyLength);
  }

  /** Offset of the row's key, or of the range's start. */
  public int keyOffset() {
    return keyOffset;
  }

  public int keyLength() {
    return keyLength;
  }

  public boolean isStaticRow() {
    return RowKeys.isStatic(bytes, keyOffset, keyLength);
  }

  public int bodyOffset() {
    return bodyOffset;
  }

  public int bodyLength() {
    return bodyLength;
  }

  /** Offset of the range's end. */
  public int rangeEndOffset() {
    return bodyOffset;
  }

  public int rangeEndLength() {
    return bodyLength;
  }

  /** Timestamp of the range tombstone. */
  public long timestampMicros() {
    return timestampMicros;
  }

  /** Local time of the range tombstone. */
  public long localSeconds() {
    return Dates.seconds(date);
  }

  /** The {@linkplain Dates date} of the range tombstone. */
  public long date() {
    return date;
  }

  /** Resets {@code row} to the body of the current row. */
  public RowReader row(RowReader row) {
    return row.reset(bytes, bodyOffset, bodyLength);
  }

  public RangeTombstone rangeTombstone() {
    return new RangeTombstone(
        Arrays.copyOfRange(bytes, keyOffset, keyOffset + keyLength),
        Arrays.copyOfRange(bytes, bodyOffset, bodyOffset + bodyLength),
        new Deletion(timestampMicros, date));
  }

  /**
   * Returns the latest time at which a cell of a fragment was deleted or has expired; 0 if none.
   *
   * @param mostSeconds later times are ignored
   */
  public static long latestDeletionSeconds(byte[] fragment, long mostSeconds) {
    long latest = 0;
    FragmentReader rows = new FragmentReader().reset(fragment);
    RowReader row = new RowReader();
    for (var entry = rows.next(); entry != Entry.END; entry = rows.next()) {
      if (entry == Entry.ROW) {
        rows.row(row);
        while (row.nextCell()) {
          if (row.isTombstone() && row.localSeconds() <= mostSeconds) {
            latest = Math.max(latest, row.localSeconds());
          }
        }
      }
    }
    return latest;
  }
}

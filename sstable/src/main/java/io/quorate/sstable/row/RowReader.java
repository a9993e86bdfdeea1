package io.quorate.sstable.row;

import java.util.Arrays;

/**
 * Reads the body of a row. {@link #reset} reads the head, {@link #nextCell} moves through the
 * cells. Nothing is allocated; byte strings are given as offset and length in {@link #bytes()}.
 * Reused, not thread-safe.
 *
 * <pre>
 * Body := flags u8
 *       | [livenessTimestamp i64]                          if LIVENESS
 *       | [ttlSeconds u32 | expiry Date]                   if LIVENESS_EXPIRES
 *       | [deletionTimestamp i64 | Date]                   if DELETION
 *       | [keyTimestamp i64 | length uvarint | bytes]      if ORIGINAL_KEY
 *       | [rowKeyLength uvarint]                           if PIECE
 *       | cells to the end
 *   flags: 1 LIVENESS, 2 LIVENESS_EXPIRES, 4 DELETION,
 *          8 HAS_EXPIRING (some cell expires), 16 HAS_TOMBSTONES (some cell is a tombstone or a
 *          complex deletion); these two let a reader judge a row without its cells.
 *          32 PIECE, 64 SPLIT (only in memtables and SSTables; see RowPieces), 128 ORIGINAL_KEY
 * Cell := columnId uvarint | flags u8
 *       | [timestamp i64]                                  unless ROW_TIMESTAMP
 *       | [ttlSeconds u32 | expiry Date]                   if EXPIRING
 *       | [Date]                                           if TOMBSTONE or COMPLEX_DELETION
 *       | [pathLength uvarint | path]                      if PATH
 *       | [valueLength uvarint | value]                    unless TOMBSTONE or COMPLEX_DELETION
 *   flags: 1 TOMBSTONE, 2 EXPIRING, 4 PATH, 8 ROW_TIMESTAMP (the row's liveness timestamp),
 *          16 COMPLEX_DELETION (deletes every cell of the column up to its timestamp)
 *   order: columnId, then complex deletion before cells, no path before paths, paths unsigned
 * </pre>
 *
 * <p>{@link Dates} has the form of a date. A deletion of the row deletes its liveness and its cells
 * up to a timestamp. A body does not contain data that its own deletions cover.
 *
 * <p>The <i>original key</i> has the clustering values as the client wrote them. A row has it only
 * if they cannot be rebuilt from the row key: the decimals 2.5 and 2.50 have the same row key. It
 * does not make the row live. Deletions cover it like a cell, and so does a newer liveness.
 */
public final class RowReader extends ByteReader {
  public static final int LIVENESS = 1;
  public static final int LIVENESS_EXPIRES = 2;
  public static final int DELETION = 4;
  static final int HAS_EXPIRING = 8;
  static final int HAS_TOMBSTONES = 16;
  public static final int PIECE = 32;
  static final int SPLIT = 64;
  public static final int ORIGINAL_KEY = 128;

  /** The flags that describe the head. */
  static final int OF_HEAD = LIVENESS | LIVENESS_EXPIRES | DELETION | ORIGINAL_KEY;

  public static final int TOMBSTONE = 1;
  public static final int EXPIRING = 2;
  public static final int PATH = 4;
  public static final int ROW_TIMESTAMP = 8;
  public static final int COMPLEX_DELETION = 16;

  /** The timestamp of a missing liveness or deletion. */
  public static final long NO_TIMESTAMP = Long.MIN_VALUE;

  private int flags;
  private long livenessTimestampMicros;
  private int livenessTtlSeconds;
  private long livenessDate;
  private long deletionTimestampMicros;
  private long deletionDate;
  private long originalKeyMicros;
  private int originalKeyOffset;
  private int originalKeyLength;
  private int cellsOffset;

  private int columnId;
  private int cellFlags;
  private long timestampMicros;
  private int ttlSeconds;
  private long date;
  private int pathOffset;
  private int pathLength;
  private int valueOffset;
  private int valueLength;

  /** Reads the head of a body and moves before its first cell. */
  public RowReader reset(byte[] source, int offset, int length) {
    over(source, offset, length);
    flags = readByte();
    if ((flags & (LIVENESS | LIVENESS_EXPIRES)) == LIVENESS_EXPIRES) {
      throw new MalformedException("row flags " + flags + " at " + offset);
    }
    livenessTimestampMicros = (flags & LIVENESS) != 0 ? readTimestamp() : NO_TIMESTAMP;
    if ((flags & LIVENESS_EXPIRES) != 0) {
      livenessTtlSeconds = readTtl();
      livenessDate = Dates.read(this);
    } else {
      livenessTtlSeconds = 0;
      livenessDate = 0;
    }
    if ((flags & DELETION) != 0) {
      deletionTimestampMicros = readTimestamp();
      deletionDate = Dates.read(this);
    } else {
      deletionTimestampMicros = NO_TIMESTAMP;
      deletionDate = 0;
    }
    if ((flags & ORIGINAL_KEY) != 0) {
      originalKeyMicros = readTimestamp();
      originalKeyLength = readLength();
      originalKeyOffset = position;
      position += originalKeyLength;
    }
    if ((flags & PIECE) != 0) {
      readUvarint();
    }
    cellsOffset = position;
    columnId = -1;
    return this;
  }

  /** Moves before the first cell again. */
  void rewind() {
    position = cellsOffset;
  }

  /** Returns whether the value of an entry is the head or a piece of a split row. */
  public static boolean isOfSplitRow(byte[] value, int offset) {
    return (value[offset] & (SPLIT | PIECE)) != 0;
  }

  /** Returns whether the value of an entry continues the row of the entry before. */
  public static boolean isPiece(byte[] value, int offset) {
    return (value[offset] & PIECE) != 0;
  }

  /** Returns whether the row has a liveness, a deletion or an original key. */
  public boolean hasHead() {
    return (flags & OF_HEAD) != 0;
  }

  /** Moves to the next cell or complex deletion; false at the end. */
  public boolean nextCell() {
    if (position >= end) {
      return false;
    }
    columnId = readUvarint();
    int cell = readByte();
    cellFlags = cell;
    if (cell >= 32 || (cell & (TOMBSTONE | EXPIRING)) == (TOMBSTONE | EXPIRING)) {
      throw new MalformedException("cell flags " + cell + " before " + position);
    }
    if ((cell & COMPLEX_DELETION) != 0 && (cell & (TOMBSTONE | EXPIRING | PATH)) != 0) {
      throw new MalformedException("complex deletion's flags " + cell + " before " + position);
    }
    if ((cell & ROW_TIMESTAMP) == 0) {
      timestampMicros = readTimestamp();
    } else if ((flags & LIVENESS) != 0) {
      timestampMicros = livenessTimestampMicros;
    } else {
      throw new MalformedException("cell without a timestamp before " + position);
    }
    ttlSeconds = (cell & EXPIRING) != 0 ? readTtl() : 0;
    date = (cell & (EXPIRING | TOMBSTONE | COMPLEX_DELETION)) != 0 ? Dates.read(this) : 0;
    pathOffset = position;
    pathLength = 0;
    if ((cell & PATH) != 0) {
      pathLength = readLength();
      pathOffset = position;
      position += pathLength;
    }
    valueOffset = position;
    valueLength = 0;
    if ((cell & (TOMBSTONE | COMPLEX_DELETION)) == 0) {
      valueLength = readLength();
      valueOffset = position;
      position += valueLength;
    }
    return true;
  }

  /** Returns whether a body deletes nothing, and nothing in it expires. */
  public static boolean isPlain(byte[] body, int offset) {
    return (body[offset] & ~LIVENESS) == 0;
  }

  private long readTimestamp() {
    long timestamp = readLong();
    if (timestamp == NO_TIMESTAMP) {
      throw new MalformedException("timestamp out of range before " + position);
    }
    return timestamp;
  }

  private int readTtl() {
    int ttl = readInt();
    if (ttl <= 0) {
      throw new MalformedException("time to live out of range before " + position);
    }
    return ttl;
  }

  /**
   * Returns whether the row is visible at {@code nowSeconds}: it has a liveness, or a cell that is
   * neither deleted nor expired. Moves through the cells.
   */
  public boolean isLive(long nowSeconds) {
    if ((flags & LIVENESS) != 0 && !livenessExpired(nowSeconds)) {
      return true;
    }
    if ((flags & (HAS_EXPIRING | HAS_TOMBSTONES)) == 0) {
      return position < end;
    }
    while (nextCell()) {
      if (isLiveCell(nowSeconds)) {
        return true;
      }
    }
    return false;
  }

  /** Returns false if no cell is a deletion. A merge turns expired cells into deletions. */
  public boolean hasTombstones() {
    return (flags & HAS_TOMBSTONES) != 0;
  }

  int flags() {
    return flags;
  }

  public boolean hasLiveness() {
    return (flags & LIVENESS) != 0;
  }

  /** {@link #NO_TIMESTAMP} when the row has no liveness. */
  public long livenessTimestampMicros() {
    return livenessTimestampMicros;
  }

  public boolean livenessExpires() {
    return (flags & LIVENESS_EXPIRES) != 0;
  }

  /** 0 when the liveness does not expire. */
  public int livenessTtlSeconds() {
    return livenessTtlSeconds;
  }

  /** 0 when the liveness does not expire. */
  public long livenessExpiresAtSeconds() {
    return Dates.seconds(livenessDate);
  }

  /** The {@linkplain Dates date} of the liveness's expiry; 0 when it does not expire. */
  public long livenessDate() {
    return livenessDate;
  }

  public boolean livenessExpired(long nowSeconds) {
    return livenessExpires() && livenessExpiresAtSeconds() <= nowSeconds;
  }

  public boolean hasDeletion() {
    return (flags & DELETION) != 0;
  }

  /** {@link #NO_TIMESTAMP} when the row is not deleted. */
  public long deletionTimestampMicros() {
    return deletionTimestampMicros;
  }

  public long deletionLocalSeconds() {
    return Dates.seconds(deletionDate);
  }

  /** The {@linkplain Dates date} of the row's deletion; 0 when it is not deleted. */
  public long deletionDate() {
    return deletionDate;
  }

  public boolean hasOriginalKey() {
    return (flags & ORIGINAL_KEY) != 0;
  }

  /** {@link #NO_TIMESTAMP} when the row has no original key. */
  public long originalKeyMicros() {
    return hasOriginalKey() ? originalKeyMicros : NO_TIMESTAMP;
  }

  public int originalKeyOffset() {
    return originalKeyOffset;
  }

  public int originalKeyLength() {
    return originalKeyLength;
  }

  /** Compares the original keys of two rows. The greater one wins; a missing one is the least. */
  static int compareOriginalKeys(RowReader left, RowReader right) {
    int order = Long.compare(left.originalKeyMicros(), right.originalKeyMicros());
    return order != 0 || !left.hasOriginalKey()
        ? order
        : Arrays.compareUnsigned(
            left.bytes,
            left.originalKeyOffset,
            left.originalKeyOffset + left.originalKeyLength,
            right.bytes,
            right.originalKeyOffset,
            right.originalKeyOffset + right.originalKeyLength);
  }

  public int columnId() {
    return columnId;
  }

  int cellFlags() {
    return cellFlags;
  }

  public long timestampMicros() {
    return timestampMicros;
  }

  public boolean isTombstone() {
    return (cellFlags & TOMBSTONE) != 0;
  }

  public boolean isExpiring() {
    return (cellFlags & EXPIRING) != 0;
  }

  public boolean isComplexDeletion() {
    return (cellFlags & COMPLEX_DELETION) != 0;
  }

  /** Returns whether the current cell has the timestamp and the expiry of the row's liveness. */
  public boolean hasTimesOfLiveness() {
    return timestampMicros == livenessTimestampMicros
        && ttlSeconds == livenessTtlSeconds
        && expiresAtSeconds() == livenessExpiresAtSeconds();
  }

  public boolean hasPath() {
    return (cellFlags & PATH) != 0;
  }

  /** Returns whether the current cell has a value that has not expired at {@code nowSeconds}. */
  public boolean isLiveCell(long nowSeconds) {
    return (cellFlags & (TOMBSTONE | COMPLEX_DELETION)) == 0
        && ((cellFlags & EXPIRING) == 0 || Dates.seconds(date) > nowSeconds);
  }

  /** 0 when the cell does not expire. */
  public int ttlSeconds() {
    return ttlSeconds;
  }

  /** 0 when the cell does not expire. */
  public long expiresAtSeconds() {
    return isExpiring() ? Dates.seconds(date) : 0;
  }

  /** Wall time at which the tombstone or complex deletion was made. */
  public long localSeconds() {
    return isExpiring() ? 0 : Dates.seconds(date);
  }

  /** The {@linkplain Dates date} of the cell's deletion or expiry; 0 when it has neither. */
  public long date() {
    return date;
  }

  public int pathOffset() {
    return pathOffset;
  }

  public int pathLength() {
    return pathLength;
  }

  public int valueOffset() {
    return valueOffset;
  }

  public int valueLength() {
    return valueLength;
  }

  /** Order of the current cell within its column, apart from its path. */
  int rank() {
    return (cellFlags & COMPLEX_DELETION) != 0 ? 0 : (cellFlags & PATH) == 0 ? 1 : 2;
  }

  /** Compares the columns and paths of two readers' current cells. */
  public static int compareCells(RowReader left, RowReader right) {
    if (left.columnId != right.columnId) {
      return Integer.compare(left.columnId, right.columnId);
    }
    int leftRank = left.rank();
    int rightRank = right.rank();
    if (leftRank != rightRank) {
      return Integer.compare(leftRank, rightRank);
    }
    return leftRank < 2
        ? 0
        : Arrays.compareUnsigned(
            left.bytes,
            left.pathOffset,
            left.pathOffset + left.pathLength,
            right.bytes,
            right.pathOffset,
            right.pathOffset + right.pathLength);
  }
}

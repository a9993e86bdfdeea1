package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the body of a row ({@link RowReader} draws it) to a {@link ByteWriter}, in canonical form:
 * cells are in order, data that the row's own deletions cover is left out, and so are timestamps
 * that equal the liveness's. Reused, not thread-safe.
 */
final class RowWriter {
  private static final byte[] NO_PATH = {};

  private final ByteWriter out;
  private int start;
  private int headFlags;
  private boolean headWritten;
  private long livenessTimestampMicros;
  private int livenessTtlSeconds;
  private long livenessDate;
  private long deletionTimestampMicros;
  private long deletionDate;
  private long originalKeyMicros;
  private final ByteWriter originalKey = new ByteWriter(0);

  /** The position of the first cell. */
  private int cellsStart;

  /** Column and timestamp of the last complex deletion. */
  private int complexColumnId;

  private long complexTimestampMicros;

  /** Column, rank and path of the last cell, to check the order. */
  private int lastColumnId;

  private int lastRank;
  private byte[] lastPath = new byte[32];
  private int lastPathLength;

  RowWriter(ByteWriter out) {
    this.out = out;
  }

  void begin() {
    start = out.length;
    headFlags = 0;
    headWritten = false;
    livenessTimestampMicros = RowReader.NO_TIMESTAMP;
    deletionTimestampMicros = RowReader.NO_TIMESTAMP;
    complexColumnId = -1;
    complexTimestampMicros = RowReader.NO_TIMESTAMP;
    lastColumnId = -1;
    lastRank = 0;
    lastPathLength = 0;
  }

  /** Begins a piece of a row ({@link RowPieces}). It has only cells. */
  void beginPiece(int rowKeyLength) {
    begin();
    headWritten = true;
    out.putByte(RowReader.PIECE);
    out.putUvarint(rowKeyLength);
  }

  /** Writes the liveness, the deletion and the original key of a row. */
  void copyHead(RowReader row) {
    if (row.hasLiveness()) {
      liveness(row.livenessTimestampMicros(), row.livenessTtlSeconds(), row.livenessDate());
    }
    if (row.hasDeletion()) {
      deletion(row.deletionTimestampMicros(), row.deletionDate());
    }
    copyOriginalKey(row);
  }

  void liveness(long timestampMicros, int ttlSeconds, long expiryDate) {
    Invariant.check(!headWritten, "a row's liveness comes before its cells");
    Invariant.check(timestampMicros != RowReader.NO_TIMESTAMP, "a timestamp in range");
    Invariant.check(ttlSeconds >= 0, "a time to live in range", ttlSeconds, 0);
    headFlags =
        (headFlags & ~RowReader.LIVENESS_EXPIRES)
            | RowReader.LIVENESS
            | (ttlSeconds > 0 ? RowReader.LIVENESS_EXPIRES : 0);
    livenessTimestampMicros = timestampMicros;
    livenessTtlSeconds = ttlSeconds;
    livenessDate = expiryDate;
  }

  void deletion(long timestampMicros, long date) {
    Invariant.check(!headWritten, "a row's deletion comes before its cells");
    Invariant.check(timestampMicros != RowReader.NO_TIMESTAMP, "a timestamp in range");
    headFlags |= RowReader.DELETION;
    deletionTimestampMicros = timestampMicros;
    deletionDate = date;
  }

  void originalKey(long timestampMicros, byte[] bytes, int offset, int length) {
    Invariant.check(!headWritten, "a row's original key comes before its cells");
    headFlags |= RowReader.ORIGINAL_KEY;
    originalKeyMicros = timestampMicros;
    originalKey.clear();
    originalKey.put(bytes, offset, length);
  }

  /** Writes the original key of a row, if it has one. */
  void copyOriginalKey(RowReader row) {
    if (row.hasOriginalKey()) {
      originalKey(
          row.originalKeyMicros(), row.bytes, row.originalKeyOffset(), row.originalKeyLength());
    }
  }

  void value(
      int columnId,
      byte @Nullable [] path,
      long timestampMicros,
      int ttlSeconds,
      long expiryDate,
      byte[] value,
      int valueOffset,
      int valueLength) {
    byte[] pathBytes = path == null ? NO_PATH : path;
    int flags = (path == null ? 0 : RowReader.PATH) | (ttlSeconds > 0 ? RowReader.EXPIRING : 0);
    Invariant.check(ttlSeconds >= 0, "a time to live in range", ttlSeconds, 0);
    put(
        columnId,
        flags,
        timestampMicros,
        ttlSeconds,
        expiryDate,
        pathBytes,
        0,
        pathBytes.length,
        value,
        valueOffset,
        valueLength);
  }

  void tombstone(int columnId, byte @Nullable [] path, long timestampMicros, long date) {
    byte[] pathBytes = path == null ? NO_PATH : path;
    int flags = RowReader.TOMBSTONE | (path == null ? 0 : RowReader.PATH);
    put(columnId, flags, timestampMicros, 0, date, pathBytes, 0, pathBytes.length, NO_PATH, 0, 0);
  }

  void complexDeletion(int columnId, long timestampMicros, long date) {
    put(
        columnId,
        RowReader.COMPLEX_DELETION,
        timestampMicros,
        0,
        date,
        NO_PATH,
        0,
        0,
        NO_PATH,
        0,
        0);
  }

  /** Writes the current cell of a reader. */
  void copy(RowReader cell) {
    copy(cell, cell.columnId());
  }

  /** Writes the current cell of a reader into a given column. */
  void copy(RowReader cell, int columnId) {
    put(
        columnId,
        cell.cellFlags() & ~RowReader.ROW_TIMESTAMP,
        cell.timestampMicros(),
        cell.ttlSeconds(),
        cell.date(),
        cell.bytes,
        cell.pathOffset(),
        cell.pathLength(),
        cell.bytes,
        cell.valueOffset(),
        cell.valueLength());
  }

  /** Writes the current cell of a reader, which has expired, as a tombstone. */
  void copyExpired(RowReader cell) {
    put(
        cell.columnId(),
        (cell.cellFlags() & RowReader.PATH) | RowReader.TOMBSTONE,
        cell.timestampMicros(),
        0,
        cell.date(),
        cell.bytes,
        cell.pathOffset(),
        cell.pathLength(),
        NO_PATH,
        0,
        0);
  }

  private void put(
      int columnId,
      int flags,
      long timestampMicros,
      int ttlSeconds,
      long date,
      byte[] path,
      int pathOffset,
      int pathLength,
      byte[] value,
      int valueOffset,
      int valueLength) {
    Invariant.check(timestampMicros != RowReader.NO_TIMESTAMP, "a timestamp in range");
    if (!headWritten) {
      writeHead();
    }
    checkOrder(columnId, flags, path, pathOffset, pathLength);
    if (timestampMicros <= deletionTimestampMicros
        || (columnId == complexColumnId && timestampMicros <= complexTimestampMicros)) {
      return;
    }
    boolean deleted = (flags & (RowReader.TOMBSTONE | RowReader.COMPLEX_DELETION)) != 0;
    if ((flags & RowReader.COMPLEX_DELETION) != 0) {
      complexColumnId = columnId;
      complexTimestampMicros = timestampMicros;
    }
    boolean rowTimestamp = timestampMicros == livenessTimestampMicros;
    out.putUvarint(columnId);
    out.putByte(rowTimestamp ? flags | RowReader.ROW_TIMESTAMP : flags);
    if (!rowTimestamp) {
      out.putLong(timestampMicros);
    }
    if ((flags & RowReader.EXPIRING) != 0) {
      out.putInt(ttlSeconds);
      Dates.write(out, date);
      out.bytes[start] |= RowReader.HAS_EXPIRING;
    }
    if (deleted) {
      Dates.write(out, date);
      out.bytes[start] |= RowReader.HAS_TOMBSTONES;
    }
    if ((flags & RowReader.PATH) != 0) {
      out.putLengthPrefixed(path, pathOffset, pathLength);
    }
    if (!deleted) {
      out.putLengthPrefixed(value, valueOffset, valueLength);
    }
  }

  private void checkOrder(int columnId, int flags, byte[] path, int pathOffset, int pathLength) {
    int rank =
        (flags & RowReader.COMPLEX_DELETION) != 0 ? 0 : (flags & RowReader.PATH) == 0 ? 1 : 2;
    int order = Integer.compare(columnId, lastColumnId);
    if (order == 0) {
      order = Integer.compare(rank, lastRank);
    }
    if (order == 0 && rank == 2) {
      order =
          Arrays.compareUnsigned(
              path, pathOffset, pathOffset + pathLength, lastPath, 0, lastPathLength);
    }
    Invariant.check(order > 0, "cells are written in order of column and path");
    lastColumnId = columnId;
    lastRank = rank;
    if (pathLength > lastPath.length) {
      lastPath = new byte[pathLength * 2];
    }
    System.arraycopy(path, pathOffset, lastPath, 0, pathLength);
    lastPathLength = pathLength;
  }

  private void writeHead() {
    headWritten = true;
    if (livenessTimestampMicros <= deletionTimestampMicros) {
      headFlags &= ~(RowReader.LIVENESS | RowReader.LIVENESS_EXPIRES);
      livenessTimestampMicros = RowReader.NO_TIMESTAMP;
    }
    if (originalKeyMicros <= deletionTimestampMicros
        || originalKeyMicros < livenessTimestampMicros) {
      headFlags &= ~RowReader.ORIGINAL_KEY;
    }
    out.putByte(headFlags);
    if ((headFlags & RowReader.LIVENESS) != 0) {
      out.putLong(livenessTimestampMicros);
    }
    if ((headFlags & RowReader.LIVENESS_EXPIRES) != 0) {
      out.putInt(livenessTtlSeconds);
      Dates.write(out, livenessDate);
    }
    if ((headFlags & RowReader.DELETION) != 0) {
      out.putLong(deletionTimestampMicros);
      Dates.write(out, deletionDate);
    }
    if ((headFlags & RowReader.ORIGINAL_KEY) != 0) {
      out.putLong(originalKeyMicros);
      out.putLengthPrefixed(originalKey.bytes, 0, originalKey.length);
    }
    cellsStart = out.length;
  }

  /** Returns whether the body that has just ended has nothing but an original key. */
  boolean hasOnlyOriginalKey() {
    return headFlags == RowReader.ORIGINAL_KEY && out.length == cellsStart;
  }

  /** Ends the body. An empty body is removed, and false is returned. */
  boolean end() {
    if (!headWritten) {
      writeHead();
    }
    if (out.length == start + 1) {
      out.length = start;
      return false;
    }
    return true;
  }
}

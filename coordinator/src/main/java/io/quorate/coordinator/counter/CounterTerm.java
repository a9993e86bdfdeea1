package io.quorate.coordinator.counter;

import io.quorate.protocol.types.BigEndian;
import io.quorate.sstable.row.RowReader;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * A time in which this node has lost no rows of a table. So the node has the latest total of each
 * part that it has written in this term. Of its earlier parts, other replicas may have later
 * totals.
 *
 * <pre>
 *   path  := writer 16 bytes | generation i64 | epoch i64      of the term that began the part
 *   value := total i64 [| mark i64]                            of a later term that continues it
 * </pre>
 *
 * @param writer stands for the node, the table and its last truncation. A part from a snapshot of
 *     another table is never continued, because another snapshot may have a later total
 * @param generation changes with each start of the node, and after a damaged file
 * @param epoch since which the node has had the same ranges of the keyspace
 */
record CounterTerm(UUID writer, long generation, long epoch) {
  private static final int PATH_BYTES = 32;

  /** Returns the path of a part that begins in this term. */
  byte[] newPath() {
    return ByteBuffer.allocate(PATH_BYTES)
        .putLong(writer.getMostSignificantBits())
        .putLong(writer.getLeastSignificantBits())
        .putLong(generation)
        .putLong(epoch)
        .array();
  }

  /** Returns the value of a part that is written in this term. */
  byte[] value(byte[] path, long total) {
    return hasBegun(path, 0)
        ? ByteBuffer.allocate(Long.BYTES).putLong(total).array()
        : ByteBuffer.allocate(2 * Long.BYTES).putLong(total).putLong(mark()).array();
  }

  /** Returns whether a cell is a part of this writer, from any term. */
  boolean isOwn(RowReader cell) {
    return cell.hasPath()
        && !cell.isTombstone()
        && cell.pathLength() == PATH_BYTES
        && cell.valueLength() >= Long.BYTES
        && longAt(cell.bytes(), cell.pathOffset(), 0) == writer.getMostSignificantBits()
        && longAt(cell.bytes(), cell.pathOffset(), 1) == writer.getLeastSignificantBits();
  }

  /** Returns whether the total of an {@linkplain #isOwn own} part is from this term. */
  boolean hasWritten(RowReader cell) {
    return cell.valueLength() == 2 * Long.BYTES
        ? longAt(cell.bytes(), cell.valueOffset(), 1) == mark()
        : hasBegun(cell.bytes(), cell.pathOffset());
  }

  private boolean hasBegun(byte[] path, int offset) {
    return longAt(path, offset, 2) == generation && longAt(path, offset, 3) == epoch;
  }

  private long mark() {
    return Long.rotateLeft(generation, Integer.SIZE) ^ epoch;
  }

  private static long longAt(byte[] bytes, int offset, int index) {
    return BigEndian.readLong(bytes, offset + index * Long.BYTES);
  }
}

package io.quorate.migrate.rows;

import java.nio.ByteBuffer;

/**
 * A value with its write time and its expiry: a column, an element of a collection, or a field of a
 * user type.
 *
 * @param path the key in a map, the element of a set, or the position of a field as two bytes.
 *     Empty for an element of a list, and for a column that is one cell
 * @param value empty for an element of a set
 * @param writeMicros since 1970, or {@link #UNKNOWN}
 * @param expirySeconds since 1970, {@link #NEVER} or {@link #UNKNOWN}
 */
@SuppressWarnings("ArrayRecordComponent") // cells are compared by RowDifference
public record MovedCell(byte[] path, byte[] value, long writeMicros, long expirySeconds) {
  /** CQL does not show the times of counters, nor before Cassandra 5.0 those of elements. */
  public static final long UNKNOWN = Long.MIN_VALUE;

  public static final long NEVER = Long.MAX_VALUE;
  public static final byte[] NO_BYTES = {};

  static byte[] fieldPath(int position) {
    return new byte[] {(byte) (position >> 8), (byte) position};
  }

  int fieldPosition() {
    return ByteBuffer.wrap(path).getShort();
  }
}

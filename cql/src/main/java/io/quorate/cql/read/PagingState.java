package io.quorate.cql.read;

import io.quorate.cql.request.RequestException;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.environment.Crc32c;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteSink;
import io.quorate.sstable.row.RowKeys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The position at which a page has ended. It contains everything that any node needs to return the
 * next page, also after a restart. A role gets it through {@link SealedPositions}.
 *
 * <pre>
 * version u8 (=1) | flags u8 (1: has a row key, 2: a row was seen) | token i64 | remaining rows i64
 * | remaining rows of the partition i64 | key length u16 | key | row key to the checksum
 * | crc32c u32 of all before
 * </pre>
 *
 * @param rowKey the key of the last row that was read; null if its partition is complete
 * @param rowSeen whether the partition had any visible row so far
 * @param remaining the number of rows that the LIMIT still allows
 * @param remainingInPartition the number of rows that the PER PARTITION LIMIT still allows. A
 *     vector search has no such limit, and stores the bits of the last score here
 */
public record PagingState(
    long token,
    byte[] key,
    byte @Nullable [] rowKey,
    boolean rowSeen,
    long remaining,
    long remainingInPartition) {

  private static final int VERSION = 1;
  private static final int HAS_ROW_KEY = 1;
  private static final int ROW_SEEN = 2;
  private static final int HEAD_BYTES = 28;
  private static final int CHECKSUM_BYTES = 4;

  /** A page can end at the bound of a range tombstone, which may be a little longer than a key. */
  private static final int MAX_ROW_KEY_BYTES = ClusteringSlices.MAX_KEY_LENGTH + 8;

  public byte[] encode() {
    ByteSink out = new ByteSink(HEAD_BYTES + key.length + 32);
    out.writeByte(VERSION);
    out.writeByte((rowKey == null ? 0 : HAS_ROW_KEY) | (rowSeen ? ROW_SEEN : 0));
    out.writeLong(token);
    out.writeLong(remaining);
    out.writeLong(remainingInPartition);
    out.writeShort(key.length);
    out.write(key);
    if (rowKey != null) {
      out.write(rowKey);
    }
    out.writeInt(Crc32c.of(out.array(), 0, out.length()));
    return out.toByteArray();
  }

  /**
   * Decodes the state that a client has returned.
   *
   * @throws RequestException if it is invalid
   */
  static PagingState decode(byte[] bytes) {
    PagingState state = decodeWithAnyKey(bytes);
    if (state.rowKey != null && state.rowKey.length > MAX_ROW_KEY_BYTES) {
      throw invalid();
    }
    return state;
  }

  /** The same for {@link CellCursor}. The key of a cell is as long as the key of its element. */
  static PagingState decodeWithAnyKey(byte[] bytes) {
    int end = bytes.length - CHECKSUM_BYTES;
    if (end < HEAD_BYTES
        || bytes[0] != VERSION
        || BigEndian.readInt(bytes, end) != Crc32c.of(bytes, 0, end)) {
      throw invalid();
    }
    int keyLength = BigEndian.readUnsignedShort(bytes, 26);
    int rowKeyAt = HEAD_BYTES + keyLength;
    if (rowKeyAt > end) {
      throw invalid();
    }
    boolean hasRowKey = (bytes[1] & HAS_ROW_KEY) != 0;
    byte[] rowKey = hasRowKey ? Arrays.copyOfRange(bytes, rowKeyAt, end) : null;
    PagingState state =
        new PagingState(
            BigEndian.readLong(bytes, 2),
            Arrays.copyOfRange(bytes, HEAD_BYTES, rowKeyAt),
            rowKey,
            (bytes[1] & ROW_SEEN) != 0,
            BigEndian.readLong(bytes, 10),
            BigEndian.readLong(bytes, 18));
    // The checksum detects accidental changes. A client could still construct an invalid state.
    if (state.remaining <= 0
        || state.remainingInPartition < 0
        || (rowKey != null && Arrays.compareUnsigned(rowKey, RowKeys.highest()) >= 0)) {
      throw invalid();
    }
    return state;
  }

  static RequestException invalid() {
    return new RequestException(ErrorCode.PROTOCOL_ERROR, "Invalid value for the paging state");
  }
}

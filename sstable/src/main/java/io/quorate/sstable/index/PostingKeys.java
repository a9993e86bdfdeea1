package io.quorate.sstable.index;

import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.StoreKey;
import java.util.Arrays;

/**
 * The form of a posting as an entry in memtables and SSTables.
 *
 * <pre>
 * key       := term, cut after 255 bytes | candidate
 * candidate := StoreKey of a row
 *            | partition of a StoreKey | FF         for a whole partition
 * value     := termLength u8
 * </pre>
 */
public final class PostingKeys {
  /** Longer terms are cut. Their rows are candidates for all terms that begin alike. */
  public static final int MAX_TERM_BYTES = 255;

  private static final int WHOLE_PARTITION = 0xFF;

  private PostingKeys() {}

  /** Appends the candidate that stands for a row. */
  public static void writeCandidate(
      SecondaryIndex index, byte[] key, int offset, int length, ByteWriter out) {
    if (index.isOfPartitions()) {
      out.put(key, offset, StoreKey.partitionLength(key, offset));
      out.putByte(WHOLE_PARTITION);
    } else {
      out.put(key, offset, length);
    }
  }

  /** Returns bytes that all candidates after a position are above. */
  static byte[] of(RangePosition position) {
    if (position.key().length == 0) {
      return StoreKey.firstOf(position.token());
    }
    ByteWriter out = new ByteWriter(64);
    StoreKey.writePartition(out, position.token(), position.key(), 0, position.key().length);
    out.put(position.afterRow());
    return out.toBytes();
  }

  /** Returns the position just after a candidate. */
  static RangePosition position(byte[] candidate) {
    int end = StoreKey.partitionLength(candidate, 0);
    return new RangePosition(
        StoreKey.token(candidate, 0),
        Arrays.copyOfRange(candidate, StoreKey.KEY_OFFSET, end),
        Arrays.copyOfRange(candidate, end, candidate.length));
  }
}

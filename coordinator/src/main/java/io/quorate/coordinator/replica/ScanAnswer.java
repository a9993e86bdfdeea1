package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.RangePosition;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ScanRequest}.
 *
 * <pre>
 *   answer := digest 16 | counted rows u32 | range result | reduced u8 | [summary to the end]
 * </pre>
 *
 * @param digest of the partitions before they were reduced
 * @param countedRows their number of rows, as {@link RangeRead#rowLimit} counts them
 * @param rows the reduced rows, and the position at which the answer ends
 * @param summary as in {@link ScanReducer#summary}; null if the answer has no usable rows
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScanAnswer(
    Digest digest, int countedRows, RangeRows rows, byte @Nullable [] summary) {

  /** Returns whether two replicas have read the same partitions, up to the same position. */
  public boolean agreesWith(ScanAnswer other) {
    RangePosition next = rows.next();
    RangePosition otherNext = other.rows.next();
    return digest.equals(other.digest)
        && (next == null ? otherNext == null : otherNext != null && next.compareTo(otherNext) == 0);
  }

  public long sizeBytes() {
    return rows.sizeBytes() + (summary == null ? 0 : summary.length);
  }

  static void write(ByteBuf out, ScanAnswer answer) {
    out.writeLong(answer.digest.high()).writeLong(answer.digest.low());
    out.writeInt(answer.countedRows);
    ReadCodec.writeRows(out, answer.rows);
    out.writeBoolean(answer.summary != null);
    if (answer.summary != null) {
      out.writeBytes(answer.summary);
    }
  }

  public static ScanAnswer read(ByteBuf in) {
    return new ScanAnswer(
        ReadCodec.readDigest(in),
        in.readInt(),
        ReadCodec.readRows(in),
        in.readBoolean() ? ByteBufUtil.getBytes(in.readSlice(in.readableBytes())) : null);
  }
}

package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.RangePosition;
import java.util.List;

/**
 * The answer to a {@link ScanRequest}.
 *
 * <pre>
 *   answer := digest 16 | counted rows u32 | range result | reduced u8 | [summary to the end]
 * </pre>
 *
 * @param digest of the partitions before they were reduced
 * @param rows the reduced rows with one summary. Without a summary, only the position at which the
 *     answer ends is usable
 */
public record ScanAnswer(Digest digest, RangeRows rows) {

  public boolean hasRows() {
    return !rows.summaries().isEmpty();
  }

  /** Returns whether two replicas have read the same partitions, up to the same position. */
  public boolean agreesWith(ScanAnswer other) {
    RangePosition next = rows.next();
    RangePosition otherNext = other.rows.next();
    return digest.equals(other.digest)
        && (next == null ? otherNext == null : otherNext != null && next.compareTo(otherNext) == 0);
  }

  public long sizeBytes() {
    return rows.sizeBytes();
  }

  static void write(ByteBuf out, ScanAnswer answer) {
    out.writeLong(answer.digest.high()).writeLong(answer.digest.low());
    out.writeInt(answer.rows.countedRows());
    ReadCodec.writeRows(out, answer.rows);
    out.writeBoolean(answer.hasRows());
    answer.rows.summaries().forEach(out::writeBytes);
  }

  public static ScanAnswer read(ByteBuf in) {
    Digest digest = ReadCodec.readDigest(in);
    int countedRows = in.readInt();
    if (countedRows < 0) {
      throw new IllegalArgumentException(countedRows + " rows");
    }
    RangeRows rows = ReadCodec.readRows(in);
    List<byte[]> summaries =
        in.readBoolean()
            ? List.of(ByteBufUtil.getBytes(in.readSlice(in.readableBytes())))
            : List.of();
    return new ScanAnswer(
        digest, new RangeRows(rows.partitions(), rows.next(), countedRows, summaries));
  }
}

package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.StoreKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ViewRequest}.
 *
 * <pre>
 *   answer := is truncated u8 | [row reached] | range result         see {@link ReadCodec}
 * </pre>
 *
 * @param rows rows of the table, in any order. Each element has one row, with the deletions that
 *     cover it
 * @param reached the key in the view up to which the answer is complete; null for the whole range
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ViewAnswer(List<PartitionRows> rows, byte @Nullable [] reached) {

  public long sizeBytes() {
    return new Coordinator.RangeRows(rows, null).sizeBytes();
  }

  static void write(ByteBuf out, ViewAnswer answer) {
    out.writeBoolean(answer.reached != null);
    if (answer.reached != null) {
      Wire.writeBytes32(out, answer.reached);
    }
    ReadCodec.writeRows(out, new Coordinator.RangeRows(answer.rows, null));
  }

  public static ViewAnswer read(ByteBuf in) {
    byte[] reached = in.readBoolean() ? Wire.readBytes32(in) : null;
    if (reached != null
        && (reached.length <= StoreKey.KEY_OFFSET
            || reached.length <= StoreKey.partitionLength(reached, 0))) {
      throw new IllegalArgumentException("an answer does not end at a row");
    }
    return new ViewAnswer(ReadCodec.readRows(in).partitions(), reached);
  }
}

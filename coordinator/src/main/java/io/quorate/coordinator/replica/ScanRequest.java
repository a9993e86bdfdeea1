package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.sstable.RangeCommand;
import org.jspecify.annotations.Nullable;

/**
 * A read of a range that returns reduced rows, a digest of the whole rows, or both.
 *
 * <pre>
 *   request := range read | digest u8 | reduces u8 | [reduction to the end]     see {@link ReadCodec}
 * </pre>
 *
 * @param reduction as in {@link RangeRead#reduction}; null if no rows are wanted
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ScanRequest(
    RangeCommand command,
    AwaitedUpdates updates,
    boolean wantsDigest,
    byte @Nullable [] reduction) {

  public static void write(
      ByteBuf out, RangeRead read, AwaitedUpdates updates, boolean wantsDigest) {
    ReadCodec.writeRange(out, read, updates);
    byte[] reduction = read.reduction();
    out.writeBoolean(wantsDigest).writeBoolean(reduction != null);
    if (reduction != null) {
      out.writeBytes(reduction);
    }
  }

  static ScanRequest read(ByteBuf in) {
    ReadCodec.Received<RangeCommand> range = ReadCodec.readRange(in);
    boolean wantsDigest = in.readBoolean();
    byte[] reduction =
        in.readBoolean() ? ByteBufUtil.getBytes(in.readSlice(in.readableBytes())) : null;
    return new ScanRequest(range.command(), range.updates(), wantsDigest, reduction);
  }
}

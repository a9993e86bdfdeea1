package io.quorate.coordinator.quorum;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PlanTime;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A mutation as it is stored in a hint: with the time at which it was planned, so that it does not
 * restore rows that were truncated or deleted since.
 *
 * <pre>
 *   hint := planTime | mutation        the unused first bit of planTime is isAcknowledgement
 * </pre>
 *
 * @param isAcknowledgement whether the hint has counted for a write at {@code ANY}. Then it may be
 *     the only copy
 */
public record HintedMutation(PlanTime planned, Mutation mutation, boolean isAcknowledgement) {
  public byte[] encode() {
    byte[] bytes = mutation.bytes();
    byte[] header = planned.encode();
    header[0] |= isAcknowledgement ? Byte.MIN_VALUE : 0;
    return ByteBuffer.allocate(header.length + bytes.length).put(header).put(bytes).array();
  }

  /**
   * Validates a hint that was received from another node.
   *
   * @throws RuntimeException when it is malformed
   */
  public static void check(byte[] hint) {
    ByteBuf in = Unpooled.wrappedBuffer(hint);
    PlanTime.read(in::readLong);
    ReadCodec.readMutation(in);
  }

  /** Returns the epoch of a hint without copying its mutation. */
  public static long epochOf(byte[] hint) {
    return PlanTime.read(ByteBuffer.wrap(hint)::getLong).epoch();
  }

  public static HintedMutation decode(byte[] hint) {
    ByteBuffer in = ByteBuffer.wrap(hint);
    PlanTime planned = PlanTime.read(in::getLong);
    Mutation mutation = Mutation.of(Arrays.copyOfRange(hint, in.position(), hint.length));
    return new HintedMutation(planned, mutation, hint[0] < 0);
  }
}

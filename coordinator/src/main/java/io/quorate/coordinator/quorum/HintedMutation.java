package io.quorate.coordinator.quorum;

import io.netty.buffer.Unpooled;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.sstable.row.Mutation;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A mutation as it is stored in a hint: with the epoch at which it was planned, so that it does not
 * restore rows that were truncated or deleted since.
 *
 * <pre>
 *   hint := isAcknowledgement 1 bit | epoch 63 bits | mutation
 * </pre>
 *
 * @param isAcknowledgement whether the hint has counted for a write at {@code ANY}. Then it may be
 *     the only copy
 */
public record HintedMutation(long epoch, Mutation mutation, boolean isAcknowledgement) {
  public byte[] encode() {
    byte[] bytes = mutation.bytes();
    long header = isAcknowledgement ? epoch | Long.MIN_VALUE : epoch;
    return ByteBuffer.allocate(Long.BYTES + bytes.length).putLong(header).put(bytes).array();
  }

  /**
   * Validates a hint that was received from another node.
   *
   * @throws RuntimeException when it is malformed
   */
  public static void check(byte[] hint) {
    ReadCodec.readMutation(Unpooled.wrappedBuffer(hint).skipBytes(Long.BYTES));
  }

  /** Returns the epoch of a hint without copying its mutation. */
  public static long epochOf(byte[] hint) {
    return ByteBuffer.wrap(hint).getLong() & Long.MAX_VALUE;
  }

  public static HintedMutation decode(byte[] hint) {
    Mutation mutation = Mutation.of(Arrays.copyOfRange(hint, Long.BYTES, hint.length));
    return new HintedMutation(epochOf(hint), mutation, hint[0] < 0);
  }
}

package io.quorate.coordinator.quorum;

import io.netty.buffer.Unpooled;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.sstable.row.Mutation;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A mutation as it is stored in a hint: with the epoch of the metadata with which it was planned,
 * so that it does not restore rows that were truncated since.
 *
 * <pre>
 *   hint := isAcknowledgement 1 bit | epoch 63 bits | mutation
 * </pre>
 *
 * @param isAcknowledgement whether the hint has counted for a write at {@code ANY}. Then it may be
 *     the only copy
 */
public record HintedMutation(long epoch, Mutation mutation, boolean isAcknowledgement) {
  private static final int HEADER_BYTES = Long.BYTES;

  public byte[] encode() {
    byte[] bytes = mutation.bytes();
    long header = isAcknowledgement ? epoch | Long.MIN_VALUE : epoch;
    return ByteBuffer.allocate(HEADER_BYTES + bytes.length).putLong(header).put(bytes).array();
  }

  /**
   * Validates a hint that was received from another node.
   *
   * @throws RuntimeException when it is malformed
   */
  public static void check(byte[] hint) {
    ReadCodec.readMutation(Unpooled.wrappedBuffer(hint, HEADER_BYTES, hint.length - HEADER_BYTES));
  }

  /** Returns the epoch of a hint without copying its mutation. */
  public static long epochOf(byte[] hint) {
    return ByteBuffer.wrap(hint).getLong() & Long.MAX_VALUE;
  }

  public static HintedMutation decode(byte[] hint) {
    long header = ByteBuffer.wrap(hint).getLong();
    return new HintedMutation(
        header & Long.MAX_VALUE,
        Mutation.of(Arrays.copyOfRange(hint, HEADER_BYTES, hint.length)),
        header < 0);
  }
}

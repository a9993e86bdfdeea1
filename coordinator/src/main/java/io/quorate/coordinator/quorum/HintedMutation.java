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
 *   hint := epoch i64 | mutation
 * </pre>
 */
public record HintedMutation(long epoch, Mutation mutation) {
  private static final int HEADER_BYTES = Long.BYTES;

  public byte[] encode() {
    byte[] bytes = mutation.bytes();
    return ByteBuffer.allocate(HEADER_BYTES + bytes.length).putLong(epoch).put(bytes).array();
  }

  /**
   * Validates a hint that was received from another node.
   *
   * @throws RuntimeException when it is malformed
   */
  public static void check(byte[] hint) {
    ReadCodec.readMutation(Unpooled.wrappedBuffer(hint, HEADER_BYTES, hint.length - HEADER_BYTES));
  }

  public static HintedMutation decode(byte[] hint) {
    return new HintedMutation(
        ByteBuffer.wrap(hint).getLong(),
        Mutation.of(Arrays.copyOfRange(hint, HEADER_BYTES, hint.length)));
  }
}

package io.quorate.coordinator.quorum;

import io.netty.buffer.Unpooled;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.Feature;
import io.quorate.sstable.row.Mutation;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A mutation as it is stored in a hint: with the epoch of the metadata with which it was planned,
 * so that it does not restore rows that were truncated since.
 *
 * <pre>
 *   hint := 2 u8 | epoch i64 | mutation
 *         | mutation, which begins with 1: stored before all nodes supported {@link Feature#TRUNCATIONS},
 *           and therefore before any truncation in the metadata
 * </pre>
 *
 * @param epoch 0 if unknown
 */
public record HintedMutation(long epoch, Mutation mutation) {
  private static final byte WITH_EPOCH = 2;
  private static final int HEADER_BYTES = 9;

  public byte[] encode(ClusterMetadata metadata) {
    byte[] bytes = mutation.bytes();
    if (!metadata.features().contains(Feature.TRUNCATIONS)) {
      return bytes;
    }
    return ByteBuffer.allocate(HEADER_BYTES + bytes.length)
        .put(WITH_EPOCH)
        .putLong(epoch)
        .put(bytes)
        .array();
  }

  /**
   * Validates a hint that was received from another node.
   *
   * @throws RuntimeException when it is malformed
   */
  public static void check(byte[] hint) {
    int header = hint[0] == WITH_EPOCH ? HEADER_BYTES : 0;
    ReadCodec.readMutation(Unpooled.wrappedBuffer(hint, header, hint.length - header));
  }

  public static HintedMutation decode(byte[] hint) {
    return hint[0] == WITH_EPOCH
        ? new HintedMutation(
            ByteBuffer.wrap(hint).getLong(1),
            Mutation.of(Arrays.copyOfRange(hint, HEADER_BYTES, hint.length)))
        : new HintedMutation(0, Mutation.of(hint));
  }
}

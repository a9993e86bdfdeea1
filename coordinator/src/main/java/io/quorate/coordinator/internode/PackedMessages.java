package io.quorate.coordinator.internode;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/**
 * Compresses the messages to other data centres, whose bytes are scarce and cost money.
 *
 * <pre>
 *   packed := 6 u8 | length of the message u32 | the message as an LZ4 block
 * </pre>
 */
final class PackedMessages {
  static final int KIND = 6;

  /** Smaller messages hardly shrink. */
  static final int LEAST_BYTES = 200;

  /** From this size on a sample is tried first. Chunks of SSTables are usually compressed. */
  private static final int LEAST_SAMPLED_BYTES = 128 << 10;

  private static final int SAMPLE_PARTS = 4;
  private static final int PART_BYTES = 4 << 10;
  private static final int HEADER_BYTES = 5;

  /** No LZ4 block expands more. */
  private static final int MAX_RATIO = 255;

  private static final LZ4Compressor COMPRESSOR = LZ4Factory.fastestInstance().fastCompressor();
  private static final LZ4SafeDecompressor DECOMPRESSOR =
      LZ4Factory.fastestInstance().safeDecompressor();

  private PackedMessages() {}

  /** Returns a message in its shorter form. Takes ownership of {@code message}. */
  static ByteBuf pack(ByteBuf message) {
    int length = message.readableBytes();
    if (length >= LEAST_SAMPLED_BYTES && !sampleShrinks(message)) {
      return message;
    }
    byte[] plain = ByteBufUtil.getBytes(message);
    byte[] packed = new byte[HEADER_BYTES + COMPRESSOR.maxCompressedLength(length)];
    int end = HEADER_BYTES + COMPRESSOR.compress(plain, 0, length, packed, HEADER_BYTES);
    if (end >= length) {
      return message;
    }
    message.release();
    return Unpooled.wrappedBuffer(packed, 0, end).setByte(0, KIND).setInt(1, length);
  }

  /** Returns whether some evenly spaced parts of a message shrink by 3 % together. */
  private static boolean sampleShrinks(ByteBuf message) {
    byte[] sample = new byte[SAMPLE_PARTS * PART_BYTES];
    int stepBytes = message.readableBytes() / SAMPLE_PARTS;
    for (int i = 0; i < SAMPLE_PARTS; i++) {
      message.getBytes(message.readerIndex() + i * stepBytes, sample, i * PART_BYTES, PART_BYTES);
    }
    return COMPRESSOR.compress(sample).length <= sample.length * 97 / 100;
  }

  /** Returns the content of a packed message. Throws if it is malformed or too long. */
  static ByteBuf unpack(ByteBuf message, int maxBytes) {
    int length = message.skipBytes(1).readInt();
    if (length < 1 || length > maxBytes || length / MAX_RATIO > message.readableBytes()) {
      throw new IllegalArgumentException("a packed message claims " + length + " bytes");
    }
    byte[] plain = new byte[length];
    if (DECOMPRESSOR.decompress(ByteBufUtil.getBytes(message), plain) != length) {
      throw new IllegalArgumentException("a packed message is shorter than it claims");
    }
    return Unpooled.wrappedBuffer(plain);
  }
}

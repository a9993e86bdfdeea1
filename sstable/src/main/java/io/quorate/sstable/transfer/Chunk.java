package io.quorate.sstable.transfer;

import java.nio.ByteBuffer;

/**
 * The next bytes of the files of a part. They are not encrypted: each node encrypts its files with
 * its own keys.
 *
 * @param bytes belong to one file; empty only in the last chunk of a part without files. The buffer
 *     is borrowed, so that streaming allocates no memory. Its users do not change its position
 * @param crc the CRC-32C of the file up to the end of this chunk
 * @param level the level of the SSTable at the source
 */
public record Chunk(ByteBuffer bytes, int crc, int level, boolean endsFile, boolean endsPart) {
  public int sizeBytes() {
    return bytes.remaining();
  }

  /** Returns this chunk with bytes of its own. */
  Chunk copy() {
    ByteBuffer own = ByteBuffer.allocate(sizeBytes()).put(bytes.duplicate()).flip();
    return new Chunk(own, crc, level, endsFile, endsPart);
  }
}

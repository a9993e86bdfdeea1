package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The least work that writing and reading an SSTable takes: LZ4 and CRC-32C of blocks of 4 KiB.
 * Benchmarks compare flushes and compaction with it.
 */
public final class BlockLimit {
  private static final int BLOCK_BYTES = 4 << 10;
  private static final Path NO_FILE = Path.of("memory");

  private final byte[] plain;
  private final ByteWriter blocks;
  private final int[] blockLengths;
  private final ByteWriter content = new ByteWriter(2 * BLOCK_BYTES);

  public BlockLimit(byte[] plain) {
    this.plain = plain;
    this.blocks = new ByteWriter(plain.length);
    this.blockLengths = new int[plain.length / BLOCK_BYTES + 1];
  }

  /** Writes all bytes as blocks, and returns how many bytes they take. */
  public int write() {
    blocks.clear();
    for (int at = 0; at < plain.length; at += BLOCK_BYTES) {
      byte[] block = Arrays.copyOfRange(plain, at, Math.min(plain.length, at + BLOCK_BYTES));
      blockLengths[at / BLOCK_BYTES] =
          StoredBlock.append(blocks, block, block.length, BlockCompression.LZ4);
    }
    return blocks.length();
  }

  /** Reads the blocks that were written, and returns how many bytes they hold. */
  public int read() throws IOException {
    int at = 0;
    int read = 0;
    for (int i = 0; at < blocks.length(); i++) {
      StoredBlock.content(NO_FILE, at, blocks.bytes(), at, blockLengths[i], null, true, content);
      at += blockLengths[i];
      read += content.length();
    }
    return read;
  }
}

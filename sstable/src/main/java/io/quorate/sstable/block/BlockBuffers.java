package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Arrays for the blocks that a read looks at, one for a block and one for a page of each SSTable.
 * They are reused by the next read. Not thread-safe.
 */
public final class BlockBuffers {
  /** Longer arrays, for large rows, are not kept. */
  private static final int KEPT_BYTES = 256 << 10;

  /** A read that needs more blocks from files is left to another thread. */
  private static final int MAX_UNPACKED = 32;

  /** A larger block counts once more for each such number of bytes. */
  private static final int ORDINARY_BLOCK_BYTES = 64 << 10;

  /** A read that needs more blocks from the cache is left to another thread, too. */
  private static final int MAX_READ = 2_048;

  private final List<ByteWriter> buffers = new ArrayList<>();
  private int used;
  private int unpacked;
  private int read;

  /** Begins a read. The blocks of the read before are not needed any more. */
  public BlockBuffers reuse() {
    used = 0;
    unpacked = 0;
    read = 0;
    return this;
  }

  /** Returns whether a shard may look at another block for this read. */
  public boolean mayRead() {
    return read++ < MAX_READ;
  }

  /** Returns whether a shard may unpack another block for this read. */
  public boolean mayUnpack() {
    return unpacked < MAX_UNPACKED;
  }

  /** Counts a block that a shard has unpacked. */
  public void unpacked(int blockBytes) {
    unpacked += 1 + blockBytes / ORDINARY_BLOCK_BYTES;
  }

  public ByteWriter next() {
    if (used == buffers.size()) {
      buffers.add(new ByteWriter(8 << 10));
    } else if (buffers.get(used).bytes().length > KEPT_BYTES) {
      buffers.set(used, new ByteWriter(8 << 10));
    }
    return buffers.get(used++);
  }

  /** Returns an array for a short use. It is valid until another array is asked for. */
  public ByteWriter scratch() {
    ByteWriter buffer = next();
    used--;
    return buffer;
  }
}

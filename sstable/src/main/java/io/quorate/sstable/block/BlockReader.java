package io.quorate.sstable.block;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.row.ByteWriter;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads single data blocks. Each thread reuses the arrays for the stored and for the packed block.
 */
public final class BlockReader {
  /** Larger arrays, from a large row, are not kept. */
  private static final int KEPT_BYTES = 256 << 10;

  /** To unpack a larger block would take too long on a shard. */
  private static final int MOST_SHARD_BYTES = 256 << 10;

  private static final ThreadLocal<BlockReader> OF_THREAD =
      ThreadLocal.withInitial(BlockReader::new);

  private final ByteWriter stored = new ByteWriter(8 << 10);
  private final ByteWriter packed = new ByteWriter(8 << 10);

  private BlockReader() {}

  /**
   * Reads and verifies a block.
   *
   * @param unpacks whether a packed block is made searchable
   */
  public static void read(
      BlockFile file, long position, int length, ByteWriter block, boolean unpacks)
      throws IOException {
    StoredBlock.checkExtent(file.path(), file.file(), position, length);
    BlockReader reader = OF_THREAD.get();
    try {
      reader.stored.clear();
      reader.stored.reserve(length);
      file.file().readFully(ByteBuffer.wrap(reader.stored.bytes(), 0, length), position);
      reader.open(file, position, length, block, unpacks, true);
    } catch (EOFException e) {
      throw new CorruptFileException(file.path(), "the file ends within the block at " + position);
    } finally {
      if (reader.arrayBytes() > KEPT_BYTES) {
        OF_THREAD.remove();
      }
    }
  }

  /** The size of the arrays that this thread keeps for its next read. */
  public static long keptBytes() {
    return OF_THREAD.get().arrayBytes();
  }

  private long arrayBytes() {
    return (long) stored.bytes().length + packed.bytes().length;
  }

  /**
   * Like {@link #read}, but does not wait for the disk. Returns false if the operating system does
   * not have the block in memory.
   *
   * @throws BlockNotResident if the block needs a dictionary that is not cached
   */
  public static boolean readFromPageCache(
      BlockFile file, long position, int length, ByteWriter block, boolean unpacks)
      throws IOException {
    if (length > MOST_SHARD_BYTES || length < StoredBlock.TRAILER_BYTES) {
      return false;
    }
    BlockReader reader = OF_THREAD.get();
    reader.stored.clear();
    reader.stored.reserve(length);
    if (!file.file().readCached(reader.stored.bytes(), length, position)
        || StoredBlock.contentLength(reader.stored.bytes(), 0, length) > MOST_SHARD_BYTES) {
      return false;
    }
    reader.open(file, position, length, block, unpacks, false);
    return true;
  }

  private void open(
      BlockFile file, long position, int length, ByteWriter block, boolean unpacks, boolean waits)
      throws IOException {
    ByteWriter content = unpacks ? packed : block;
    StoredBlock.content(
        file.path(), position, stored.bytes(), 0, length, file.dictionary(), waits, content);
    if (!unpacks) {
      return;
    }
    if (BlockUnpacker.isPacked(packed.bytes())) {
      new BlockUnpacker(file.partitioner())
          .unpack(file.path(), packed.bytes(), packed.length(), block);
    } else { // a block of postings
      block.clear();
      block.put(packed.bytes(), 0, packed.length());
    }
  }
}

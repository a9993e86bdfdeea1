package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockFile;
import io.quorate.sstable.block.BlockNotResident;
import io.quorate.sstable.block.BlockReader;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the blocks and pages of an SSTable through the block cache. It holds one block and one page
 * at a time, so it serves one cursor. Not thread-safe.
 */
final class CachedBlocks implements IndexCursor.Pages {
  private final BlockFile file;
  private final BlockBuffers buffers;
  private final boolean waits;
  private final boolean isScan;
  private @Nullable ByteWriter block;
  private @Nullable ByteWriter page;

  /**
   * @param waits whether blocks that are not in memory are read from the disk. If not, reading them
   *     throws {@link BlockNotResident}
   */
  CachedBlocks(BlockFile file, BlockBuffers buffers, boolean waits) {
    this(file, buffers, waits, false);
  }

  private CachedBlocks(BlockFile file, BlockBuffers buffers, boolean waits, boolean isScan) {
    this.file = file;
    this.buffers = buffers;
    this.waits = waits;
    this.isScan = isScan;
  }

  /** Returns a reader that waits, and adds only the upper levels of the index to the cache. */
  static CachedBlocks forScan(BlockFile file, BlockBuffers buffers) {
    return new CachedBlocks(file, buffers, true, true);
  }

  BlockFile file() {
    return file;
  }

  @Override
  public CachedBlocks another() {
    return new CachedBlocks(file, buffers, waits, isScan);
  }

  /**
   * Returns a block of rows or postings. It is valid until the next call.
   *
   * @param mayBePacked whether the block need not be searchable
   */
  ByteWriter block(long position, int storedLength, boolean mayBePacked) throws IOException {
    if (block == null) {
      block = buffers.next();
    }
    if (!waits && !buffers.mayRead()) {
      throw new BlockNotResident();
    }
    ByteWriter buffer = block;
    if (!file.cached().find(position, buffer)) {
      boolean isAdmitted = !isScan && file.cached().admits();
      load(position, storedLength, buffer, isAdmitted || !mayBePacked);
      if (isAdmitted) {
        file.cached().put(position, buffer.bytes(), buffer.length());
      }
    }
    return buffer;
  }

  @Override
  public byte[] page(int level, long position, int storedLength) throws IOException {
    return page(position, storedLength, pageBuffer(), !isScan || level > 0);
  }

  /** Returns an array that begins with a page of an index or a filter, until the next call. */
  byte[] page(long position, int storedLength) throws IOException {
    return page(position, storedLength, pageBuffer());
  }

  /** Reads a page into a buffer, and returns the array of the buffer. */
  byte[] page(long position, int storedLength, ByteWriter buffer) throws IOException {
    return page(position, storedLength, buffer, true);
  }

  private byte[] page(long position, int storedLength, ByteWriter buffer, boolean isAdmitted)
      throws IOException {
    if (!file.cached().find(position, buffer)) {
      load(position, storedLength, buffer, false);
      if (isAdmitted) {
        file.cached().putPage(position, buffer.bytes(), buffer.length());
      }
    }
    return buffer.bytes();
  }

  private ByteWriter pageBuffer() {
    if (page == null) {
      page = buffers.next();
    }
    return page;
  }

  private void load(long position, int length, ByteWriter buffer, boolean unpacks)
      throws IOException {
    if (waits) {
      BlockReader.read(file, position, length, buffer, unpacks);
    } else if (buffers.mayUnpack()
        && BlockReader.readFromPageCache(file, position, length, buffer, unpacks)) {
      buffers.unpacked(buffer.length());
    } else {
      throw new BlockNotResident();
    }
  }
}

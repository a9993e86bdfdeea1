package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.block.BlockCursor;
import io.quorate.sstable.block.BlockPacker;
import io.quorate.sstable.block.BlockUnpacker;
import io.quorate.sstable.block.PackedEntries;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.RangeTombstones;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.StoredRanges;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the entries of an SSTable that can search. Not thread-safe.
 *
 * <p>Blocks from the cache are searchable. A block that comes from the file, and does not get into
 * the cache, is packed ({@link BlockPacker}). It would take longer to unpack it than to read its
 * entries up to the wanted one.
 */
final class SSTableCursor extends EntryCursor {

  private final IndexCursor index;
  private final CachedBlocks blocks;
  private final long newestMicros;
  private final BlockCursor cursor = new BlockCursor();
  private final PackedEntries packed;

  /** The second cursor, which reads range tombstones; null until it is needed. */
  private @Nullable SSTableCursor ofRanges;

  /** See {@link #confineTo}; empty if all partitions are wanted. */
  private byte[] partition = RowKeys.LOWEST;

  private int block = -1;
  private boolean open;

  /** True if the current block is packed. Then {@link #packed} reads it, else {@link #cursor}. */
  private boolean isPacked;

  /** The array that holds the current block. */
  private byte[] content = RowKeys.LOWEST;

  /**
   * @param root the root of the block index
   * @param newestMicros the greatest timestamp in the SSTable
   */
  SSTableCursor(byte[] root, CachedBlocks blocks, long newestMicros) {
    this.index = new IndexCursor(root, blocks);
    this.blocks = blocks;
    this.packed = new PackedEntries(blocks.file().partitioner());
    this.newestMicros = newestMicros;
  }

  @Override
  public long newestMicros() {
    return newestMicros;
  }

  @Override
  public void confineTo(byte[] wanted) {
    partition = wanted;
  }

  @Override
  public RangeTombstones rangeTombstones(byte[] key) {
    if (ofRanges == null) {
      ofRanges = new SSTableCursor(index.root(), blocks.another(), newestMicros);
      ofRanges.confineTo(partition);
    }
    return new StoredRanges(key, ofRanges);
  }

  /** Opens a block, and moves before its first entry if it is packed. */
  private void openBlock(int wanted, boolean mayBePacked) throws IOException {
    if (open && block == wanted && !isPacked) {
      return;
    }
    open = false;
    index.moveTo(wanted);
    ByteWriter buffer = blocks.block(index.position(), index.storedLength(), mayBePacked);
    content = buffer.bytes();
    isPacked = BlockUnpacker.isPacked(content);
    if (isPacked) {
      packed.over(content, buffer.length());
    } else {
      cursor.reset(content, buffer.length());
    }
    block = wanted;
    open = true;
  }

  @Override
  public boolean seekAtOrAfter(byte[] key, int length) throws IOException {
    int wanted = index.seek(key, length);
    if (wanted == index.blockCount()) {
      return false;
    }
    boolean isInPackedBlock = open && isPacked && block == wanted;
    if (!isInPackedBlock) {
      openBlock(wanted, true);
    } else if (isBehind(key, length)) {
      // A packed block is read only forward, so each further step back would open it again.
      openBlock(wanted, false);
    }
    if (isPacked) {
      if (findPartition(key, length)) {
        return seekInPartition(key, length);
      }
      openBlock(wanted, false);
    }
    return cursor.seekAtOrAfter(key, length) ? stand() : nextBlock();
  }

  /** Returns whether the current entry of a packed block is above a key. */
  private boolean isBehind(byte[] key, int length) {
    return Arrays.compareUnsigned(packed.key, 0, packed.keyLength, key, 0, length) > 0;
  }

  private boolean findPartition(byte[] key, int length) throws CorruptFileException {
    try {
      return packed.findPartition(key, length);
    } catch (MalformedException | IndexOutOfBoundsException e) {
      throw malformed(e);
    }
  }

  private boolean seekInPartition(byte[] key, int length) throws IOException {
    while (Arrays.compareUnsigned(packed.key, 0, packed.keyLength, key, 0, length) < 0) {
      if (!nextInBlock()) {
        return nextBlock();
      }
    }
    return stand();
  }

  private CorruptFileException malformed(RuntimeException e) {
    return new CorruptFileException(
        blocks.file().path(), "block " + block + " is malformed: " + e.getMessage());
  }

  @Override
  public boolean seekBefore(byte[] key, int length) throws IOException {
    int wanted = index.seek(key, length);
    if (wanted == index.blockCount()) {
      openBlock(wanted - 1, false);
      cursor.afterLast();
    } else {
      openBlock(wanted, false);
      if (!cursor.seekAtOrAfter(key, length)) {
        cursor.afterLast();
      }
    }
    return previous();
  }

  @Override
  public boolean next() throws IOException {
    return nextInBlock() ? stand() : nextBlock();
  }

  private boolean nextInBlock() throws CorruptFileException {
    if (!isPacked) {
      return cursor.next();
    }
    try {
      return packed.next();
    } catch (MalformedException | IndexOutOfBoundsException e) {
      throw malformed(e);
    }
  }

  private boolean nextBlock() throws IOException {
    if (block + 1 == index.blockCount() || partitionEndsInBlock()) {
      return false;
    }
    openBlock(block + 1, true);
    return nextInBlock() && stand();
  }

  /** Asks the index, because a look into the next block may take another read of the disk. */
  private boolean partitionEndsInBlock() throws IOException {
    if (partition.length == 0) {
      return false;
    }
    index.moveTo(block);
    byte[] divider = index.divider();
    int length = Math.min(divider.length, partition.length);
    return Arrays.compareUnsigned(divider, 0, length, partition, 0, length) > 0;
  }

  @Override
  public boolean previous() throws IOException {
    if (isPacked) {
      openBlock(block, false);
      cursor.seekAtOrAfter(packed.key, packed.keyLength);
    }
    if (cursor.previous()) {
      return stand();
    }
    if (block == 0) {
      return false;
    }
    openBlock(block - 1, false);
    cursor.afterLast();
    return cursor.previous() && stand();
  }

  private boolean stand() {
    keyOffset = 0;
    valueBytes = content;
    if (isPacked) {
      keyBytes = packed.key;
      keyLength = packed.keyLength;
      valueOffset = packed.valueOffset;
      valueLength = packed.valueLength;
    } else {
      keyBytes = cursor.key;
      keyLength = cursor.keyLength;
      valueOffset = cursor.valueOffset;
      valueLength = cursor.valueLength;
    }
    return true;
  }
}

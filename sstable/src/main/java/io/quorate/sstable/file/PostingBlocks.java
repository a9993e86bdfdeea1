package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.block.BlockUnpacker;
import io.quorate.sstable.index.PostingKeys;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.util.Arrays;

/**
 * Writes the posting blocks of segments, and the block index of each segment. The blocks have the
 * searchable form that {@link BlockUnpacker} draws. Not thread-safe.
 */
final class PostingBlocks {
  private static final int BLOCK_BYTES = 4 << 10;

  private final BlockOutput out;
  private final BlockCompression compression;
  private final ByteWriter block = new ByteWriter(2 * BLOCK_BYTES);
  private final ByteWriter restarts = new ByteWriter(64);
  private final ByteWriter lastKey = new ByteWriter(64);
  private int blockEntries;

  /** The index of the segment that is being written. */
  private IndexWriter index;

  PostingBlocks(BlockOutput out, BlockCompression compression) {
    this.out = out;
    this.compression = compression;
    this.index = new IndexWriter(out::appendPage);
  }

  /** Returns whether the segment has no postings yet. */
  boolean isEmpty() {
    return blockEntries == 0 && index.isEmpty();
  }

  /** Adds a block that was copied. A segment has either such blocks or single postings. */
  void addBlock(Extent copy, byte[] divider) throws IOException {
    index.add(copy, divider);
  }

  /** Adds the next posting of the segment. */
  void add(byte[] key, int offset, int length, int termLength) throws IOException {
    int shared =
        Arrays.mismatch(lastKey.bytes(), 0, lastKey.length(), key, offset, offset + length);
    if (shared < 0) {
      return; // a list has the same element twice, or a partition the same term in each row
    }
    if (block.length() >= BLOCK_BYTES) {
      endBlock(key, offset, shared + 1);
    }
    if (BlockUnpacker.isRestart(blockEntries++)) {
      restarts.putInt(block.length());
      shared = 0;
    }
    int rest = length - shared;
    block.putUvarint(shared);
    block.putUvarint(rest);
    block.putUvarint(termLength > PostingKeys.MAX_TERM_BYTES ? Integer.BYTES : 1);
    block.put(key, offset + shared, rest);
    PostingKeys.writeValue(termLength, block);
    lastKey.setLength(shared);
    lastKey.put(key, offset + shared, rest);
  }

  private void endBlock(byte[] divider, int offset, int length) throws IOException {
    block.put(restarts.bytes(), 0, restarts.length());
    block.putInt(restarts.length() / Integer.BYTES);
    index.add(out.append(block, compression), Arrays.copyOfRange(divider, offset, offset + length));
    block.clear();
    restarts.clear();
    blockEntries = 0;
  }

  /** Ends the segment, and returns the place of the root of its index. */
  Extent endSegment() throws IOException {
    if (blockEntries > 0) {
      lastKey.putByte(0);
      endBlock(lastKey.bytes(), 0, lastKey.length());
      lastKey.clear();
    }
    Extent root = out.appendPage(index.finish());
    index = new IndexWriter(out::appendPage);
    return root;
  }
}

package io.quorate.sstable.file;

import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.PostingSorter;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.RowReader;
import java.io.IOException;
import java.util.Arrays;

/**
 * Writes the postings of one index into the SSTable that has their rows. Rows arrive in the order
 * of their keys, but postings are stored in the order of their terms. So they are sorted in memory,
 * and written as a <em>segment</em> each time that the memory is full. Each segment belongs to a
 * range of keys.
 *
 * <p>Each segment has a block index ({@link IndexPage}) of its posting blocks. The
 * <em>directory</em> of the segments is a block index too: an entry points to the root of a
 * segment's index, and its divider is the segment's last candidate. A segment that lacks postings
 * of its rows has no index, and its entry has the stored length 0.
 *
 * <p>The blocks have the searchable form that {@link BlockUnpacker} draws. Not thread-safe.
 */
final class PostingsWriter {
  private static final int BLOCK_BYTES = 4 << 10;

  private static final Extent INCOMPLETE = new Extent(0, 0);

  private final BlockOutput out;
  private final BlockCompression compression;
  private final long segmentBytes;
  private final IndexWriter directory;

  private PostingSorter postings;

  /** The index of the segment that is being written. */
  private IndexWriter index;

  private final ByteWriter block = new ByteWriter(2 * BLOCK_BYTES);
  private final ByteWriter restarts = new ByteWriter(64);
  private final ByteWriter lastKey = new ByteWriter(64);
  private int blockEntries;

  /**
   * @param segmentBytes the memory for sorting
   */
  PostingsWriter(
      SecondaryIndex secondary, long segmentBytes, BlockOutput out, BlockCompression compression) {
    this.out = out;
    this.compression = compression;
    this.directory = new IndexWriter(out::appendPage);
    this.index = new IndexWriter(out::appendPage);
    this.segmentBytes = segmentBytes;
    this.postings = new PostingSorter(secondary);
  }

  /**
   * Adds the next row, or the next piece of a row. A segment may end between two pieces.
   *
   * @param indexCount the number of indexes that get the row
   */
  void addRow(
      byte[] key, int keyOffset, int keyLength, byte[] body, int offset, int length, int indexCount)
      throws IOException {
    if (RowReader.isPiece(body, offset)) {
      postings.beginPiece(length, indexCount);
    } else {
      postings.beginUpdate(indexCount);
    }
    postings.addRow(key, keyOffset, keyLength, body, offset, length);
    if (postings.memoryBytes() >= segmentBytes || !postings.isComplete()) {
      endSegment();
    }
  }

  private void endSegment() throws IOException {
    byte[] last = postings.lastCandidate();
    if (last.length == 0) {
      return;
    }
    directory.add(postings.isComplete() ? writeBlocks() : INCOMPLETE, last);
    postings = new PostingSorter(postings.index());
  }

  /** Writes the postings of a segment, and returns the place of the root of their index. */
  private Extent writeBlocks() throws IOException {
    postings.drain(this::addEntry);
    if (blockEntries > 0) {
      lastKey.putByte(0);
      endBlock(lastKey.bytes(), 0, lastKey.length());
      lastKey.clear();
    }
    Extent root = out.appendPage(index.finish());
    index = new IndexWriter(out::appendPage);
    return root;
  }

  private void addEntry(byte[] key, int offset, int length, int termLength) throws IOException {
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
    block.putUvarint(1);
    block.put(key, offset + shared, rest);
    block.putByte(termLength);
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

  String sectionName() {
    return Sections.POSTINGS + postings.index().signature();
  }

  /** Writes the last segment to the file, and returns the root of the directory. */
  ByteWriter finish() throws IOException {
    endSegment();
    return directory.finish();
  }
}

package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.PostingSorter;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.RowReader;
import java.io.IOException;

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
 * <p>Not thread-safe.
 */
final class PostingsWriter {
  static final Extent INCOMPLETE = new Extent(0, 0);

  private final long segmentBytes;
  private final IndexWriter directory;
  private final PostingBlocks blocks;
  private PostingSorter postings;

  /**
   * @param segmentBytes the memory for sorting
   */
  PostingsWriter(
      SecondaryIndex secondary, long segmentBytes, BlockOutput out, BlockCompression compression) {

    this.directory = new IndexWriter(out::appendPage);
    this.blocks = new PostingBlocks(out, compression);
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
    postings.drain(blocks::add);
    return blocks.endSegment();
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

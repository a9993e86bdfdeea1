package io.quorate.sstable.file;

import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.RowKeys;
import java.io.IOException;
import java.lang.foreign.SegmentAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The postings for a range of an SSTable's rows. {@link PostingsWriter} draws the format.
 *
 * @param above the last candidate of the segment before; empty for the first segment
 * @param last the last candidate of this segment
 * @param isComplete whether the segment has postings for all terms of its rows
 * @param blocks the positions of its blocks; null if it has no postings
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PostingSegment(
    byte[] above, byte[] last, boolean isComplete, @Nullable SSTableIndex blocks) {

  /** A range of terms with fewer blocks is always searched in the postings. */
  private static final int FEW_BLOCKS = 32;

  /** If one row in this number matches, a scan of the rows finds the next candidates soon. */
  private static final int DENSE = 16;

  /** Reads the directory of a secondary index. */
  static List<PostingSegment> read(Path file, byte[] content, SegmentAllocator memory)
      throws IOException {
    ByteReader in = new ByteReader();
    in.over(content, 0, content.length);
    List<PostingSegment> segments = new ArrayList<>();
    byte[] above = RowKeys.LOWEST;
    while (in.hasRemaining()) {
      byte[] last = in.readBytes(in.readLength());
      boolean isComplete = in.readByte() == 1;
      byte[] index = in.readBytes(in.readLength());
      SSTableIndex blocks = index.length == 0 ? null : SSTableIndex.read(file, index, memory);
      segments.add(new PostingSegment(above, last, isComplete, blocks));
      above = last;
    }
    return List.copyOf(segments);
  }

  /**
   * Returns whether a scan of the rows is the better way to the next candidates. The postings of
   * several terms are not in the order of their rows, so each page of a result reads all of them.
   */
  boolean needsScan(TermRange terms) {
    if (!isComplete || blocks == null || terms.isOneTerm() || terms.infix().length > 0) {
      return !isComplete;
    }
    byte[] end = terms.end();
    int first = blocks.blockOf(terms.start(), terms.start().length);
    int after = end.length == 0 ? blocks.blockCount() : blocks.blockOf(end, end.length);
    return after - first > Math.max(FEW_BLOCKS, blocks.blockCount() / DENSE);
  }
}

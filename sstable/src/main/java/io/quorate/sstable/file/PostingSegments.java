package io.quorate.sstable.file;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.index.CandidateSearch;
import io.quorate.sstable.index.OrderedSearch;
import io.quorate.sstable.index.TermRange;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Walks the segments of one secondary index in an SSTable, as far as a search wants them. {@link
 * PostingsWriter} draws the format. Used for one walk, by one thread.
 */
final class PostingSegments {
  /** A range of terms with fewer blocks is always searched in the postings. */
  private static final int FEW_BLOCKS = 32;

  /** If one row in this number matches, a scan of the rows finds the next candidates soon. */
  private static final int DENSE = 16;

  private final CandidateSearch search;
  private final CachedBlocks blocks;
  private final IndexCursor directory;
  private int segment = -1;

  /** The last candidate of the segment before; empty for the first segment of the walk. */
  private byte[] above = RowKeys.LOWEST;

  /** The last candidate of the current segment. */
  private byte[] last = RowKeys.LOWEST;

  /**
   * @param root the root of the directory
   */
  PostingSegments(byte[] root, CachedBlocks blocks, CandidateSearch search) {
    this.search = search;
    this.blocks = blocks;
    this.directory = new IndexCursor(root, blocks);
  }

  /** Moves to the next segment. Returns false if there is none, or the search does not want it. */
  private boolean next() throws IOException {
    segment = segment < 0 ? directory.seek(search.after(), search.after().length) : segment + 1;
    if (segment == directory.blockCount()) {
      return false;
    }
    directory.moveTo(segment);
    above = last;
    last = directory.divider();
    return search.wants(above, last);
  }

  /** Returns whether the current segment has postings for all terms of its rows. */
  private boolean isComplete() {
    return directory.storedLength() > 0;
  }

  /**
   * Counts the wanted segments. Returns {@link Integer#MAX_VALUE} if there are more than {@code
   * most}, or if the rows of one must be scanned.
   */
  int count(int most) throws IOException {
    int count = 0;
    while (next()) {
      if (!isComplete() || ++count > most) {
        return Integer.MAX_VALUE;
      }
    }
    return count;
  }

  /**
   * Adds the candidates of the segments to the search.
   *
   * @param rows a cursor over the rows of the SSTable
   * @param effort the search ends soon after this number of postings and rows
   */
  void search(EntryCursor rows, int effort) throws IOException {
    CachedBlocks roots = blocks.another();
    CachedBlocks postings = blocks.another();
    int left = effort;
    while (next()) {
      byte[] root =
          isComplete() ? roots.page(directory.position(), directory.storedLength()) : null;
      if (root == null || isDense(root, postings)) {
        left -= search.scan(rows, above, last, Math.max(left, 1));
      } else {
        left -= search.search(new SSTableCursor(root, postings, Long.MAX_VALUE), Integer.MAX_VALUE);
      }
      if (left <= 0) {
        search.endAt(last); // the next segments may have further pieces of that row
      }
    }
  }

  /**
   * Returns whether a scan of the rows is the better way to the next candidates. The postings of
   * several terms are not in the order of their rows, so each page of a result reads all of them.
   */
  private boolean isDense(byte[] root, CachedBlocks postings) throws IOException {
    TermRange terms = search.terms();
    if (terms.isOneTerm() || terms.infix().length > 0) {
      return false;
    }
    IndexCursor index = new IndexCursor(root, postings);
    byte[] end = terms.end();
    int first = index.seek(terms.start(), terms.start().length);
    int after = end.length == 0 ? index.blockCount() : index.seek(end, end.length);
    return after - first > Math.max(FEW_BLOCKS, index.blockCount() / DENSE);
  }

  /**
   * Adds the postings of the segments that have wanted tokens to an ordered search.
   *
   * @param root the root of the directory
   * @return the number of segments; more than {@code most} if not all were searched
   */
  static int search(byte[] root, CachedBlocks blocks, OrderedSearch search, int effort, int most)
      throws IOException {
    IndexCursor directory = new IndexCursor(root, blocks);
    CachedBlocks roots = blocks.another();
    CachedBlocks postings = blocks.another();
    int count = 0;
    TokenRange wanted = search.tokens().from(Long.MIN_VALUE);
    for (int segment = -1; wanted != null; ) {
      byte[] first = StoreKey.firstOf(wanted.first());
      segment = Math.max(segment + 1, directory.seek(first, first.length));
      if (segment == directory.blockCount() || count++ == most) {
        break;
      }
      directory.moveTo(segment);
      if (directory.storedLength() == 0) {
        throw new IOException(blocks.file().path() + " lacks the postings of some rows");
      }
      byte[] index = roots.page(directory.position(), directory.storedLength());
      if (IndexPage.endBlock(index) > 0) {
        search.search(new SSTableCursor(index, postings, Long.MAX_VALUE), effort);
      }
      wanted = search.tokens().from(StoreKey.token(directory.divider(), 0));
    }
    return count;
  }

  /** Reads all pages and blocks of a secondary index from the file, and verifies them. */
  static void verify(Path path, StoredFile file, byte[] root) throws IOException {
    IndexCursor directory = new IndexCursor(root, new UncachedPages(path, file));
    BlockStretch stored = new BlockStretch(path, file, null, bytes -> {});
    for (int segment = 0; segment < directory.blockCount(); segment++) {
      directory.moveTo(segment);
      if (directory.storedLength() == 0) {
        continue;
      }
      byte[] ofSegment =
          StoredBlock.read(path, file, directory.position(), directory.storedLength());
      IndexCursor index = new IndexCursor(ofSegment, new UncachedPages(path, file));
      for (int block = 0; block < index.blockCount(); block++) {
        index.moveTo(block);
        stored.content(index.position(), index.storedLength());
      }
    }
  }
}

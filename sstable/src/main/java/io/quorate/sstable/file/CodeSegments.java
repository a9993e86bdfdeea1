package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockFile;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.index.CodeList;
import io.quorate.sstable.index.CodeSearch;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;

/**
 * Gives the segments of one vector index in an SSTable to a search, and reads their lists through
 * the block cache. {@link CodesWriter} draws the format. Used for one search.
 */
final class CodeSegments implements CodeSearch.Source, CodeSearch.Lists {
  private final IndexCursor segments;
  private final BlockFile file;
  private final BlockBuffers buffers;
  private int next;

  /** No token of the next segment is below this one. */
  private long firstToken;

  /**
   * @param buffers shared by the whole search, which looks at one list at a time
   */
  CodeSegments(byte[] root, BlockFile file, long minToken, BlockBuffers buffers) {
    this.segments = new IndexCursor(root, new UncachedPages(file.path(), file.file()));
    this.file = file;
    this.firstToken = minToken;
    this.buffers = buffers;
  }

  @Override
  public boolean addTo(CodeSearch search) throws IOException {
    if (next == segments.blockCount()) {
      return true;
    }
    segments.moveTo(next++);
    long lastToken = StoreKey.token(segments.divider(), 0);
    if (search.wanted().meets(firstToken, lastToken)) {
      search.addDirectory(read(segments.position(), segments.storedLength()), this);
    }
    firstToken = lastToken;
    return false;
  }

  @Override
  public CodeList read(byte[] address, int offset) throws IOException {
    return read(ByteReader.longAt(address, offset), ByteReader.intAt(address, offset + Long.BYTES));
  }

  private CodeList read(long position, int storedLength) throws IOException {
    return CodeList.read(
        new CachedBlocks(file, buffers, true).page(position, storedLength, buffers.scratch()));
  }

  /** Returns the place of a list of a directory. */
  static Extent extent(CodeList directory, int number) {
    int offset = directory.keyOffset(number);
    return new Extent(
        ByteReader.longAt(directory.keys(), offset),
        ByteReader.intAt(directory.keys(), offset + Long.BYTES));
  }

  /**
   * Returns whether a vector index has codes that no search reads any more. Its SSTable then counts
   * as one without this index, and gets it again. Blocks.
   */
  static boolean areOutdated(BlockFile file, byte[] root) throws IOException {
    IndexCursor segments = new IndexCursor(root, new UncachedPages(file.path(), file.file()));
    if (segments.blockCount() == 0) {
      return false;
    }
    try {
      segments.moveTo(0);
      return CodeList.lacksSecondBits(
          StoredBlock.read(file.path(), file.file(), segments.position(), segments.storedLength()),
          Long.BYTES + Integer.BYTES);
    } catch (CorruptFileException damage) {
      return false; // the first search reports it, and the rows stay readable
    }
  }

  /** Reads all directories and lists of a vector index from the file, and verifies them. */
  static void verify(BlockFile file, byte[] root) throws IOException {
    IndexCursor segments = new IndexCursor(root, new UncachedPages(file.path(), file.file()));
    for (int segment = 0; segment < segments.blockCount(); segment++) {
      segments.moveTo(segment);
      CodeList directory =
          CodeList.read(
              StoredBlock.read(
                  file.path(), file.file(), segments.position(), segments.storedLength()));
      for (int number = 0; number < directory.count(); number++) {
        Extent list = extent(directory, number);
        StoredBlock.read(file.path(), file.file(), list.position(), list.storedLength());
      }
    }
  }
}

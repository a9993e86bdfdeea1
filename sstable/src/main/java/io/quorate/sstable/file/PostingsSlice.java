package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockCursor;
import io.quorate.sstable.block.BlockFile;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.index.PostingKeys;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Copies one secondary index into a {@link BlockSlice}. Each segment belongs to a range of rows. If
 * the slice has all of them, the blocks of the segment are copied as they are. If it has some, the
 * postings of the other rows are left out. Not thread-safe.
 */
final class PostingsSlice {
  private final BlockFile file;
  private final String signature;
  private final TokenSet tokens;
  private final BlockStretch blocks;
  private final BlockOutput out;
  private final IndexCursor sourceDirectory;
  private final IndexWriter directory;
  private final PostingBlocks written;
  private final BlockCursor entries = new BlockCursor();
  private int nextSegment;

  /** The token of the last candidate in the segment before {@link #nextSegment}. */
  private long lastToken;

  /** The index of the segment that is being copied; null between two segments. */
  private @Nullable IndexCursor segment;

  private int nextBlock;
  private boolean isWhole;

  PostingsSlice(
      SSTable source, String signature, TokenSet tokens, BlockStretch blocks, BlockOutput out) {
    this.file = source.blocks();
    this.signature = signature;
    this.tokens = tokens;
    this.blocks = blocks;
    this.out = out;
    this.sourceDirectory = cursor(source.postings(signature));
    this.directory = new IndexWriter(out::appendPage);
    this.written = new PostingBlocks(out, source.statistics().written().compression());
    this.lastToken = source.statistics().minToken();
  }

  private IndexCursor cursor(byte[] root) {
    return new IndexCursor(root, new UncachedPages(file.path(), file.file()));
  }

  /** Copies about one block. Returns true when the section of the index is written. */
  boolean step() throws IOException {
    if (segment != null && nextBlock < segment.blockCount()) {
      copyBlock(segment);
    } else if (segment != null) {
      segment = null;
      if (!written.isEmpty()) {
        directory.add(written.endSegment(), sourceDirectory.divider());
      }
    } else if (nextSegment < sourceDirectory.blockCount()) {
      beginSegment();
    } else {
      out.appendSection(Sections.POSTINGS + signature, directory.finish());
      return true;
    }
    return false;
  }

  private void beginSegment() throws IOException {
    sourceDirectory.moveTo(nextSegment++);
    long firstToken = lastToken;
    lastToken = StoreKey.token(sourceDirectory.divider(), 0);
    if (!tokens.meets(firstToken, lastToken)) {
      return;
    }
    int rootLength = sourceDirectory.storedLength();
    if (rootLength == 0) {
      directory.add(PostingsWriter.INCOMPLETE, sourceDirectory.divider());
      return;
    }
    segment =
        cursor(StoredBlock.read(file.path(), file.file(), sourceDirectory.position(), rootLength));
    nextBlock = 0;
    isWhole = tokens.containsAll(firstToken, lastToken);
  }

  private void copyBlock(IndexCursor index) throws IOException {
    index.moveTo(nextBlock++);
    if (isWhole) {
      written.addBlock(blocks.copy(index.position(), index.storedLength(), out), index.divider());
      return;
    }
    ByteWriter content = blocks.content(index.position(), index.storedLength());
    entries.reset(content.bytes(), content.length());
    while (entries.next()) {
      int termLength =
          PostingKeys.termLength(content.bytes(), entries.valueOffset, entries.valueLength);
      if (tokens.contains(StoreKey.token(entries.key, termLength))) {
        written.add(entries.key, 0, entries.keyLength, termLength);
      }
    }
  }
}

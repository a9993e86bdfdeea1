package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockFile;
import io.quorate.sstable.index.CodeList;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Copies one vector index into a {@link BlockSlice}. Each list keeps its centroid, and the codes of
 * the wanted tokens. So no vector is read, and no centroid is computed. Not thread-safe.
 */
final class CodesSlice {
  private final BlockFile file;
  private final String signature;
  private final TokenSet tokens;
  private final BlockStretch blocks;
  private final BlockOutput out;
  private final IndexCursor sourceSegments;
  private final IndexWriter segments;
  private int nextSegment;
  private long lastToken;

  /** The segment that is being copied; null between two segments. */
  private @Nullable Directories segment;

  private int nextList;

  private record Directories(CodeList source, CodeList.Builder copy) {}

  CodesSlice(
      SSTable source, String signature, TokenSet tokens, BlockStretch blocks, BlockOutput out) {
    this.file = source.blocks();
    this.signature = signature;
    this.tokens = tokens;
    this.blocks = blocks;
    this.out = out;
    this.sourceSegments =
        new IndexCursor(source.codes(signature), new UncachedPages(file.path(), file.file()));
    this.segments = new IndexWriter(out::appendPage);
    this.lastToken = source.statistics().minToken();
  }

  /** Copies about one list. Returns true when the section of the index is written. */
  boolean step() throws IOException {
    if (segment != null && nextList < segment.source.count()) {
      copyList(segment, nextList++);
    } else if (segment != null) {
      if (segment.copy.count() > 0) {
        segments.add(out.appendPage(segment.copy.encode()), sourceSegments.divider());
      }
      segment = null;
    } else if (nextSegment < sourceSegments.blockCount()) {
      beginSegment();
    } else {
      out.appendSection(Sections.CODES + signature, segments.finish());
      return true;
    }
    return false;
  }

  private void beginSegment() throws IOException {
    sourceSegments.moveTo(nextSegment++);
    long firstToken = lastToken;
    lastToken = StoreKey.token(sourceSegments.divider(), 0);
    if (tokens.meets(firstToken, lastToken)) {
      CodeList directory =
          CodeList.read(
              blocks.content(sourceSegments.position(), sourceSegments.storedLength()).toBytes());
      segment = new Directories(directory, directory.emptied());
      nextList = 0;
    }
  }

  private void copyList(Directories directories, int number) throws IOException {
    Extent stored = CodeSegments.extent(directories.source, number);
    CodeList list = CodeList.read(blocks.content(stored.position(), stored.storedLength()).bytes());
    CodeList.Builder kept = list.emptied();
    for (int i = 0; i < list.count(); i++) {
      int key = list.keyOffset(i);
      if (tokens.contains(StoreKey.token(list.keys(), key))) {
        kept.copy(list, i, list.keys(), key, list.keyOffset(i + 1) - key);
      }
    }
    if (kept.count() > 0) {
      byte[] address = CodesWriter.address(out.appendPage(kept.encode()));
      directories.copy.copy(directories.source, number, address, 0, address.length);
    }
  }
}

package io.quorate.sstable.file;

import io.quorate.environment.Invariant;
import io.quorate.sstable.block.BlockPacker;
import io.quorate.sstable.block.KeyStep;
import io.quorate.sstable.block.PackedEntries;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A slice that consists of the stored blocks of its SSTable. They keep their compression and their
 * checksums, which are verified. The dividers of the index tell the tokens of a block. Only a block
 * at the end of a range is opened, to leave out the entries of other tokens.
 *
 * <p>Example: the slice has the tokens 25 to 60.
 *
 * <pre>
 * tokens of the block   0-19      20-34            35-49    50-64            65-80
 * in the slice          nothing   25-34, packed    copied   50-60, packed    nothing
 * </pre>
 *
 * <p>The slice has the dictionary of its SSTable. The postings ({@link PostingsSlice}), the codes
 * of vectors ({@link CodesSlice}) and the groups of the filter follow the data. The pages of the
 * index are written anew from their dividers, because the blocks have other positions.
 */
final class BlockSlice extends SSTableSlice {
  private final SSTable source;
  private final TokenSet tokens;
  private final BlockStretch blocks;
  private final IndexCursor sourceIndex;
  private final BlockOutput out;
  private final IndexWriter index;
  private final TokenSamples.Collector samples = new TokenSamples.Collector();
  private final ArrayDeque<PostingsSlice> postings = new ArrayDeque<>();
  private final ArrayDeque<CodesSlice> codes = new ArrayDeque<>();
  private final ByteWriter filter;

  /** The next data block of the source, and a lower bound of its tokens. */
  private int nextBlock;

  private long nextToken;
  private int nextFilterGroup;

  /** The number of blocks in the slice. A packed block counts by the share of its entries. */
  private double keptBlocks;

  private long minToken = Long.MAX_VALUE;
  private long maxToken = Long.MIN_VALUE;

  BlockSlice(SSTable source, TokenSet tokens, SSTableSink sink, IntConsumer bytesRead) {
    this.source = source;
    this.tokens = tokens;
    this.blocks =
        new BlockStretch(source.path(), source.blocks().file(), source.dictionary(), bytesRead);
    this.sourceIndex = source.scannedIndex();
    this.out = new BlockOutput(sink);
    this.index = new IndexWriter(out::appendPage);
    this.filter = source.filter().emptySection();
    this.nextToken = source.statistics().minToken();
    for (String signature : source.indexes()) {
      if (source.hasCodes(signature)) {
        codes.add(new CodesSlice(source, signature, tokens, blocks, out));
      } else {
        postings.add(new PostingsSlice(source, signature, tokens, blocks, out));
      }
    }
  }

  @Override
  public boolean step() throws IOException {
    if (out.position() == 0 && source.dictionary() != null) {
      out.beginWith(Objects.requireNonNull(source.readDictionary()));
    } else if (nextBlock < sourceIndex.blockCount()) {
      copyData();
      if (nextBlock == sourceIndex.blockCount()) {
        out.appendSection(Sections.END_OF_DATA, BlockSearch.endOfData());
      }
    } else if (!postings.isEmpty()) {
      if (postings.element().step()) {
        postings.remove();
      }
    } else if (!codes.isEmpty()) {
      if (codes.element().step()) {
        codes.remove();
      }
    } else if (nextFilterGroup < source.filter().groupCount()) {
      source.filter().copyGroup(nextFilterGroup++, tokens, blocks, out, filter);
    } else {
      finish();
      return true;
    }
    return false;
  }

  private void copyData() throws IOException {
    sourceIndex.moveTo(nextBlock++);
    byte[] divider = sourceIndex.divider();
    long first = nextToken;
    long last = Math.max(first, tokenOf(divider));
    nextToken = last;
    if (tokens.containsAll(first, last)) {
      Extent copy = blocks.copy(sourceIndex.position(), sourceIndex.storedLength(), out);
      add(copy, divider, first, last, 1);
    } else if (tokens.meets(first, last)) {
      pack(divider);
    } else {
      skipTo(tokens.from(last));
    }
  }

  /** Returns the token of a divider. Its block has no greater token, and the next no less. */
  private static long tokenOf(byte[] divider) {
    return IndexPage.prefix(divider, 0, divider.length);
  }

  /** Continues with the first block that can have tokens of a range. */
  private void skipTo(@Nullable TokenRange range) throws IOException {
    if (range == null) {
      nextBlock = sourceIndex.blockCount();
      return;
    }
    byte[] key = StoreKey.firstOf(range.first());
    nextBlock = Math.max(nextBlock, sourceIndex.seek(key, key.length));
  }

  /** Writes the wanted entries of the current block, if it has any. */
  private void pack(byte[] divider) throws IOException {
    ByteWriter content = blocks.content(sourceIndex.position(), sourceIndex.storedLength());
    PackedEntries entries = new PackedEntries(source.blocks().partitioner());
    entries.over(content.bytes(), content.length());
    BlockPacker packer = new BlockPacker(source.blocks().partitioner());
    KeyStep step = new KeyStep();
    long first = Long.MAX_VALUE;
    int all = 0;
    int kept = 0;
    for (; entries.next(); all++) {
      long token = StoreKey.token(entries.key, 0);
      if (tokens.contains(token)) {
        step.to(entries.key, 0, entries.keyLength);
        packer.add(
            step,
            entries.hasPartitionersToken,
            entries.bytes(),
            entries.valueOffset,
            entries.valueLength);
        first = Math.min(first, token);
        kept++;
      }
    }
    if (kept > 0) {
      Extent block = out.append(packer.finish(), source.statistics().written().compression());
      add(block, divider, first, StoreKey.token(step.key, 0), (double) kept / all);
    }
  }

  private void add(Extent block, byte[] divider, long first, long last, double share)
      throws IOException {
    index.add(block, divider);
    samples.addBlock(first);
    minToken = Math.min(minToken, first);
    maxToken = Math.min(last, source.statistics().maxToken());
    keptBlocks += share;
  }

  private void finish() throws IOException {
    Invariant.check(keptBlocks > 0, "an SSTable has entries");
    out.appendSection(Sections.FILTER, filter);
    out.appendSection(Sections.INDEX, index.finish());
    out.appendSection(Sections.TOKENS, samples.finish());
    double share = keptBlocks / sourceIndex.blockCount();
    out.finish(source.statistics().ofSlice(tokens, minToken, maxToken, share));
  }
}

package io.quorate.sstable.file;

import io.quorate.environment.Invariant;
import io.quorate.sstable.block.BlockCompressor;
import io.quorate.sstable.block.BlockPacker;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.block.KeyStep;
import io.quorate.sstable.block.StrongCompressor;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.index.VectorSpace;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes an SSTable from entries in order ({@code docs/sstable-format.md} draws the file). The
 * pages of the index and the filter are written between the data blocks, so the memory of the
 * writer does not grow with the file. Runs on a background thread; not thread-safe.
 */
public final class SSTableWriter {
  private final SSTableSettings settings;
  private final long nowSeconds;

  private final BlockOutput out;
  private final KeyStep step = new KeyStep();
  private final BlockPacker block;
  private final CompressionBackoff backoff = new CompressionBackoff();
  private final IndexWriter index;
  private final TokenSamples.Collector tokens = new TokenSamples.Collector();
  private final StatisticsCollector statistics = new StatisticsCollector();
  private final FilterWriter filter;
  private final List<PostingsWriter> postings = new ArrayList<>();
  private final List<CodesWriter> codes = new ArrayList<>();

  /** Null unless the settings ask for it. */
  private @Nullable StrongCompressor strong;

  /** The last block that was written. Its index entry waits for the first key of the next block. */
  private @Nullable Extent lastBlock;

  /**
   * @param nowSeconds wall time, stored in the statistics
   */
  public SSTableWriter(
      SSTableSink sink, SSTableSettings settings, Partitioner partitioner, long nowSeconds) {
    this.settings = settings;
    this.block = new BlockPacker(partitioner);
    this.nowSeconds = nowSeconds;
    block.clear();
    this.out = new BlockOutput(sink);
    this.index = new IndexWriter(out::appendPage);
    this.filter = new FilterWriter(out, settings.filterChance());
    this.strong = settings.isStrong() ? new StrongCompressor(null) : null;
  }

  /** Gives a dictionary to the strong compression. Called before the first entry is added. */
  public void useDictionary(CompressionDictionary dictionary) throws IOException {
    Invariant.check(settings.isStrong(), "only strong compression has a dictionary");
    strong = new StrongCompressor(dictionary);
    out.beginWith(dictionary);
  }

  /**
   * Adds a secondary index to the file. Called before the first entry is added.
   *
   * @param memoryBytes the memory in which its postings are sorted
   */
  public void addIndex(SecondaryIndex secondary, long memoryBytes) {
    VectorSpace vectors = secondary.vectors();
    if (vectors == null) {
      postings.add(new PostingsWriter(secondary, memoryBytes, out, settings.compression()));
    } else {
      codes.add(new CodesWriter(vectors, memoryBytes, out));
    }
  }

  boolean isEmpty() {
    return statistics.isEmpty();
  }

  /** Size of the data so far, as stored in the file. */
  public long sizeBytes() {
    return out.position() + block.sizeBytes();
  }

  /**
   * Adds an entry; {@link StoreKey} lists their kinds.
   *
   * @param hasPartitionersToken whether the token is known to be the one that the partitioner gives
   */
  public void add(
      byte[] key,
      int keyOffset,
      int keyLength,
      boolean hasPartitionersToken,
      byte[] value,
      int valueOffset,
      int valueLength)
      throws IOException {
    step.to(key, keyOffset, keyLength);
    if (step.newPartition) {
      filter.addPartition(StoreKey.token(key, keyOffset));
    }
    if (keyLength == step.partitionLength) {
      filter.addHead();
    }
    if (block.isEmpty()) {
      beginBlock();
    }
    statistics.add(step, value, valueOffset, valueLength);
    block.add(step, hasPartitionersToken, value, valueOffset, valueLength);
    if (block.sizeBytes() >= settings.blockBytes()) {
      endBlock();
    }
    if (!(postings.isEmpty() && codes.isEmpty()) && StoreKey.isOfRow(key, keyOffset, keyLength)) {
      int rowLength = StoreKey.rowLength(key, keyOffset, keyLength, value, valueOffset);
      for (PostingsWriter ofIndex : postings) {
        ofIndex.addRow(key, keyOffset, rowLength, value, valueOffset, valueLength, postings.size());
      }
      for (CodesWriter ofIndex : codes) {
        ofIndex.addRow(key, keyOffset, rowLength, value, valueOffset, valueLength);
      }
    }
  }

  private void beginBlock() throws IOException {
    tokens.addBlock(StoreKey.token(step.key, 0));
    if (lastBlock != null) {
      // The shortest prefix of the key that is above the last key of the previous block.
      index.add(lastBlock, Arrays.copyOf(step.key, step.shared + 1));
    }
  }

  private void endBlock() throws IOException {
    ByteWriter packed = block.finish();
    BlockCompressor compressor =
        strong == null || packed.length() > StrongCompressor.MOST_BLOCK_BYTES
            ? settings.compression()
            : strong;
    lastBlock = backoff.append(packed, compressor, out);
    block.clear();
  }

  /** Frees memory outside the heap. {@link #finish} does this, too. */
  public void close() {
    if (strong != null) {
      strong.close();
    }
  }

  /** Completes the SSTable. */
  public SSTableStatistics finish() throws IOException {
    Invariant.check(!isEmpty(), "an SSTable has entries");
    if (!block.isEmpty()) {
      endBlock();
    }
    close();
    out.appendSection(Sections.END_OF_DATA, BlockSearch.endOfData());
    index.add(Objects.requireNonNull(lastBlock), RowKeys.after(step.key, 0, step.keyLength));
    for (PostingsWriter ofIndex : postings) {
      out.appendSection(ofIndex.sectionName(), ofIndex.finish());
    }
    for (CodesWriter ofIndex : codes) {
      ofIndex.finish();
    }
    out.appendSection(Sections.FILTER, filter.finish());
    out.appendSection(Sections.INDEX, index.finish());
    out.appendSection(Sections.TOKENS, tokens.finish());
    SSTableStatistics written = statistics.statistics(settings, nowSeconds);
    out.finish(written);
    return written;
  }
}

package io.quorate.sstable.file;

import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Invariant;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes an SSTable from entries in order ({@code docs/sstable-format.md} draws the file). The file
 * has a temporary name until {@link #finish} has synced it. The pages of the index and the filter
 * are written between the data blocks, so the memory of the writer does not grow with the file.
 * Runs on a background thread; not thread-safe.
 */
public final class SSTableWriter {
  private final FileSystem files;
  private final Path path;
  private final Path temporary;
  private final SSTableSettings settings;
  private final long nowSeconds;
  private final StoredFile file;
  private final BlockOutput out;
  private final KeyStep step = new KeyStep();
  private final BlockPacker block;
  private final IndexWriter index;
  private final TokenSamples.Collector tokens = new TokenSamples.Collector();
  private final StatisticsCollector statistics = new StatisticsCollector();
  private final FilterWriter filter;
  private final List<PostingsWriter> postings = new ArrayList<>();
  private final Map<String, Extent> sections = new LinkedHashMap<>();

  /** The last block that was written. Its index entry waits for the first key of the next block. */
  private @Nullable Extent lastBlock;

  /**
   * @param nowSeconds wall time, stored in the statistics
   */
  public SSTableWriter(
      FileSystem files,
      Path path,
      SSTableSettings settings,
      Partitioner partitioner,
      long nowSeconds)
      throws IOException {
    this.files = files;
    this.path = path;
    this.temporary = path.resolveSibling(path.getFileName() + ".tmp");
    this.settings = settings;
    this.block = new BlockPacker(partitioner);
    this.nowSeconds = nowSeconds;
    if (files.exists(temporary)) {
      files.delete(temporary);
    }
    this.file = files.open(temporary, FileSystem.Mode.CREATE);
    block.clear();
    this.out = new BlockOutput(file);
    this.index = new IndexWriter(out::appendPage);
    this.filter = new FilterWriter(out, settings.filterChance());
  }

  /**
   * Adds a secondary index to the file. Called before the first entry is added.
   *
   * @param memoryBytes the memory in which its postings are sorted
   */
  public void addIndex(SecondaryIndex secondary, long memoryBytes) {
    postings.add(new PostingsWriter(secondary, memoryBytes, out, settings.compression()));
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
    if (!postings.isEmpty() && StoreKey.isOfRow(key, keyOffset, keyLength)) {
      int rowLength = StoreKey.rowLength(key, keyOffset, keyLength, value, valueOffset);
      for (PostingsWriter ofIndex : postings) {
        ofIndex.addRow(key, keyOffset, rowLength, value, valueOffset, valueLength, postings.size());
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
    lastBlock = out.append(block.finish(), settings.compression());
    block.clear();
  }

  /** Completes the file, syncs it and gives it its final name. */
  public SSTableStatistics finish() throws IOException {
    Invariant.check(!isEmpty(), "an SSTable has entries");
    if (!block.isEmpty()) {
      endBlock();
    }
    addSection(Sections.END_OF_DATA, BlockSearch.endOfData());
    index.add(Objects.requireNonNull(lastBlock), RowKeys.after(step.key, 0, step.keyLength));
    SSTableStatistics written = statistics.statistics(settings, nowSeconds);
    writeSections(written);
    file.sync();
    file.close();
    files.rename(temporary, path);
    files.syncDirectory(directory());
    return written;
  }

  private void writeSections(SSTableStatistics written) throws IOException {

    for (PostingsWriter ofIndex : postings) {
      addSection(ofIndex.sectionName(), ofIndex.finish());
    }
    addSection(Sections.FILTER, filter.finish());
    addSection(Sections.INDEX, index.finish());
    addSection(Sections.TOKENS, tokens.finish());
    ByteWriter encoded = new ByteWriter(4 << 10);
    written.write(encoded);
    addSection(Sections.STATISTICS, encoded);

    out.finish(sections);
  }

  private void addSection(String name, ByteWriter content) throws IOException {
    sections.put(name, out.append(content, BlockCompression.NONE));
  }

  private Path directory() {
    return Objects.requireNonNull(path.getParent(), "a table has a directory");
  }

  /** Deletes the incomplete file. */
  public void abandon() throws IOException {

    file.close();
    for (Path name : List.of(temporary, path)) {
      if (files.exists(name)) {
        files.delete(name);
      }
    }
  }
}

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
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Writes an SSTable from entries in order ({@code docs/sstable-format.md} draws the file). The file
 * has a temporary name until {@link #finish} has synced it. Runs on a background thread; not
 * thread-safe.
 */
public final class SSTableWriter {
  private static final int WRITE_BYTES = 256 << 10;

  /** The disk begins to write each time this much was added, so that the final sync is short. */
  private static final int SYNC_BYTES = 4 << 20;

  /** The filter is written in pieces of 32 KiB. */
  private static final int FILTER_PIECE_RUNS = 512;

  private final FileSystem files;
  private final Path path;
  private final Path temporary;
  private final SSTableSettings settings;
  private final long nowSeconds;
  private final StoredFile file;
  private final ByteWriter waiting = new ByteWriter(WRITE_BYTES + (64 << 10));
  private final KeyStep step = new KeyStep();
  private final BlockPacker block;
  private final ByteWriter index = new ByteWriter(4 << 10);
  private final StatisticsCollector statistics = new StatisticsCollector();
  private final BloomFilter.Builder filter = new BloomFilter.Builder();
  private final List<PostingsWriter> postings = new ArrayList<>();
  private final Map<String, Sections.Extent> sections = new LinkedHashMap<>();
  private long writtenBytes;
  private int blockCount;

  /** Position of the last block, which has no index entry yet. */
  private long lastBlockPosition;

  private int lastBlockLength;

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
    index.putInt(0);
  }

  /**
   * Adds a secondary index to the file. Called before the first entry is added.
   *
   * @param memoryBytes the memory in which its postings are sorted
   */
  public void addIndex(SecondaryIndex secondary, long memoryBytes) {
    postings.add(new PostingsWriter(secondary, memoryBytes, this::appendPostings));
  }

  private void appendPostings(ByteWriter content, ByteWriter positions) throws IOException {
    if (blockCount == 0) {
      endBlock(); // a file begins with a data block; see BlockSearch
    }
    appendBlock(content, settings.compression(), positions);
    if (waiting.length() >= WRITE_BYTES) {
      writeWaiting();
    }
  }

  boolean isEmpty() {
    return statistics.isEmpty();
  }

  /** Size of the data so far, as stored in the file. */
  public long sizeBytes() {
    return writtenBytes + waiting.length() + block.sizeBytes();
  }

  /**
   * Adds a row or the head of a partition.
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
      filter.addHead(StoreKey.token(key, keyOffset));
    }
    if (block.isEmpty() && blockCount > 0) {
      // The shortest prefix of the key that is above the last key of the previous block.
      putIndexEntry(key, keyOffset, step.shared + 1);
    }
    statistics.add(step, value, valueOffset, valueLength);
    block.add(step, hasPartitionersToken, value, valueOffset, valueLength);
    if (block.sizeBytes() >= settings.blockBytes()) {
      endBlock();
    }
    for (int i = 0; i < postings.size() && keyLength > step.partitionLength; i++) {
      postings
          .get(i)
          .addRow(key, keyOffset, keyLength, value, valueOffset, valueLength, postings.size());
    }
  }

  private void endBlock() throws IOException {
    ByteWriter content = block.finish();
    lastBlockPosition = writtenBytes + waiting.length();
    lastBlockLength =
        StoredBlock.append(waiting, content.bytes(), content.length(), settings.compression());
    blockCount++;
    block.clear();
    if (waiting.length() >= WRITE_BYTES) {
      writeWaiting();
    }
  }

  private void putIndexEntry(byte[] divider, int offset, int length) {
    index.putLong(lastBlockPosition);
    index.putInt(lastBlockLength);
    index.putLengthPrefixed(divider, offset, length);
  }

  private void writeWaiting() throws IOException {
    file.write(ByteBuffer.wrap(waiting.bytes(), 0, waiting.length()), writtenBytes);
    long before = writtenBytes;
    writtenBytes += waiting.length();
    waiting.clear();
    if (before / SYNC_BYTES < writtenBytes / SYNC_BYTES) {
      file.beginSync();
    }
  }

  /** Completes the file, syncs it and gives it its final name. */
  public SSTableStatistics finish() throws IOException {
    Invariant.check(!isEmpty(), "an SSTable has entries");
    if (!block.isEmpty()) {
      endBlock();
    }
    byte[] beyond = RowKeys.after(step.key, 0, step.keyLength);
    putIndexEntry(beyond, 0, beyond.length);
    index.setInt(0, blockCount);

    SSTableStatistics written = statistics.statistics(settings, nowSeconds);
    writeTail(filter.build(settings.filterChance()), written);
    filter.free();
    file.sync();
    file.close();
    files.rename(temporary, path);
    files.syncDirectory(directory());
    return written;
  }

  private void writeTail(BloomFilter built, SSTableStatistics written) throws IOException {
    Map<String, ByteWriter> directories = new LinkedHashMap<>();
    for (PostingsWriter ofIndex : postings) {
      directories.put(ofIndex.sectionName(), ofIndex.finish());
    }
    appendFilter(built);
    ByteWriter content = new ByteWriter(4 << 10);
    written.write(content);
    appendSection(Sections.STATISTICS, content);
    appendSection(Sections.INDEX, index);
    directories.forEach(this::appendSection);
    Sections.writeEnd(sections, writtenBytes + waiting.length(), waiting);
    writeWaiting();
  }

  private void appendSection(String name, ByteWriter content) {
    long position = writtenBytes + waiting.length();
    int length =
        StoredBlock.append(waiting, content.bytes(), content.length(), settings.compression());
    sections.put(name, new Sections.Extent(position, length));
  }

  /** Appends the filter in pieces. It may be too large for the heap. */
  private void appendFilter(BloomFilter built) throws IOException {
    long position = writtenBytes + waiting.length();
    CRC32C crc = new CRC32C();
    for (int run = 0; run < built.runCount(); run += FILTER_PIECE_RUNS) {
      int start = waiting.length();
      built.write(waiting, run, Math.min(run + FILTER_PIECE_RUNS, built.runCount()));
      crc.update(waiting.bytes(), start, waiting.length() - start);
      if (waiting.length() >= WRITE_BYTES) {
        writeWaiting();
      }
    }
    int contentLength = (int) (writtenBytes + waiting.length() - position);
    StoredBlock.appendTrailer(waiting, contentLength, BlockCompression.NONE, crc);
    sections.put(
        Sections.FILTER, new Sections.Extent(position, contentLength + StoredBlock.TRAILER_BYTES));
  }

  /** Appends a block, and writes its position and its length to {@code positions}. */
  private void appendBlock(ByteWriter content, BlockCompression compression, ByteWriter positions) {
    positions.putLong(writtenBytes + waiting.length());
    positions.putInt(StoredBlock.append(waiting, content.bytes(), content.length(), compression));
  }

  private Path directory() {
    return Objects.requireNonNull(path.getParent(), "a table has a directory");
  }

  /** Deletes the incomplete file. */
  public void abandon() throws IOException {
    filter.free();
    file.close();
    for (Path name : List.of(temporary, path)) {
      if (files.exists(name)) {
        files.delete(name);
      }
    }
  }
}

package io.quorate.sstable.table;

import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.file.NewFile;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableSettings;
import io.quorate.sstable.file.SSTableWriter;
import io.quorate.sstable.index.SecondaryIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries in order into a series of new SSTables. The next SSTable begins at a given token,
 * or when the current one is large enough. The caller adds the SSTables to the table. Runs on a
 * background thread; not thread-safe.
 */
public final class SSTableSeries {
  private final TableFiles files;
  private final Table table;
  private final long writtenSeconds;
  private final int level;
  private final long[] boundaries;
  private final long outputBytes;

  /** The memory in which the postings of all secondary indexes are sorted. */
  private long sortBytes;

  private final List<SSTable> finished = new ArrayList<>();
  private int nextBoundary;
  private long number;
  private @Nullable NewFile file;
  private @Nullable SSTableWriter writer;
  private boolean writesIndexes = true;
  private boolean onlyCounts;
  private long dataBytes;

  /** Null unless the SSTables get strong compression. */
  private @Nullable DictionarySource dictionaries;

  /** Finds the dictionary for strong compression, which may take long. */
  public interface DictionarySource {
    /** Returns null if the SSTables need none. */
    @Nullable CompressionDictionary find() throws IOException;
  }

  SSTableSeries(
      TableFiles files,
      Table table,
      long writtenSeconds,
      int level,
      long[] boundaries,
      long outputBytes,
      long sortBytes) {
    this.files = files;
    this.table = table;
    this.writtenSeconds = writtenSeconds;
    this.level = level;
    this.boundaries = boundaries;
    this.outputBytes = outputBytes;
    this.sortBytes = sortBytes;
  }

  /** Returns an empty series for other tokens of the same sorted run. */
  public SSTableSeries another() {
    return new SSTableSeries(
        files, table, writtenSeconds, level, boundaries, outputBytes, sortBytes);
  }

  /** Returns the size above which a row is written in pieces. */
  int entryBytes() {
    return files.rowSizes.entryBytes();
  }

  /** Lets the series write nothing, and only count its {@link #dataBytes}. */
  public void onlyCount() {
    onlyCounts = true;
  }

  /** Returns the size of the added keys and values. */
  public long dataBytes() {
    return dataBytes;
  }

  /** Lowers the memory in which postings are sorted. */
  public void sortWithin(long bytes) {
    sortBytes = Math.min(sortBytes, bytes);
  }

  /** Leaves out the secondary indexes. Searches then scan the SSTables. */
  public void omitIndexes() {
    writesIndexes = false;
  }

  /**
   * Asks for strong compression, if the table allows it.
   *
   * @param source asked before the first entry of each SSTable
   */
  public void compressStrongly(DictionarySource source) {
    dictionaries = source;
  }

  /** Asks for the strong compression and the dictionary of an SSTable, if it has them. */
  public void compressLike(SSTable source) {
    if (source.isStrong()) {
      compressStrongly(source::readDictionary);
    }
  }

  /** Begins a partition. Called before its first entry is added. */
  public void beginPartition(long token) throws IOException {
    boolean crossed = false;
    while (nextBoundary < boundaries.length && token >= boundaries[nextBoundary]) {
      nextBoundary++;
      crossed = true;
    }
    if (writer != null && (crossed || writer.sizeBytes() >= outputBytes)) {
      finishWriter(writer);
    }
  }

  /** Adds an entry; see {@link SSTableWriter#add}. */
  void add(
      byte[] key,
      int keyOffset,
      int keyLength,
      boolean hasPartitionersToken,
      byte[] value,
      int valueOffset,
      int valueLength)
      throws IOException {
    dataBytes += keyLength + valueLength;
    if (onlyCounts) {
      return;
    }
    openWriter()
        .add(key, keyOffset, keyLength, hasPartitionersToken, value, valueOffset, valueLength);
  }

  private SSTableWriter openWriter() throws IOException {
    SSTableWriter open = writer;
    if (open == null) {
      number = files.numbers().next();
      file = files.newFile(table, number);
      SSTableSettings settings = table.settings().sstable(dictionaries != null);
      open = new SSTableWriter(file, settings, files.partitioner, writtenSeconds);
      writer = open;
      CompressionDictionary dictionary =
          dictionaries != null && settings.isStrong() ? dictionaries.find() : null;
      if (dictionary != null) {
        open.useDictionary(dictionary);
      }
      List<SecondaryIndex> indexes = writesIndexes ? table.indexes() : List.of();
      for (SecondaryIndex index : indexes) {
        open.addIndex(index, sortBytes / indexes.size());
      }
    }
    return open;
  }

  /** Returns the size of the SSTable that is being written. */
  public long openBytes() {
    return writer == null ? 0 : writer.sizeBytes();
  }

  private void finishWriter(SSTableWriter open) throws IOException {
    open.finish();
    finished.add(files.finish(Objects.requireNonNull(file), table, number, level));
    file = null;
    writer = null;
  }

  /** Completes the last SSTable and returns all of them, durable and open. The caller owns them. */
  public List<SSTable> finish() throws IOException {
    if (writer != null) {
      finishWriter(writer);
    }
    List<SSTable> all = List.copyOf(finished);
    finished.clear();
    return all;
  }

  /** Deletes all SSTables that {@link #finish} has not returned. */
  public void abandon() throws IOException {
    if (writer != null) {
      writer.close();
    }
    NewFile open = file;
    file = null;
    writer = null;
    if (open != null) {
      open.abandon();
    }
    for (SSTable table : finished) {
      table.obsolete();
      table.release();
    }
    finished.clear();
  }
}

package io.quorate.sstable.file;

import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A slice that is written entry by entry. It gets a new filter, new postings and statistics. */
final class EntrySlice extends SSTableSlice {
  private final TokenSet tokens;
  private final EntryCursor source;
  private final SSTableWriter out;

  /** The dictionary of the source, if the slice is large enough for it. */
  private final @Nullable StoredDictionary dictionary;

  /**
   * @param bytes the estimated size of the slice
   */
  EntrySlice(
      SSTable source,
      TokenSet tokens,
      long bytes,
      List<SecondaryIndex> indexes,
      long sortBytes,
      SSTableSink sink,
      IntConsumer bytesRead) {
    SSTableStatistics statistics = source.statistics();
    StoredDictionary stored = source.dictionary();
    this.dictionary = stored != null && bytes >= 4L * stored.length() ? stored : null;
    this.tokens = tokens;
    this.source = source.scanCursor(bytesRead);
    this.out =
        new SSTableWriter(
            sink,
            statistics.written(),
            source.blocks().partitioner(),
            statistics.dropTimes().writtenSeconds());
    for (SecondaryIndex index : indexes) {
      if (source.indexes().contains(index.signature())) {
        out.addIndex(index, sortBytes / indexes.size());
      }
    }
  }

  @Override
  public boolean step() throws IOException {
    if (out.isEmpty() && dictionary != null) {
      out.useDictionary(dictionary.read());
    }
    if (!(out.isEmpty() ? tokens.seek(source, Long.MIN_VALUE) : next())) {
      out.finish();
      return true;
    }
    out.add(
        source.keyBytes(),
        source.keyOffset(),
        source.keyLength(),
        source.hasPartitionersToken(),
        source.valueBytes(),
        source.valueOffset(),
        source.valueLength());
    return false;
  }

  private boolean next() throws IOException {
    if (!source.next()) {
      return false;
    }
    long token = StoreKey.token(source.keyBytes(), source.keyOffset());
    return tokens.contains(token) || tokens.seek(source, token);
  }
}

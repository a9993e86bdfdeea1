package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Writes a new SSTable with the partitions that another SSTable has in some token ranges. Streaming
 * sends such slices to a new owner, and cleanup replaces an SSTable by its slice. Works in short
 * steps, on one background thread at a time.
 *
 * <p>A slice consists of the stored blocks of its SSTable ({@link BlockSlice}). This has a fixed
 * cost at each end of a range, where a part of the filter and of each secondary index is shared
 * with other tokens. So a small part of a large file is written entry by entry instead ({@link
 * EntrySlice}).
 */
public abstract sealed class SSTableSlice permits BlockSlice, EntrySlice {
  /** Blocks are copied if the slice has at least one in this number of them. */
  private static final int LEAST_SHARE = 16;

  /** Blocks are also copied if the ranges have at least this size on average. */
  private static final long LEAST_RANGE_BYTES = 2 << 20;

  /** Replaces {@link #LEAST_RANGE_BYTES} for an SSTable with secondary indexes. */
  private static final long LEAST_INDEXED_RANGE_BYTES = 16 << 20;

  SSTableSlice() {}

  /**
   * Begins a slice.
   *
   * @param source must {@linkplain SSTable#hasEntriesIn have entries} in the ranges. The caller
   *     holds a reference to it
   * @param indexes the secondary indexes of the table
   * @param sortBytes the memory in which their postings may be sorted
   * @param bytesRead told the size of each read
   */
  public static SSTableSlice of(
      SSTable source,
      List<TokenRange> ranges,
      List<SecondaryIndex> indexes,
      long sortBytes,
      SSTableSink sink,
      IntConsumer bytesRead) {
    List<TokenRange> present =
        TokenRange.union(TokenRange.intersection(ranges, List.of(source.tokens())));
    long bytes = source.bytesIn(present);
    long leastRangeBytes =
        source.indexes().isEmpty() ? LEAST_RANGE_BYTES : LEAST_INDEXED_RANGE_BYTES;
    TokenSet tokens = new TokenSet(present);
    return bytes >= Math.min(source.fileBytes() / LEAST_SHARE, present.size() * leastRangeBytes)
        ? new BlockSlice(source, tokens, sink, bytesRead)
        : new EntrySlice(source, tokens, bytes, indexes, sortBytes, sink, bytesRead);
  }

  /**
   * Writes about one block. Returns true when the sink has the whole SSTable.
   *
   * @throws CorruptFileException if the source is damaged; no damaged byte reaches the sink
   */
  public abstract boolean step() throws IOException;
}

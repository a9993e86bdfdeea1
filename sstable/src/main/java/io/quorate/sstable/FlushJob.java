package io.quorate.sstable;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges frozen memtables of one table into one sorted run. A large job is cut by tokens into
 * <em>parts</em>. Each part becomes an SSTable with its own postings and vector index. One change
 * of the manifest adds all of them.
 *
 * <p>The parts may run on different threads at once. The methods of the job block, and are called
 * by one thread at a time, while no part runs.
 */
final class FlushJob {
  /** The least size of a part's rows, unless the memory for memtables is tiny. */
  private static final long PART_BYTES = 8 << 20;

  /** The least memory in which a part sorts postings. */
  private static final long LEAST_SORT_BYTES = 1 << 20;

  /** A smaller job spends its time on syncs rather than on a core. */
  private static final long LARGE_BYTES = 1 << 20;

  private static final int SAMPLES_PER_PART = 512;

  private final TableFiles files;
  private final Table table;
  private final int generation;

  /** Empty after {@link #begin}: a replay keeps written jobs, but must free their memory. */
  private List<Memtable> memtables;

  private final long dataBytes;
  private final int partCount;
  private final long sortBytes;
  private final List<GuardedFlush> parts = new ArrayList<>();

  /** The subject of the open attempt to write indexes; null if there is none. */
  private @Nullable String attempt;

  /**
   * The limits of a node's flushes.
   *
   * @param threads the number of large parts that are written at once
   * @param sortBytes the memory for the indexes of such a part. Too little lowers the recall of
   *     vector searches
   */
  record Limits(int threads, long partBytes, long sortBytes) {
    /** Takes half of the cores, if the memory is enough for their buffers. */
    static Limits of(int shardCount, long memtableBytes) {
      int threads = Math.clamp(memtableBytes >> 22, 2, Math.max(2, shardCount / 2));
      return new Limits(
          threads, Math.min(PART_BYTES, memtableBytes / 8), memtableBytes / 4 / threads);
    }
  }

  /** Does not block. The memtables belong to the present generation of the table. */
  FlushJob(TableFiles files, Table table, List<Memtable> memtables, Limits limits) {
    this.files = files;
    this.table = table;
    this.generation = table.generation();
    this.memtables = memtables;
    this.dataBytes = memtables.stream().mapToLong(Memtable::dataBytes).sum();
    this.partCount =
        Integer.highestOneBit(Math.clamp(dataBytes / limits.partBytes(), 1, limits.threads()));
    this.sortBytes = Math.max(LEAST_SORT_BYTES, isLarge() ? limits.sortBytes() : 0);
  }

  /** Returns false if the job has one part, which needs little time on a core. */
  boolean isLarge() {
    return partCount > 1 || dataBytes > LARGE_BYTES;
  }

  /**
   * Returns the parts, which the caller writes.
   *
   * @param nowSeconds the wall time, by which compaction recognises the SSTables of a run
   */
  List<GuardedFlush> begin(long nowSeconds) throws IOException {
    long leastMicros =
        memtables.stream().mapToLong(Memtable::minTimestampMicros).min().orElseThrow();
    files.unrepaired().add(table.id(), leastMicros);
    String subject = CrashLoopGuard.ofFlush(table.id());
    boolean omitsIndexes = files.crashGuard().isSetAside(subject);
    if (!omitsIndexes && !table.indexes().isEmpty()) {
      attempt = subject;
      files.crashGuard().begin(subject);
    }
    Supplier<SSTableSeries> output =
        () -> {
          SSTableSeries out = files.newTables(table, 0, List.of(), Long.MAX_VALUE, nowSeconds);
          out.sortWithin(sortBytes);
          if (omitsIndexes) {
            out.omitIndexes();
          }
          return out;
        };
    for (TokenRange tokens : partCount == 1 ? List.of(TokenRange.ALL) : cut(samples(), partCount)) {
      parts.add(new GuardedFlush(files, table, memtables, tokens, output));
    }
    memtables = List.of();
    return List.copyOf(parts);
  }

  private long[] samples() {
    long bytesPerSample = Math.ceilDiv(dataBytes, partCount * SAMPLES_PER_PART);
    return memtables.stream()
        .flatMapToLong(each -> each.sampleTokens(1 + (int) (each.dataBytes() / bytesPerSample)))
        .sorted()
        .toArray();
  }

  /**
   * Cuts the ring into ranges that have about equal shares of some sorted tokens. It prefers round
   * tokens, at which other flushes and unified compaction cut too. The SSTables on the two sides of
   * such a token can be compacted independently.
   */
  static List<TokenRange> cut(long[] samples, int count) {
    List<TokenRange> ranges = new ArrayList<>();
    long first = Long.MIN_VALUE;
    for (int part = 1; part < count && samples.length > 0; part++) {
      long low = samples[samples.length * (4 * part - 1) / (4 * count)];
      long high = samples[samples.length * (4 * part + 1) / (4 * count)];
      if (low < high) {
        long roundest = high & -Long.highestOneBit(low ^ high);
        ranges.add(new TokenRange(first, roundest - 1));
        first = roundest;
      }
    }
    ranges.add(new TokenRange(first, Long.MAX_VALUE));
    return ranges;
  }

  private void endAttempt() {
    if (attempt != null) {
      files.crashGuard().end(attempt);
      attempt = null;
    }
  }

  /** Adds the written parts to the table, durably. Returns the size of the new SSTables. */
  long publish() throws IOException {
    endAttempt();
    List<SSTable> flushed = parts.stream().flatMap(part -> part.flushed().stream()).toList();
    List<TableManifest.Listed> setAside =
        parts.stream().flatMap(part -> part.setAside().stream()).toList();
    long fileBytes = flushed.stream().mapToLong(SSTable::fileBytes).sum();
    if (!table.addFlushed(generation, flushed, setAside)) {
      discard();
    }
    return fileBytes;
  }

  /** Deletes the new files, instead of {@link #publish}. The next start removes any that stay. */
  void discard() throws IOException {
    endAttempt();
    IOException failure = null;
    for (GuardedFlush part : parts) {
      try {
        part.discard();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}

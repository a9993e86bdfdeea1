package io.quorate.sstable;

import io.quorate.sstable.commitlog.CommitLog;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.SizeEstimate;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableHistograms;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.TableStats;
import io.quorate.sstable.table.TableUse;
import io.quorate.sstable.table.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The counters, sizes and failures of a {@link StorageEngine}. Safe for concurrent use. */
public final class EngineStatus {
  /** A disk that has not answered for this long is hanging, not just slow. */
  public static final int HANG_SECONDS = 10;

  private final TableFiles files;
  private final EngineShards shards;
  private final CommitLog commitLog;
  private final MemtableFlush flush;
  private final Recovery.Replayed replayed;

  EngineStatus(
      TableFiles files,
      EngineShards shards,
      CommitLog commitLog,
      MemtableFlush flush,
      Recovery.Replayed replayed) {
    this.files = files;
    this.shards = shards;
    this.commitLog = commitLog;
    this.flush = flush;
    this.replayed = replayed;
  }

  /** Number of mutations that the last start found in the commit log. */
  public long replayedRecords() {
    return replayed.records();
  }

  /**
   * Number of damaged parts and unreadable records of the commit log that the last start moved to
   * the quarantine.
   */
  public long setAsideRecords() {
    return replayed.setAside();
  }

  /**
   * Number of replayed mutations that were skipped because their tables had been dropped or
   * truncated.
   */
  public long skippedRecords() {
    return replayed.skipped();
  }

  /** The reason why writes are refused; null when they are accepted. */
  public @Nullable String writeRefusal() {
    CommitLog.Refusal refusal = commitLog.refusal();
    return refusal == null ? null : refusal.reason();
  }

  /** The size of the commit log, in whole segments. */
  public long commitLogBytes() {
    return commitLog.sizeBytes();
  }

  /** Number of flushes of a table that have succeeded since the start. */
  public long flushes() {
    return flush.completed.sum();
  }

  /** Duration of these flushes, with their pauses. */
  public long flushNanos() {
    return flush.completedNanos.sum();
  }

  /** The monotonic time at which the last of these flushes ended, if there was one. */
  public long lastFlushNanos() {
    return flush.lastCompletedNanos;
  }

  /** Number of times that the commit log has written since the start, with or without a sync. */
  public long commitLogRounds() {
    return commitLog.rounds();
  }

  /** Number of syncs of the commit log since the start. */
  public long commitLogSyncs() {
    return commitLog.syncs();
  }

  /** Duration of all syncs of the commit log, with the time that the current one has taken. */
  public long commitLogSyncNanos() {
    return commitLog.syncNanos();
  }

  /** The time that a sync of the commit log takes at present. */
  public long recentSyncNanos() {
    return commitLog.recentSyncNanos();
  }

  /** Returns whether the commit log has been waiting for the disk for {@link #HANG_SECONDS}. */
  public boolean isDiskHanging() {
    return commitLog.stalledNanos() >= HANG_SECONDS * 1_000_000_000L;
  }

  /** The reason why the last flush of some table has failed; null if there is no such table. */
  public @Nullable String flushFailure() {
    return flush.failure();
  }

  /** Returns the work that is set aside, and the recent bugs. May be called from any thread. */
  public List<SetAsideWork> setAsideWork() {
    List<SetAsideWork> all = new ArrayList<>();
    for (Table table : files.tables().values()) {
      if (files.crashGuard().isAnySetAside() || !table.version().quarantined().isEmpty()) {
        setAsideOf(table).forEach(what -> all.add(new SetAsideWork(table.id(), null, what)));
      }
    }
    all.addAll(files.bugs().recent());
    return all;
  }

  private List<String> setAsideOf(Table table) {
    List<String> found = new ArrayList<>();
    List<TableManifest.Listed> writes = files.quarantined().writesOf(table);
    if (!writes.isEmpty()) {
      TableManifest.Listed first = writes.getFirst();
      found.add(
          "reads of the tokens %d to %d are refused, because their writes are set aside in %s%s"
              .formatted(
                  first.minToken(),
                  first.maxToken(),
                  files.quarantined().pathOfWrites(table, first.number()),
                  more(writes)));
    }
    CrashLoopGuard crashGuard = files.crashGuard();
    List<SSTable> sstables =
        table.version().tables().stream()
            .filter(sstable -> crashGuard.isSetAside(CrashLoopGuard.ofFile(sstable.number())))
            .toList();
    if (!sstables.isEmpty()) {
      found.add(
          "compaction is paused after failures for " + sstables.getFirst().path() + more(sstables));
    }
    if (crashGuard.isSetAside(CrashLoopGuard.ofFlush(table.id()))) {
      found.add(
          "flushes omit secondary indexes, because the node has crashed during several of them");
    }
    if (crashGuard.isSetAside(CrashLoopGuard.ofComparison(table.id()))) {
      found.add(
          "repair rounds are paused, because the node has crashed during several comparisons");
    }
    return found;
  }

  private static String more(List<?> all) {
    return all.size() == 1 ? "" : " (and " + (all.size() - 1) + " more files)";
  }

  /**
   * Gives the memory that the writes in memtables take, by table ID.
   *
   * @param done called on a shard
   */
  public void memtableBytes(Consumer<Map<UUID, Long>> done) {
    Map<UUID, Long> bytes = new HashMap<>();
    shards.onEach(shard -> shard.addMemtableBytes(bytes), () -> done.accept(bytes));
  }

  /**
   * Gives the tables that have a timestamp above a limit, each with its greatest one. Values count
   * until compaction has removed them.
   *
   * @param done called on a background thread
   */
  public void timestampsAbove(long limitMicros, Consumer<Map<UUID, Long>> done) {
    Map<UUID, Long> found = new TreeMap<>();
    ObjLongConsumer<Table> note =
        (table, micros) -> {
          if (micros > limitMicros) {
            found.merge(table.id(), micros, Math::max);
          }
        };
    Runnable ofFiles =
        () -> {
          for (Table table : files.tables().values()) {
            for (SSTable sstable : table.version().tables()) {
              note.accept(table, sstable.statistics().maxTimestampMicros());
            }
          }
          done.accept(found);
        };
    shards.onEach(
        shard -> shard.tables().forEach(each -> note.accept(each.table, each.maxTimestampMicros())),
        () -> files.execute(ofFiles));
  }

  /** Gives the metrics of a table, or null when the table does not exist. */
  public void tableStats(UUID tableId, Consumer<@Nullable TableStats> done) {
    AtomicLong memtableBytes = new AtomicLong();
    AtomicReference<@Nullable Table> found = new AtomicReference<>();
    shards.onEach(
        shard -> {
          TableShard table = shard.table(tableId);
          if (table != null) {
            found.set(table.table);
            memtableBytes.addAndGet(table.memoryBytes());
          }
        },
        () -> {
          Table table = found.get();
          done.accept(table == null ? null : stats(table, memtableBytes.get()));
        });
  }

  private TableStats stats(Table table, long memtableBytes) {
    Version version = table.version();
    List<SSTable> open = version.tables();
    return new TableStats(
        memtableBytes,
        open.size() + version.quarantined().size(),
        version.quarantined().size(),
        open.stream().mapToLong(SSTable::fileBytes).sum(),
        open.stream().mapToLong(sstable -> sstable.statistics().dataBytes()).sum(),
        open.stream().mapToLong(SSTable::falsePositives).sum(),
        Compaction.countDue(table, open, files),
        open.stream().mapToLong(sstable -> sstable.statistics().partitionCount()).sum(),
        open.stream().mapToLong(sstable -> sstable.statistics().tombstoneCount()).sum());
  }

  /**
   * Estimates the size of a table's SSTables in a range of tokens. Must be called on a shard,
   * because it holds no references to the SSTables.
   */
  public SizeEstimate estimateSize(UUID tableId, TokenRange tokens) {
    double partitions = 0;
    double bytes = 0;
    for (SSTable sstable : files.version(tableId).tables()) {
      double share = sstable.shareOf(tokens);
      partitions += share * sstable.statistics().partitionCount();
      bytes += share * sstable.statistics().dataBytes();
    }
    return new SizeEstimate(Math.round(partitions), Math.round(bytes));
  }

  /**
   * Gives the SSTables that have rows or tombstones with a token, on a background thread. An
   * SSTable that cannot be read is among them.
   */
  public void sstablesWith(UUID tableId, long token, Consumer<List<Path>> done) {
    files.execute(() -> {
      Table table = files.tables().get(tableId);
      List<SSTable> found =
          table == null
              ? List.of()
              : files.withEntriesIn(table, List.of(new TokenRange(token, token)));
      done.accept(found.stream().map(SSTable::path).toList());
    });
  }

  /** Returns the use of each table. May be called from any thread. */
  public List<TableUse> tableUse() {
    return files.tables().values().stream().map(Table::use).toList();
  }

  /**
   * Returns the durations of requests for a table, and the sizes of its partitions; null if there
   * is no such table. May be called from any thread.
   */
  public @Nullable TableHistograms tableHistograms(UUID tableId) {
    Table table = files.tables().get(tableId);
    return table == null ? null : table.histograms();
  }

  /**
   * Returns the largest partitions, rows and collections in the SSTables of a table, and those with
   * most tombstones. May be called from any thread.
   */
  public List<Outlier> outliers(UUID tableId) {
    Table table = files.tables().get(tableId);
    return table == null ? List.of() : table.outliers();
  }

  /**
   * Gives the partitions that have got most of the requests in the last seconds.
   *
   * @param done called on a shard
   */
  public void usedPartitions(Consumer<UsedPartitions> done) {
    List<UsedPartitions> ofShards = new ArrayList<>();
    shards.onEach(
        shard -> ofShards.add(shard.usedPartitions()),
        () -> done.accept(UsedPartitions.together(ofShards)));
  }

  /** Gives the metrics of all tables together, on a background thread. */
  public void metrics(Consumer<StorageMetrics> done) {
    files.execute(() -> {
      long bytes = 0;
      long indexBytes = 0;
      int quarantined = 0;
      int lost = 0;
      int sstables = 0;
      for (Table table : files.tables().values()) {
        Version version = table.version();
        for (TableManifest.Listed damaged :
            files.quarantined().withoutWrites(version).quarantined()) {
          if (files.quarantined().has(table.pathOf(damaged.number()))) {
            quarantined++;
          } else {
            lost++; // scrub has recovered the rest of the SSTable
          }
        }
        for (SSTable sstable : version.tables()) {
          bytes += sstable.fileBytes();
          indexBytes += sstable.indexBytes();
          sstables++;
        }
      }
      done.accept(new StorageMetrics(bytes, indexBytes, quarantined, lost, sstables));
    });
  }

  /** The memory in bytes that the block cache takes. */
  public long cachedBytes() {
    return files.cachedBytes();
  }

  /** The number of blocks that reads have found in the block cache. */
  public long cacheHits() {
    return files.blockCache().hits();
  }

  /** The number of blocks that reads have not found there. */
  public long cacheMisses() {
    return files.blockCache().misses();
  }

  /** The memory in bytes of vector searches, and of reads that wait for the disk. */
  public long backgroundReadBytes() {
    return shards.waitingReadBytes();
  }
}

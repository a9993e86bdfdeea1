package io.quorate.sstable.table;

import io.quorate.environment.Callback;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.DiskFullException;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Pacer;
import io.quorate.environment.Parallelism;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.file.NewFile;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableSink;
import io.quorate.sstable.file.SSTableSlice;
import io.quorate.sstable.row.ErasedCells;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a node, and the life of their SSTables: it creates, opens, quarantines and deletes
 * them. Flushes, compactions and snapshots all work through it.
 *
 * <p>Safe for concurrent use. Tables are added and removed only on the admin thread, and at start.
 */
public final class TableFiles {
  /** The most memory in which a flush or a compaction sorts the postings of secondary indexes. */
  private static final long MAX_SORT_BYTES = 64 << 20;

  private static final long LEAST_DIVIDED_BYTES = 32 << 20;

  private final Environment environment;
  private final FileSystem files;
  final Partitioner partitioner;
  private final StorageEvents events;
  private final BlockCache cache;
  private final long reservedDiskBytes;
  private final long memtableBytes;
  final RowSizes rowSizes;
  private final SSTableNumbers numbers = new SSTableNumbers();
  private final Quarantine quarantine;
  private final Truncations truncations;
  private final UnrepairedTimestamps unrepaired;
  private final Executor adminThread;
  private final Pacer pacer;
  private final CrashLoopGuard crashGuard;
  private final BugReports bugs;
  private final Map<UUID, Table> tables = new ConcurrentSkipListMap<>();
  private final PinnedFiles pinned = new PinnedFiles();
  private volatile long sortBytes;
  private volatile DiskSpace lastSpace;
  private volatile boolean isClosed;
  private volatile RoomMaker roomMaker = bytes -> {};
  private volatile Function<UUID, ErasedCells> erasedCells = _ -> ErasedCells.NONE;

  /**
   * The memory and the disk space that the tables may use.
   *
   * @param reservedDiskBytes free space that is left for the commit log
   */
  public record Limits(
      long blockCacheBytes, long memtableBytes, long reservedDiskBytes, RowSizes rowSizes) {}

  /** An action on a table that may fail with a disk error. */
  public interface TableAction {
    void run(Table table) throws IOException;
  }

  /** Writes a whole file to a path. */
  public interface FileMaker {
    void make(Path path) throws IOException;
  }

  /** Deletes dispensable files, so that further bytes fit on the disk. Blocks. */
  public interface RoomMaker {
    void makeRoom(long bytes) throws IOException;
  }

  /** Begins without tables. Blocks. */
  public TableFiles(
      Environment environment,
      Path directory,
      Partitioner partitioner,
      Limits limits,
      StorageEvents events)
      throws IOException {
    this.environment = environment;
    this.files = environment.files();
    this.partitioner = partitioner;
    this.events = events;
    this.rowSizes = limits.rowSizes();
    this.reservedDiskBytes = limits.reservedDiskBytes();
    this.memtableBytes = limits.memtableBytes();
    this.truncations = new Truncations(files, directory);
    this.unrepaired = new UnrepairedTimestamps(files, directory);
    this.lastSpace = new DiskSpace(usableBytes(directory), files.totalBytes(directory));
    this.cache = new BlockCache(limits.blockCacheBytes());
    this.quarantine = new Quarantine(files, directory.resolve("quarantine"), cache, partitioner);
    this.adminThread = environment.background().serial("storage-admin");
    this.pacer = new Pacer(environment);
    this.crashGuard = new CrashLoopGuard(environment, directory, events);
    this.bugs = new BugReports(environment.clock(), adminThread);
    shareSortMemory(1);
  }

  public long nowSeconds() {
    return environment.clock().wallSeconds();
  }

  public Pacer pacer() {
    return pacer;
  }

  public Parallelism parallelism() {
    return environment.parallelism();
  }

  /** Gives the threads of compaction half as much memory for sorting as the memtables have. */
  public void shareSortMemory(int threads) {
    int shares = Math.max(4, Math.max(threads, parallelism().threads()));
    sortBytes = Math.min(memtableBytes / 2 / shares, MAX_SORT_BYTES);
  }

  /**
   * Returns the least data that is worth a thread and files of its own. A table gets at most about
   * 1,000 SSTables that way.
   */
  public long leastDividedBytes(long tableBytes) {
    return Math.max(Math.min(memtableBytes / 32, LEAST_DIVIDED_BYTES), tableBytes / 1_024);
  }

  // ---- tables ----

  /** Returns all tables by their ids, sorted. The map follows later changes. */
  public Map<UUID, Table> tables() {
    return Collections.unmodifiableMap(tables);
  }

  public void add(Table table) {
    tables.put(table.id(), table);
  }

  /** Removes a table, but not its files. Returns null if it does not exist. */
  public @Nullable Table remove(UUID tableId) {
    return tables.remove(tableId);
  }

  /** Returns the SSTables of a table; none if it does not exist. */
  public Version version(UUID tableId) {
    Table table = tables.get(tableId);
    return table == null ? Version.EMPTY : table.version();
  }

  /** Runs a task on the admin thread. */
  public void execute(Runnable task) {
    adminThread.execute(task);
  }

  /**
   * Runs an action on the admin thread. The answer gets the failure, also if there is no such
   * table.
   */
  public void withTable(UUID tableId, Callback<Done, IOException> answer, TableAction action) {
    adminThread.execute(() -> {
      Table table = tables.get(tableId);
      if (table == null) {
        answer.failed(new IOException("there is no table " + tableId));
        return;
      }
      try {
        action.run(table);
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  public Truncations truncations() {
    return truncations;
  }

  public UnrepairedTimestamps unrepaired() {
    return unrepaired;
  }

  public CrashLoopGuard crashGuard() {
    return crashGuard;
  }

  public BugReports bugs() {
    return bugs;
  }

  public PinnedFiles pinned() {
    return pinned;
  }

  // ---- new SSTables ----

  /** Gives numbers to new SSTables. */
  public SSTableNumbers numbers() {
    return numbers;
  }

  /** Opens an SSTable that a manifest lists. */
  public SSTable openListed(Path file, TableManifest.Listed listed) throws IOException {
    return SSTable.open(files, file, listed.number(), listed.level(), cache, partitioner);
  }

  /**
   * Opens a writer for new SSTables of a table. The caller adds them to the table when they are
   * complete.
   *
   * @param writtenSeconds the wall time in their statistics. The fragments of a sorted run are
   *     recognised by having the same time
   */
  public SSTableSeries newTables(
      Table table, int level, List<Long> boundaries, long outputBytes, long writtenSeconds) {
    long[] tokens = boundaries.stream().mapToLong(Long::longValue).toArray();
    return new SSTableSeries(this, table, writtenSeconds, level, tokens, outputBytes, sortBytes);
  }

  /** Opens a writer for one SSTable that takes the place of another, in its level and run. */
  public SSTableSeries newTables(Table table, SSTable replaced) {
    long writtenSeconds = replaced.statistics().dropTimes().writtenSeconds();
    return newTables(table, replaced.level(), List.of(), Long.MAX_VALUE, writtenSeconds);
  }

  /** Opens a writer for one SSTable on level 0. */
  public SSTableSeries newTables(Table table) {
    return newRun(table, Long.MAX_VALUE);
  }

  /** Opens a writer for a sorted run on level 0, which is cut into SSTables of a size. */
  public SSTableSeries newRun(Table table, long fragmentBytes) {
    return newTables(table, 0, List.of(), fragmentBytes, nowSeconds());
  }

  /**
   * Opens an SSTable that comes from elsewhere, under a new number. The caller adds it to the
   * table.
   */
  public SSTable adopt(Table table, FileMaker maker) throws IOException {
    long number = numbers.next();
    Path path = table.pathOf(number);
    maker.make(path);
    return SSTable.open(files, path, number, 0, cache, partitioner);
  }

  /** Creates the file of a new SSTable, whose number comes from {@link #numbers}. */
  public NewFile newFile(Table table, long number) throws IOException {
    return new NewFile(files, table.pathOf(number));
  }

  /** Completes the file of a new SSTable, and opens it. The caller adds it to the table. */
  public SSTable finish(NewFile file, Table table, long number, int level) throws IOException {
    file.finish();
    return SSTable.open(files, table.pathOf(number), number, level, cache, partitioner);
  }

  /** Begins a slice of an SSTable; see {@link SSTableSlice#of}. */
  public SSTableSlice slice(
      Table table,
      SSTable source,
      List<TokenRange> ranges,
      SSTableSink sink,
      IntConsumer bytesRead) {
    // Many slices may be made at once, and only small ones sort their postings.
    return SSTableSlice.of(source, ranges, table.indexes(), sortBytes / 8, sink, bytesRead);
  }

  /**
   * Returns the SSTables of a table that have entries in some ranges. One that cannot be read
   * counts too, so that the work on it meets and reports the damage or the bug. Blocks.
   */
  public List<SSTable> withEntriesIn(Table table, List<TokenRange> ranges) {
    if (isClosed) {
      return List.of();
    }
    List<SSTable> all = table.retainAll();
    try {
      return all.stream().filter(sstable -> mayHaveEntriesIn(sstable, ranges)).toList();
    } finally {
      release(all);
    }
  }

  private static boolean mayHaveEntriesIn(SSTable sstable, List<TokenRange> ranges) {
    try {
      return sstable.hasEntriesIn(ranges);
    } catch (IOException | RuntimeException e) {
      return true;
    }
  }

  /** Opens an SSTable of another directory, for a scan. */
  public SSTable openElsewhere(ObjectStore store, String key) throws IOException {
    return SSTable.openForeign(store.open(key), Path.of(store.describe(key)), partitioner);
  }

  /** Bytes that can be written next to a path before writes are refused. */
  public long usableBytes(Path path) throws IOException {
    return Math.max(0, files.usableBytes(path) - reservedDiskBytes);
  }

  /** Asks for the space on the disk of a table. Blocks. */
  public DiskSpace space(Table table) throws IOException {
    Path path = table.directory();
    DiskSpace space = new DiskSpace(usableBytes(path), files.totalBytes(path));
    lastSpace = space;
    return space;
  }

  /** Returns the last result of {@link #space}. */
  public DiskSpace lastSpace() {
    return lastSpace;
  }

  /** Sets the source of the {@link #erasedCells}. It is called on any thread, for each read. */
  public void eraseCells(Function<UUID, ErasedCells> ofTable) {
    erasedCells = ofTable;
  }

  /** Returns the cells that reads and rewrites of a table leave out. */
  public ErasedCells erasedCells(UUID tableId) {
    return erasedCells.apply(tableId);
  }

  public void makeRoomWith(RoomMaker maker) {
    roomMaker = maker;
  }

  /** Fails unless new files of the table may take so many bytes. */
  public void requireSpace(Table table, long bytes) throws IOException {
    roomMaker.makeRoom(bytes);
    long free = usableBytes(table.directory());
    if (free < bytes) {
      throw new DiskFullException(
          table.directory() + ": No space left on device: " + bytes + " bytes, " + free + " free",
          null);
    }
  }

  // ---- quarantine and deletion ----

  /** The damaged files. */
  public Quarantine quarantined() {
    return quarantine;
  }

  /** Moves a damaged SSTable to the quarantine. Reads that may need it are refused from then on. */
  public void quarantine(Table table, CorruptFileException damage) {
    adminThread.execute(() -> {
      for (SSTable sstable : table.version().tables()) {
        if (sstable.path().equals(damage.file())) {
          quarantine(table, sstable, String.valueOf(damage.getMessage()));
          return;
        }
      }
    });
  }

  private void quarantine(Table table, SSTable damaged, String reason) {
    try {
      quarantine.link(damaged.path());
      if (table.quarantine(damaged)) {
        events.tableQuarantined(damaged.path(), reason);
        retire(List.of(damaged));
      }
    } catch (IOException e) {
      events.backgroundWorkFailed("putting " + damaged.path() + " aside", e);
    }
  }

  /**
   * Replaces SSTables of a table by new ones, and deletes the old ones. If one of them was
   * truncated, dropped or quarantined in the meantime, the new ones are deleted instead.
   *
   * @param generation the generation of the table when the new SSTables were begun
   * @return whether the table has got the new SSTables
   */
  public boolean replace(Table table, int generation, List<SSTable> old, List<SSTable> added)
      throws IOException {
    if (!table.replace(generation, old, added)) {
      discard(added);
      return false;
    }
    retire(old);
    return true;
  }

  /** Deletes SSTables that no manifest has listed. */
  public void discard(List<SSTable> unlisted) {
    unlisted.forEach(SSTable::obsolete);
    release(unlisted);
  }

  /** Deletes an incomplete SSTable. If that fails, the next start deletes it. */
  public void discard(NewFile incomplete) {
    try {
      incomplete.abandon();
    } catch (IOException e) {
      events.backgroundWorkFailed("removing an incomplete SSTable", e);
    }
  }

  public void retire(List<SSTable> removed) {
    retire(removed, () -> {});
  }

  /**
   * Deletes SSTables that are in no version any more. A read on a shard may still use one without
   * holding a reference. After each shard has run another task, such reads have ended.
   */
  public void retire(List<SSTable> removed, Runnable done) {
    removed.forEach(SSTable::obsolete);
    environment
        .shards()
        .afterAll(() ->
            adminThread.execute(() -> {
              release(removed);
              done.run();
            }));
  }

  /** Releases references to SSTables. Called on a background thread. */
  public void release(List<SSTable> retained) {
    for (SSTable table : retained) {
      try {
        table.release();
      } catch (IOException e) {
        events.backgroundWorkFailed("closing " + table.path(), e);
      }
    }
  }

  public BlockCache blockCache() {
    return cache;
  }

  /** The memory in bytes that the block cache takes, with the dictionaries. */
  public long cachedBytes() {
    return cache.memoryBytes() + cache.dictionaries().memoryBytes();
  }

  /** Closes all SSTables. Called on the admin thread. */
  public void close() {
    isClosed = true;
    tables.values().forEach(table -> release(table.version().tables()));
    cache.close();
    crashGuard.close();
  }
}

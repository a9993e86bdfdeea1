package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.sstable.commitlog.CommitLog;
import io.quorate.sstable.commitlog.LogAppender;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.file.BlockCache;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.maintenance.Compaction;
import io.quorate.sstable.maintenance.CompactionQueue;
import io.quorate.sstable.maintenance.Maintenance;
import io.quorate.sstable.maintenance.Snapshots;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.ApplyCallback;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.SizeEstimate;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.Arrivals;
import io.quorate.sstable.table.PurgeLimit;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.Quarantine;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.SSTableNumbers;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableDirectory;
import io.quorate.sstable.table.TableHistograms;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.TableSettings;
import io.quorate.sstable.table.TableStats;
import io.quorate.sstable.table.TableUse;
import io.quorate.sstable.table.Truncations;
import io.quorate.sstable.table.Version;
import java.io.Closeable;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The storage engine of one node.
 *
 * <p>A write: {@link #apply} → {@link LogAppender#append} → {@link Memtable#put}. It is answered
 * when the commit log is synced. A large or old memtable is frozen and flushed to an {@link
 * SSTable}; then the segments of the commit log that hold its writes are deleted.
 *
 * <p>A read: {@link #read} → {@link PartitionReader}, which merges the memtables and the SSTables
 * that may hold the rows.
 *
 * <pre>
 * directory/lock                      held by the process that uses the directory
 * directory/commitlog/                segments, see docs/commit-log-format.md
 * directory/TRUNCATIONS               see {@link Truncations}
 * directory/ARRIVALS                  see {@link Arrivals}
 * directory/RESTORED                  exists until the cluster knows of a restore
 * directory/tables/&lt;id&gt;/MANIFEST      settings and SSTables of a table, see {@link TableManifest}
 * directory/tables/&lt;id&gt;/&lt;n&gt;.sst       see docs/sstable-format.md
 * directory/snapshots/&lt;name&gt;/         see {@link Snapshots}
 * directory/quarantine/               damaged files
 * </pre>
 *
 * <p>Safe for concurrent use, except for methods that must be called on a certain shard. Callbacks
 * of administrative methods run on a background thread or a shard, and must not block.
 */
public final class StorageEngine {
  private static final String RESTORED = "RESTORED";

  /** The most memory in which a flush or a compaction sorts the postings of secondary indexes. */
  private static final long MAX_SORT_BYTES = 64 << 20;

  private final Environment environment;
  private final FileSystem files;
  private final Path directory;
  private final Partitioner partitioner;
  private final StorageEvents events;
  private final Closeable lock;
  private final BlockCache cache;
  private final int maxMutationBytes;
  private final long reservedDiskBytes;
  private final long sortBytes;
  private final List<EngineShard> shards = new ArrayList<>();
  private final SSTableNumbers numbers = new SSTableNumbers();
  private final MemtableFlush flush;
  private final Quarantine quarantine;
  private final Executor adminThread;
  private final Compaction compaction;
  private final Maintenance maintenance;
  private volatile PurgeRule purgeRule = PurgeRule.AFTER_GRACE;
  private volatile PurgeLimit purgeLimit = PurgeLimit.EVERYTHING;
  private final Snapshots snapshots;

  /** Set once, at start. */
  private @Nullable CommitLog commitLog;

  /** Set once, at start. */
  private @Nullable Truncations truncations;

  /** Set once, at start. */
  private @Nullable Arrivals arrivals;

  /** Changed by the admin thread only, and at start. */
  private final Map<UUID, Table> tables = new ConcurrentSkipListMap<>();

  private Recovery.Replayed replayed = Recovery.Replayed.NOTHING;

  private StorageEngine(
      Environment environment,
      Path directory,
      Partitioner partitioner,
      EngineOptions options,
      StorageEvents events,
      Closeable lock) {
    this.environment = environment;
    this.files = environment.files();
    this.directory = directory;
    this.partitioner = partitioner;
    this.events = events;
    this.lock = lock;
    this.reservedDiskBytes = options.reservedDiskBytes();
    this.sortBytes = Math.min(options.memtableBytes() / 8, MAX_SORT_BYTES);
    this.maxMutationBytes = options.commitLog().maxMutationBytes();
    this.cache = new BlockCache(options.blockCacheBytes());
    this.flush = new MemtableFlush(environment, this, events, options.memtableBytes());
    this.quarantine = new Quarantine(files, directory.resolve("quarantine"), cache, partitioner);
    this.adminThread = environment.background().serial("storage-admin");
    this.compaction = new Compaction(environment, this, events);
    this.maintenance = new Maintenance(this, compaction, events);
    this.snapshots = new Snapshots(environment, this, directory.resolve("snapshots"), events);
  }

  /**
   * Opens the storage in a directory and replays its commit log. The directory is created when it
   * does not exist. Blocks; must not be called on a shard.
   *
   * @param partitioner must be the same each time the directory is opened
   * @throws IOException when the directory cannot be used, with a message for the operator
   */
  public static StorageEngine open(
      Environment environment,
      Path directory,
      Partitioner partitioner,
      EngineOptions options,
      StorageEvents events)
      throws IOException {
    environment.files().createDirectories(directory);
    Closeable lock = environment.files().lock(directory.resolve("lock"));
    try {
      StorageEngine engine =
          new StorageEngine(environment, directory, partitioner, options, events, lock);
      engine.start(options);
      return engine;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  public static StorageEngine open(
      Environment environment, Path directory, Partitioner partitioner, EngineOptions options)
      throws IOException {
    return open(environment, directory, partitioner, options, new StorageEvents() {});
  }

  private void start(EngineOptions options) throws IOException {
    truncations = Truncations.load(files, directory);
    arrivals = Arrivals.load(files, directory);
    Recovery recovery = new Recovery(environment, directory, options, events, this);
    tables.putAll(recovery.openTables());
    Recovery.Outcome recovered = recovery.replayLog();
    replayed = recovered.replayed();
    CommitLog log =
        new CommitLog(environment, recovered.log(), options.commitLog(), events, this::flushBefore);
    commitLog = log;
    for (Shard shard : environment.shards().all()) {
      EngineShard owned = new EngineShard(environment, shard, this, log, options);
      tables.values().forEach(owned::addTable);
      recovered.writes().handOver(owned);
      shards.add(owned);
    }
    for (Table table : tables.values()) {
      // A compaction would leave out the secondary indexes until useIndexes is called.
      if (table.version().tables().stream().allMatch(sstable -> sstable.indexes().isEmpty())) {
        compaction.consider(table);
      }
    }
    snapshots.recover();
    shards.forEach(shard -> shard.shard().execute(shard::begin));
    log.release();
  }

  /** See {@link Restore}. */
  static Restore restore(
      Environment environment,
      Path directory,
      Partitioner partitioner,
      EngineOptions options,
      long toMicros,
      StorageEvents events)
      throws IOException {
    try (Closeable lock = environment.files().lock(directory.resolve("lock"))) {
      StorageEngine engine =
          new StorageEngine(environment, directory, partitioner, options, events, lock);
      engine.arrivals = Arrivals.load(environment.files(), directory);
      environment.files().replace(directory.resolve(RESTORED), new byte[0]);
      return new Recovery(environment, directory, options, events, engine).restore(toMicros);
    }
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

  private CommitLog commitLog() {
    return Objects.requireNonNull(commitLog, "the engine was started");
  }

  /** See {@link CommitLog#prepareFirstSegment}. */
  public void prepareFirstWrite() {
    commitLog().prepareFirstSegment();
  }

  /** The reason why writes are refused; null when they are accepted. */
  public @Nullable String writeRefusal() {
    CommitLog.Refusal refusal = commitLog().refusal();
    return refusal == null ? null : refusal.reason();
  }

  /** Number of syncs of the commit log since the start. */
  public long commitLogSyncs() {
    return commitLog().syncs();
  }

  /** Duration of all syncs of the commit log, with the time that the current one has taken. */
  public long commitLogSyncNanos() {
    return commitLog().syncNanos();
  }

  /** The reason why the last flush failed; null when it succeeded. */
  public @Nullable String flushFailure() {
    return flush.failure();
  }

  /** Flushes the memtables that need segments before this one, so that these can be deleted. */
  private void flushBefore(long segmentId) {
    for (EngineShard shard : shards) {
      shard.shard().execute(() -> shard.flushBefore(segmentId));
    }
  }

  public EngineShard shard(int index) {
    return shards.get(index);
  }

  private EngineShard owner(long token) {
    return shards.get(Shards.ownerIndex(token, shards.size()));
  }

  // ---- writes and reads ----

  /**
   * Applies a mutation. Must be called on the shard that owns its token.
   *
   * @param waiting the shard on which the callback runs. The callback may run before this method
   *     returns when that is the calling shard
   */
  public void apply(Mutation mutation, Shard waiting, ApplyCallback callback) {
    apply(mutation, Long.MAX_VALUE, waiting, callback);
  }

  /**
   * Applies a mutation that was planned under an epoch of the metadata. Must be called on the shard
   * that owns its token.
   *
   * @param epoch the mutation is refused when the table was truncated under a later epoch
   */
  public void apply(Mutation mutation, long epoch, Shard waiting, ApplyCallback callback) {
    apply(mutation, epoch, SyncStart.AT_ONCE, waiting, callback);
  }

  /** Like the method above, but says how soon the write is synced. */
  public void apply(
      Mutation mutation, long epoch, SyncStart start, Shard waiting, ApplyCallback callback) {
    owner(mutation.token()).apply(mutation, epoch, start, false, waiting, callback);
  }

  /**
   * Applies a mutation without which one that this task has applied before is useless. It is not
   * refused as overload: the caller would repeat both, and the second one would never have room
   * behind the first. Must be called on the shard that owns its token.
   */
  public void applySecond(
      Mutation mutation, SyncStart start, Shard waiting, ApplyCallback callback) {
    owner(mutation.token()).apply(mutation, Long.MAX_VALUE, start, true, waiting, callback);
  }

  /**
   * Calls back when all writes that this shard has applied so far are synced, and so survive a
   * power loss. Must be called on the shard that owns the token.
   */
  public void whenSynced(long token, SyncStart start, ApplyCallback callback) {
    EngineShard owner = owner(token);
    owner.log().whenDurable(SyncMode.GROUP, start, owner.shard(), callback);
  }

  /**
   * Reads from one partition. Must be called on the shard that owns its token.
   *
   * @param answer called on that shard, possibly before this method returns
   */
  public void read(ReadCommand command, Answer<ReadResult, ReadFailure> answer) {
    owner(command.token()).read(command, answer);
  }

  /**
   * Reads a page of partitions. Must be called on the shard that owns the first token of the range.
   * The page ends with the tokens of that shard.
   *
   * @param answer called on that shard, possibly before this method returns
   */
  public void readRange(RangeCommand command, Answer<RangePage, ReadFailure> answer) {
    int index = Shards.ownerIndex(command.from().token(), shards.size());
    long last = lastToken(index);
    RangeCommand owned =
        command.endToken() <= last
            ? command
            : command.within(command.from(), last, command.limits());
    shards.get(index).readRange(owned, answer);
  }

  /**
   * Searches a secondary index. Must be called on the shard that owns the first token. The search
   * ends with the tokens of that shard.
   *
   * @param answer called on that shard, possibly before this method returns
   */
  public void search(IndexCommand command, Answer<Candidates, ReadFailure> answer) {
    int index = Shards.ownerIndex(command.from().token(), shards.size());
    long last = Math.min(command.lastToken(), lastToken(index));
    shards.get(index).search(command.within(command.from(), last, command.limit()), answer);
  }

  /** Size in bytes of the largest mutation that this node accepts. */
  public int maxMutationBytes() {
    return maxMutationBytes;
  }

  /** The least token that a shard owns. */
  public long firstToken(int shardIndex) {
    return shardIndex == 0 ? Long.MIN_VALUE : lastToken(shardIndex - 1) + 1;
  }

  /** The greatest token that a shard owns. */
  public long lastToken(int shardIndex) {
    int count = shards.size();
    if (shardIndex == count - 1) {
      return Long.MAX_VALUE;
    }
    // ceil((index + 1) * 2^64 / count) is the next shard's first token.
    BigInteger whole = BigInteger.ONE.shiftLeft(64);
    BigInteger[] next =
        whole
            .multiply(BigInteger.valueOf(shardIndex + 1L))
            .divideAndRemainder(BigInteger.valueOf(count));
    long first = next[0].longValue() + (next[1].signum() == 0 ? 0 : 1);
    return (first - 1) ^ Long.MIN_VALUE;
  }

  // ---- tables ----

  /** The ids of all tables, sorted. */
  public List<UUID> tableIds() {
    return List.copyOf(tables.keySet());
  }

  /** The SSTables of a table; none if it does not exist. */
  private Version version(UUID tableId) {
    Table table = tables.get(tableId);
    return table == null ? Version.EMPTY : table.version();
  }

  /** Creates a table that was never truncated. */
  public void createTable(UUID tableId, TableSettings settings, Answer<Done, IOException> answer) {
    createTable(tableId, settings, 0, answer);
  }

  /**
   * Creates a table, durably. Does nothing when the table exists.
   *
   * @param truncatedAt epoch of the last truncation, or 0. The new table refuses mutations that
   *     were planned under an earlier epoch
   * @param answer succeeds when every shard knows the table
   */
  public void createTable(
      UUID tableId, TableSettings settings, long truncatedAt, Answer<Done, IOException> answer) {
    adminThread.execute(() -> {
      if (tables.containsKey(tableId)) {
        answer.succeeded(Done.DONE);
        return;
      }
      Path path = Recovery.tablesIn(directory).resolve(tableId.toString());
      TableManifest manifest = new TableManifest(tableId, settings, 0, List.of());
      try {
        files.createDirectories(path);
        manifest.store(files, path);
        if (truncatedAt > truncatedAt(tableId)) {
          truncations().note(tableId, truncatedAt);
        }
      } catch (IOException e) {
        answer.failed(e);
        return;
      }
      Table table = new Table(files, path, manifest, Version.EMPTY);
      tables.put(tableId, table);
      onEveryShard(shard -> shard.addTable(table), () -> answer.succeeded(Done.DONE));
    });
  }

  /** Changes the settings of a table, durably. */
  public void alterTable(UUID tableId, TableSettings settings, Answer<Done, IOException> answer) {
    withTable(
        tableId,
        answer,
        table -> {
          table.changeSettings(settings);
          // The new settings may make a compaction due.
          compaction.consider(table);
          answer.succeeded(Done.DONE);
        });
  }

  /**
   * Sets the secondary indexes of a table. They are not stored: call this for each table after each
   * start. SSTables that lack an index are rewritten in the background.
   *
   * @param answer succeeds when the indexes can be searched
   */
  public void useIndexes(
      UUID tableId, List<SecondaryIndex> indexes, Answer<Done, IOException> answer) {
    withTable(
        tableId,
        answer,
        table -> {
          boolean areSame = indexes.equals(table.indexes());
          table.changeIndexes(indexes);
          compaction.consider(table);
          if (areSame) {
            answer.succeeded(Done.DONE);
          } else {
            onEveryShard(shard -> shard.useIndexes(tableId), () -> answer.succeeded(Done.DONE));
          }
        });
  }

  /** Returns whether all SSTables of a table have a secondary index. Called on any thread. */
  public boolean isIndexBuilt(UUID tableId, String signature) {
    return version(tableId).tables().stream()
        .allMatch(sstable -> sstable.indexes().contains(signature));
  }

  /** Removes a table and its files. Does nothing when the table does not exist. */
  public void dropTable(UUID tableId, Answer<Done, IOException> answer) {
    adminThread.execute(() -> {
      Table table = tables.remove(tableId);
      if (table == null) {
        answer.succeeded(Done.DONE);
        return;
      }
      truncations().forget(tableId);
      onEveryShard(
          shard -> shard.removeTable(tableId),
          () ->
              compaction.stop(
                  table,
                  () ->
                      // After the flushes that have begun.
                      flush.runAfterFlushes(() -> drop(table, answer))));
    });
  }

  private void drop(Table table, Answer<Done, IOException> answer) {
    try {
      retire(table.drop(), () -> removeDirectory(table, answer));
    } catch (IOException e) {
      answer.failed(e);
    }
  }

  private void removeDirectory(Table table, Answer<Done, IOException> answer) {
    try {
      TableDirectory.remove(files, table.directory());
      answer.succeeded(Done.DONE);
    } catch (IOException e) {
      // The next start removes the rest.
      answer.failed(e);
    }
  }

  /**
   * Removes all rows of a table from this node. Mutations that were planned under an earlier epoch
   * are refused from then on, also after a restart. Does nothing when the table was truncated under
   * this epoch or a later one before.
   *
   * @param epoch epoch of the metadata that contains the truncation, the same on all nodes
   * @param answer succeeds when the truncation is durable. After a failure it can be repeated
   */
  public void truncate(UUID tableId, long epoch, Answer<Done, IOException> answer) {
    withTable(
        tableId,
        answer,
        table -> {
          if (truncatedAt(tableId) >= epoch) {
            answer.succeeded(Done.DONE);
            return;
          }
          onEveryShard(
              shard -> {
                TableShard memtables = shard.table(tableId);
                if (memtables != null) {
                  shard.discard(memtables, epoch);
                }
              },
              () -> flush.endTruncation(table, epoch, answer));
        });
  }

  /**
   * The epoch of the last truncation of a table that is durable on this node; 0 when there was
   * none.
   */
  long truncatedAt(UUID tableId) {
    return truncations().epochOf(tableId);
  }

  void noteTruncation(Table table, long epoch) throws IOException {
    truncations().note(table.id(), epoch);
  }

  public Arrivals arrivals() {
    return Objects.requireNonNull(arrivals, "the engine was started");
  }

  /**
   * Gives the least timestamp of the flushed and imported data of each table. Only data since the
   * last report counts that was acknowledged.
   */
  public void reportArrivals(Answer<Map<UUID, Long>, IOException> answer) {
    adminThread.execute(() -> {
      try {
        answer.succeeded(arrivals().report());
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  /**
   * Returns whether the tables were restored to a point in time, and the cluster has not been told.
   */
  public boolean isRestored() {
    return files.exists(directory.resolve(RESTORED));
  }

  /** Records that the cluster knows of the restore. */
  public void forgetRestore(Answer<Done, IOException> answer) {
    adminThread.execute(() -> {
      try {
        if (isRestored()) {
          files.delete(directory.resolve(RESTORED));
          files.syncDirectory(directory);
        }
        answer.succeeded(Done.DONE);
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  /** Acknowledges the last report of {@link #reportArrivals}. */
  public void acknowledgeArrivals(Answer<Done, IOException> answer) {
    adminThread.execute(() -> {
      try {
        arrivals().acknowledge();
        answer.succeeded(Done.DONE);
      } catch (IOException e) {
        answer.failed(e);
      }
    });
  }

  private Truncations truncations() {
    return Objects.requireNonNull(truncations, "the engine was started");
  }

  /** An action on a table that may fail with a disk error. */
  public interface TableAction {
    void run(Table table) throws IOException;
  }

  public void withTable(UUID tableId, Answer<Done, IOException> answer, TableAction action) {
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

  /** Runs an action on each shard, one after the other, and then {@code done} on the last shard. */
  private void onEveryShard(Consumer<EngineShard> action, Runnable done) {
    onShardsFrom(0, action, done);
  }

  private void onShardsFrom(int index, Consumer<EngineShard> action, Runnable done) {
    EngineShard shard = shards.get(index);
    shard
        .shard()
        .execute(() -> {
          action.accept(shard);
          if (index + 1 < shards.size()) {
            onShardsFrom(index + 1, action, done);
          } else {
            done.run();
          }
        });
  }

  // ---- flush, compaction, snapshots ----

  /** Flushes the memtables of a table. */
  public void flush(UUID tableId, Answer<Done, IOException> answer) {
    flushChosen(shard -> Stream.ofNullable(shard.table(tableId)).toList(), answer);
  }

  /** Flushes the memtables of all tables. */
  public void flushAll(Answer<Done, IOException> answer) {
    flushWhere(id -> true, answer);
  }

  /**
   * Flushes the memtables of some tables. Fails if any of their rows are not on the disk then, also
   * those of a memtable whose flush has failed before and will be repeated.
   */
  public void flushWhere(Predicate<UUID> wanted, Answer<Done, IOException> answer) {
    flushChosen(
        shard -> shard.tables().stream().filter(table -> wanted.test(table.table.id())).toList(),
        answer);
  }

  private void flushChosen(
      Function<EngineShard, List<TableShard>> chosen, Answer<Done, IOException> answer) {
    Set<Memtable> frozen = ConcurrentHashMap.newKeySet();
    AtomicBoolean isIncomplete = new AtomicBoolean();
    onEveryShard(
        shard -> {
          for (TableShard table : chosen.apply(shard)) {
            shard.freeze(table);
            frozen.addAll(table.frozen);
          }
        },
        // After the flushes that have just begun, and after the shards have heard of their end.
        () ->
            flush.runAfterFlushes(() ->
                onEveryShard(
                    shard -> {
                      for (TableShard table : chosen.apply(shard)) {
                        if (table.frozen.stream().anyMatch(frozen::contains)) {
                          isIncomplete.set(true);
                        }
                      }
                    },
                    () -> flush.runAfterFlushes(() -> flushed(isIncomplete.get(), answer)))));
  }

  private void flushed(boolean isIncomplete, Answer<Done, IOException> answer) {
    if (isIncomplete) {
      String failure = flush.failure();
      answer.failed(
          new IOException(failure == null ? "a flush has failed and is repeated" : failure));
    } else {
      answer.succeeded(Done.DONE);
    }
  }

  /** Flushes a frozen memtable; answers on the flush thread. */
  void flush(
      Table table,
      EngineShard shard,
      Memtable frozen,
      int generation,
      Answer<Done, IOException> answer) {
    flush.begin(table, shard, frozen, generation, answer);
  }

  /** Flushes a memtable that a replay has filled. Blocks until the SSTables are durable. */
  void flushReplayed(Table table, Memtable memtable) throws IOException {
    arrivals().add(table.id(), memtable.minTimestampMicros());
    table.replace(table.generation(), List.of(), flush.write(table, memtable));
  }

  /** Opens an SSTable that a manifest lists. */
  SSTable openListed(Path file, TableManifest.Listed listed) throws IOException {
    return SSTable.open(files, file, listed.number(), listed.level(), cache, partitioner);
  }

  /** Gives numbers to new SSTables. */
  SSTableNumbers numbers() {
    return numbers;
  }

  /**
   * Opens a writer for new SSTables of a table. The caller adds them to the table when they are
   * complete.
   */
  public SSTableSeries newTables(Table table, int level, List<Long> boundaries, long outputBytes) {
    return new SSTableSeries(
        files,
        table,
        numbers::next,
        this::nowSeconds,
        cache,
        partitioner,
        level,
        boundaries,
        outputBytes,
        sortBytes);
  }

  /** Compaction and other work on SSTables that an administrator can ask for. */
  public Maintenance maintenance() {
    return maintenance;
  }

  /** Replaces the rule that decides which tombstones can be purged. */
  public void purgeBy(PurgeRule rule) {
    purgeRule = rule;
  }

  public PurgeRule purgeRule() {
    return purgeRule;
  }

  /** Replaces the check for older data outside a compaction by a wrong one: a negative control. */
  void breakPurgeLimit(PurgeLimit wrong) {
    purgeLimit = wrong;
  }

  public PurgeLimit purgeLimit() {
    return purgeLimit;
  }

  public long nowSeconds() {
    return environment.clock().wallSeconds();
  }

  /** Bytes that can be written next to a path before writes are refused. */
  public long usableBytes(Path path) throws IOException {
    return Math.max(0, files.usableBytes(path) - reservedDiskBytes);
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  /** Runs an action with all tables, on the admin thread. */
  public void onTables(Consumer<Map<UUID, Table>> action) {
    adminThread.execute(() -> action.accept(tables));
  }

  /** Writes a whole file to a path. */
  public interface FileMaker {
    void make(Path path) throws IOException;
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

  /** Opens an SSTable of another directory, for a scan. */
  public SSTable openElsewhere(Path path, long number) throws IOException {
    // A cache of its own: an SSTable of this engine may have the same number.
    return SSTable.open(files, path, number, 0, new BlockCache(0), partitioner);
  }

  /** Deletes SSTables that no manifest has listed. */
  public void discard(List<SSTable> unlisted) {
    unlisted.forEach(SSTable::obsolete);
    release(unlisted);
  }

  /** Checks in the background whether a compaction of the table is due. */
  public void consider(Table table) {
    compaction.consider(table);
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

  public boolean hasOld(UUID tableId, List<TokenRange> tokens, long beforeMicros) {
    return version(tableId).tables().stream()
        .anyMatch(sstable -> Maintenance.hasOld(sstable, tokens, beforeMicros));
  }

  /** Returns the numbers of the quarantined SSTables of a table. */
  public Set<Long> quarantinedFiles(UUID tableId) {
    Set<Long> numbers = new TreeSet<>();
    version(tableId).quarantined().forEach(aside -> numbers.add(aside.number()));
    return numbers;
  }

  /** Returns whether reads of a token are refused because of damage. Called on any shard. */
  public boolean isDamaged(UUID tableId, long token) {
    TableShard table = shards.get(environment.shards().currentOrFirst().index()).table(tableId);
    return table != null && table.table.version().damagedBetween(token, token) != null;
  }

  /** Returns the tokens of each table whose reads are refused because of damage. */
  public Map<UUID, List<TokenRange>> damagedTokens() {
    Map<UUID, List<TokenRange>> damaged = new TreeMap<>();
    for (Table table : tables.values()) {
      List<TokenRange> ranges = table.version().damagedTokens();
      if (!ranges.isEmpty()) {
        damaged.put(table.id(), ranges);
      }
    }
    return damaged;
  }

  /**
   * Answers reads again that were refused because of quarantined SSTables. Called when their data
   * was fetched from other replicas.
   *
   * @param numbers of these SSTables, as {@link #quarantinedFiles} has returned them
   */
  public void forgetQuarantined(UUID tableId, Set<Long> numbers, Answer<Done, IOException> answer) {
    withTable(
        tableId,
        answer,
        table -> {
          table.forgetQuarantined(numbers);
          answer.succeeded(Done.DONE);
        });
  }

  public void retire(List<SSTable> removed) {
    retire(removed, () -> {});
  }

  /**
   * Deletes SSTables that are in no version any more. A read on a shard may still use one without
   * holding a reference. After each shard has run another task, such reads have ended.
   */
  private void retire(List<SSTable> removed, Runnable done) {
    removed.forEach(SSTable::obsolete);
    onEveryShard(
        shard -> {},
        () ->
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

  // ---- figures and shutdown ----

  /** Gives the figures of a table, or null when the table does not exist. */
  public void tableStats(UUID tableId, Consumer<@Nullable TableStats> done) {
    AtomicLong memtableBytes = new AtomicLong();
    AtomicReference<@Nullable Table> found = new AtomicReference<>();
    onEveryShard(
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

  /**
   * Estimates the size of a table's SSTables in a range of tokens. Must be called on a shard,
   * because it holds no references to the SSTables.
   */
  public SizeEstimate estimateSize(UUID tableId, TokenRange tokens) {
    double partitions = 0;
    double bytes = 0;
    for (SSTable sstable : version(tableId).tables()) {
      double share = sstable.shareOf(tokens);
      partitions += share * sstable.statistics().partitionCount();
      bytes += share * sstable.statistics().dataBytes();
    }
    return new SizeEstimate(Math.round(partitions), Math.round(bytes));
  }

  /** Returns the use of each table. May be called from any thread. */
  public List<TableUse> tableUse() {
    return tables.values().stream().map(Table::use).toList();
  }

  /**
   * Returns the durations of requests for a table, and the sizes of its partitions; null if there
   * is no such table. May be called from any thread.
   */
  public @Nullable TableHistograms tableHistograms(UUID tableId) {
    Table table = tables.get(tableId);
    return table == null ? null : table.histograms();
  }

  /**
   * Gives the partitions that have got most of the requests in the last seconds.
   *
   * @param done called on a shard
   */
  public void usedPartitions(Consumer<UsedPartitions> done) {
    List<UsedPartitions> ofShards = new ArrayList<>();
    onEveryShard(
        shard -> ofShards.add(shard.usedPartitions()),
        () -> done.accept(UsedPartitions.together(ofShards)));
  }

  private static TableStats stats(Table table, long memtableBytes) {
    Version version = table.version();
    List<SSTable> open = version.tables();
    return new TableStats(
        memtableBytes,
        open.size() + version.quarantined().size(),
        version.quarantined().size(),
        open.stream().mapToLong(SSTable::fileBytes).sum(),
        open.stream().mapToLong(SSTable::falsePositives).sum(),
        pendingCompactions(table, open),
        open.stream().mapToLong(sstable -> sstable.statistics().partitionCount()).sum(),
        open.stream().mapToLong(sstable -> sstable.statistics().tombstoneCount()).sum());
  }

  private static int pendingCompactions(Table table, List<SSTable> open) {
    return table
        .settings()
        .compaction()
        .strategy()
        .due(new CompactionQueue().candidates(open))
        .size();
  }

  /** Gives the figures of all tables together, on a background thread. */
  public void figures(Consumer<StorageFigures> done) {
    adminThread.execute(() -> {
      long bytes = 0;
      long indexBytes = 0;
      int quarantined = 0;
      int lost = 0;
      for (Table table : tables.values()) {
        Version version = table.version();
        for (TableManifest.Listed damaged : version.quarantined()) {
          if (quarantine.has(table.pathOf(damaged.number()))) {
            quarantined++;
          } else {
            lost++; // scrub has recovered the rest of the SSTable
          }
        }
        for (SSTable sstable : version.tables()) {
          bytes += sstable.fileBytes();
          indexBytes += sstable.indexBytes();
        }
      }
      done.accept(
          new StorageFigures(
              bytes, indexBytes, quarantined, lost, commitLog().segmentsToArchive()));
    });
  }

  /** The memory in bytes that the block cache takes. */
  public long cachedBytes() {
    return cache.memoryBytes();
  }

  /** Flushes all memtables and syncs the commit log. */
  public void drain(Answer<Done, IOException> answer) {
    flushAll(
        Answer.of(
            flushed -> drainLog(() -> answer.succeeded(flushed)),
            failure -> drainLog(() -> answer.failed(failure))));
  }

  /** Syncs the appended writes of all shards, then runs a task on one of them. */
  private void drainLog(Runnable done) {
    Runnable last = done;
    for (EngineShard shard : shards) {
      Runnable next = last;
      last = () -> shard.shard().execute(() -> shard.log().drain(next));
    }
    last.run();
  }

  /** Stops all work and closes all files. Writes that were not flushed are in the commit log. */
  public void close(Runnable done) {
    Runnable last = () -> adminThread.execute(() -> closeFiles(done));
    // After the flushes: without tables, their end would release segments that are still needed.
    Runnable forget = () -> onEveryShard(EngineShard::forgetTables, last);
    Runnable afterLog = () -> flush.stop(forget);
    drainLog(() -> compaction.stop(null, () -> commitLog().close(afterLog)));
  }

  private void closeFiles(Runnable done) {
    snapshots.close();
    for (Table table : tables.values()) {
      release(table.version().tables());
    }
    cache.close();
    try {
      lock.close();
    } catch (IOException e) {
      events.backgroundWorkFailed("unlocking " + directory, e);
    }
    done.run();
  }
}

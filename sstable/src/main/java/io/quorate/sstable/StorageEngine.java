package io.quorate.sstable;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Invariant;
import io.quorate.environment.IoCall;
import io.quorate.environment.IoTask;
import io.quorate.environment.Pacer;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.commitlog.CommitLog;
import io.quorate.sstable.commitlog.CommitLogArchive;
import io.quorate.sstable.commitlog.LogAppender;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.compaction.Maintenance;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.CodeSearch;
import io.quorate.sstable.index.OrderedSearch;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.memtable.OldestWrites;
import io.quorate.sstable.row.ApplyCallback;
import io.quorate.sstable.row.ErasedCells;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.snapshot.RetainedFiles;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.snapshot.UndoSpace;
import io.quorate.sstable.table.PurgeLimit;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableDirectory;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.TableSettings;
import io.quorate.sstable.table.Truncations;
import io.quorate.sstable.table.UnrepairedTimestamps;
import io.quorate.sstable.table.Version;
import io.quorate.sstable.transfer.FileTransfers;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The front of the storage engine of one node: writes, reads, and the life of tables.
 *
 * <p>A write: {@link #apply} → {@link LogAppender#append} → the sync of the commit log → {@link
 * Memtable#put} → the answer. The memtables of a table are frozen on all shards, and flushed to an
 * {@link SSTable}; then the segments of the commit log that hold their writes are deleted.
 *
 * <p>A read: {@link #read} → {@link PartitionReader}, which merges the memtables and the SSTables
 * that may hold the rows.
 *
 * <pre>
 * directory/lock                      held by the process that uses the directory
 * directory/commitlog/                segments, see docs/commit-log-format.md
 * directory/TRUNCATIONS               see {@link Truncations}
 * directory/ARRIVALS                  see {@link UnrepairedTimestamps}
 * directory/unarchived/               see {@link CommitLogArchive}
 * directory/tables/&lt;id&gt;/MANIFEST      settings and SSTables of a table, see {@link TableManifest}
 * directory/tables/&lt;id&gt;/&lt;n&gt;.sst       see docs/sstable-format.md
 * directory/snapshots/&lt;name&gt;/         see {@link Snapshots}
 * directory/auto-snapshots/           see {@link AutoSnapshots}
 * directory/quarantine/               damaged files
 * </pre>
 *
 * <p>Safe for concurrent use, except for methods that must be called on a certain shard. Callbacks
 * of administrative methods run on a background thread or a shard, and must not block.
 */
public final class StorageEngine {

  private final Environment environment;
  private final FileSystem disk;
  private final Path directory;
  private final StorageEvents events;
  private final Closeable lock;
  private final int maxMutationBytes;
  private final RowSizes rowSizes;
  private final TableFiles files;
  private final EngineShards shards;
  private final Compaction compaction;
  private final WritePacer writePacer;
  private final MemtableFlush flush;
  private final Snapshots snapshots;
  private final AutoSnapshots autoSnapshots;
  private final FileTransfers transfers;
  private final CommitLog commitLog;
  private final CommitLogArchive archive;
  private final EngineStatus status;
  private final RepairState repairState;

  /** The most that background work has asked for since the last {@link #undoSpace}. */
  private final AtomicLong wantedBytes = new AtomicLong();

  /** Opens the tables and replays the commit log. */
  private StorageEngine(
      Environment environment,
      Path directory,
      Partitioner partitioner,
      EngineOptions options,
      PurgeRule purgeRule,
      StorageEvents events,
      Closeable lock)
      throws IOException {
    this.environment = environment;
    this.disk = environment.files();
    this.directory = directory;
    this.events = events;
    this.lock = lock;
    maxMutationBytes = options.commitLog().maxMutationBytes();
    rowSizes = options.rowSizes();
    files = new TableFiles(environment, directory, partitioner, options.tableLimits(), events);
    shards = new EngineShards(environment.shards());
    repairState = new RepairState(files, shards);
    compaction =
        new Compaction(
            environment,
            files,
            (shard, table, union) -> shards.get(shard).addOldestWrites(table, union),
            this::checkpoint,
            purgeRule,
            events);
    flush =
        new MemtableFlush(environment, files, shards, compaction, events, options.memtableBytes());

    transfers = new FileTransfers(environment, files, flush, compaction);
    autoSnapshots =
        new AutoSnapshots(
            environment,
            files,
            flush::flushWhere,
            (removed, then) -> seal(removed.tables(), removed.epoch(), then),
            compaction::confirmedSeconds,
            directory.resolve("auto-snapshots"),
            events);
    autoSnapshots.recover(); // before the replay, which may need their space
    files.makeRoomWith(bytes -> {
      wantedBytes.accumulateAndGet(bytes, Math::max);
      autoSnapshots.makeRoom(bytes);
    });
    Recovery recovery = new Recovery(environment, directory, options, events, files);
    recovery.openTables();
    Recovery.Outcome recovered = recovery.replayLog();
    archive = recovered.log().archive();
    commitLog =
        new CommitLog(
            environment, recovered.log(), options.commitLog(), events, shards::flushBefore);
    writePacer =
        new WritePacer(environment.clock(), files, shards, compaction, flush.memory(), commitLog);
    snapshots =
        new Snapshots(
            environment,
            files,
            compaction,
            flush::flushWhere,
            flush::cut,
            archive,
            options.memtableBytes(),
            directory.resolve("snapshots"),
            events);
    status = new EngineStatus(files, shards, commitLog, flush, recovered.replayed());
    List<TableFlush> queues = flush.add(files.tables().values());
    Map<UUID, Long> seals = new HashMap<>();
    queues.forEach(queue -> seals.put(queue.table.id(), storedSeal(queue.table.id())));
    ReadPool readPool = new ReadPool(environment);
    for (Shard shard : environment.shards().all()) {
      EngineShard owned =
          new EngineShard(environment, shard, files, flush, commitLog, readPool, options);
      queues.forEach(queue -> owned.addTable(queue, seals.getOrDefault(queue.table.id(), 0L)));
      recovered.writes().handOver(owned);
      shards.add(owned);
    }
  }

  /**
   * Opens the storage in a directory and replays its commit log. The directory is created when it
   * does not exist. Blocks; must not be called on a shard.
   *
   * @param partitioner must be the same each time the directory is opened
   * @param purgeRule asked by compactions, which begin before this method returns
   * @throws IOException when the directory cannot be used, with a message for the operator
   */
  public static StorageEngine open(
      Environment environment,
      Path directory,
      Partitioner partitioner,
      EngineOptions options,
      PurgeRule purgeRule,
      StorageEvents events)
      throws IOException {
    environment.files().createDirectories(directory);
    Closeable lock = environment.files().lock(directory.resolve("lock"));
    try {
      StorageEngine engine =
          new StorageEngine(environment, directory, partitioner, options, purgeRule, events, lock);
      engine.start(environment.shards());
      return engine;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Returns whether a directory has a table, before it is opened. Blocks. */
  public static boolean hasTable(FileSystem files, Path directory, UUID tableId)
      throws IOException {
    return files.exists(Recovery.tablesIn(directory).resolve(tableId.toString()));
  }

  /** Starts the background work. */
  private void start(Shards threads) {
    snapshots.recover(); // first, so that compaction knows the SSTables that they pin
    for (Table table : files.tables().values()) {
      // A compaction would leave out the secondary indexes until useIndexes is called.
      if (table.version().tables().stream().allMatch(sstable -> sstable.indexes().isEmpty())) {
        compaction.consider(table);
      }
    }
    threads.all().forEach(shard -> shard.execute(shards.get(shard.index())::begin));
    commitLog.release();
    autoSnapshots.start();
  }

  /** See {@link CommitLog#prepareFirstSegment}. */
  public void prepareFirstWrite() {
    commitLog.prepareFirstSegment();
  }

  /**
   * Reports that background work has met a bug, and goes on without the item that caused it. May be
   * called on any thread.
   *
   * @param what one sentence for {@link EngineStatus#setAsideWork}
   */
  public void reportBug(String what, RuntimeException bug) {
    files.bugs().report(new SetAsideWork(null, null, what), bug);
  }

  /** Returns the pace of all background work of the node. */
  public Pacer pacer() {
    return files.pacer();
  }

  // ---- writes and reads ----

  /** Returns the pace of writes. A caller of {@link #apply} pays there, and delays its answer. */
  public WritePacer writePacer() {
    return writePacer;
  }

  /**
   * Applies a mutation that was planned under an epoch of the metadata. Must be called on the shard
   * that owns its token.
   *
   * @param epoch the mutation is refused when the table was truncated under a later epoch
   * @param start how soon the write is synced
   * @param waiting the shard on which the callback runs. The callback may run before this method
   *     returns when that is the calling shard
   */
  public void apply(
      Mutation mutation, long epoch, SyncStart start, Shard waiting, ApplyCallback callback) {
    shards.owner(mutation.token()).apply(mutation, epoch, start, waiting, callback);
  }

  /**
   * Applies several mutations, of any tables, as one record of the commit log. Either all are
   * applied or all are refused, and a crash keeps all or none. Mutations of tables without durable
   * writes are not in the record. Must be called on the shard that owns all of their tokens.
   *
   * @param epoch as for {@link #apply}
   */
  public void applyAtomically(
      List<Mutation> mutations,
      long epoch,
      SyncStart start,
      Shard waiting,
      ApplyCallback callback) {
    EngineShard owner = shards.owner(mutations.getFirst().token());
    for (Mutation mutation : mutations) {
      Invariant.check(
          shards.owner(mutation.token()).shard().isCurrent(), "one shard owns a record");
    }
    owner.applyAtomically(mutations, epoch, start, waiting, callback);
  }

  /**
   * Calls back when all writes that the calling shard has admitted so far are synced. They then
   * survive a power loss, and reads see them.
   */
  public void whenSynced(SyncStart start, ApplyCallback callback) {
    EngineShard owner = shards.current();
    owner.log().whenDurable(SyncMode.GROUP, start, owner.shard(), callback);
  }

  /**
   * Runs a task on some shard when reads see all writes that any shard has admitted so far. Work
   * that must not miss a write which is acknowledged later begins with this.
   */
  public void afterEarlierWrites(Runnable then) {
    shards.afterEarlierWrites(then);
  }

  /**
   * Reads from one partition. Must be called on the shard that owns its token.
   *
   * @param answer called on that shard, possibly before this method returns
   */
  public void read(ReadCommand command, Callback<ReadResult, ReadFailure> answer) {
    shards.owner(command.token()).read(command, answer);
  }

  /**
   * Returns false if it is certain, without a read, that a token has no deletion with at least some
   * timestamp. Must be called on the shard that owns the token.
   */
  public boolean mayHaveDeletionSince(UUID tableId, long token, long micros) {
    TableShard table = shards.owner(token).withAcknowledged(tableId);
    return table == null || table.mayHaveDeletionSince(token, micros);
  }

  /**
   * Reads a page of partitions. Called on any shard.
   *
   * @param answer called on that shard, possibly before this method returns
   */
  public void readRange(RangeCommand command, Callback<RangePage, ReadFailure> answer) {
    new RangeReader(shards, command, answer).start();
  }

  /** Searches a secondary index. The threads are those of {@link #readRange}. */
  public void search(IndexCommand command, Callback<Candidates, ReadFailure> answer) {
    new IndexReader(shards, command, answer).start();
  }

  /**
   * Searches a vector index. Called on any shard.
   *
   * @param answer called on any thread, possibly before this method returns
   */
  public void search(
      VectorCommand command, long deadlineNanos, Callback<CodeSearch.Result, ReadFailure> answer) {
    new VectorReader(shards, command, deadlineNanos, answer).start();
  }

  /** Searches an index in the order of its terms. The threads are those of {@link #readRange}. */
  public void search(OrderedCommand command, Callback<OrderedSearch.Found, ReadFailure> answer) {
    new OrderedReader(shards, command, answer).start();
  }

  /** Size in bytes of the largest mutation that this node accepts. */
  public int maxMutationBytes() {
    return maxMutationBytes;
  }

  public RowSizes rowSizes() {
    return rowSizes;
  }

  // ---- tables ----

  /** The ids of all tables, sorted. */
  public List<UUID> tableIds() {
    return List.copyOf(files.tables().keySet());
  }

  /**
   * Creates a table, durably. Does nothing when the table exists.
   *
   * @param truncatedAt epoch of the last truncation, or 0. The new table refuses mutations that
   *     were planned under an earlier epoch
   * @param answer succeeds when every shard knows the table
   */
  public void createTable(
      UUID tableId, TableSettings settings, long truncatedAt, Callback<Done, IOException> answer) {
    files.execute(() -> {
      if (files.tables().containsKey(tableId)) {
        answer.succeeded(Done.DONE);
        return;
      }
      Path path = Recovery.tablesIn(directory).resolve(tableId.toString());
      TableManifest manifest = new TableManifest(tableId, settings, 0, List.of());
      try {
        disk.createDirectories(path);
        manifest.store(disk, path);
        if (truncatedAt > files.truncations().epochOf(tableId)) {
          files.truncations().note(tableId, truncatedAt);
        }
      } catch (IOException e) {
        answer.failed(e);
        return;
      }
      Table table = new Table(disk, path, manifest, Version.EMPTY);
      TableFlush queue = flush.add(List.of(table)).getFirst();
      long epoch = storedSeal(tableId);
      files.add(table);
      shards.onEach(shard -> shard.addTable(queue, epoch), () -> answer.succeeded(Done.DONE));
    });
  }

  /** Changes the settings of a table, durably. */
  public void alterTable(UUID tableId, TableSettings settings, Callback<Done, IOException> answer) {
    files.withTable(
        tableId,
        answer,
        table -> {
          if (!settings.equals(table.settings())) {
            table.changeSettings(settings);
            // The new settings may make a compaction due.
            compaction.consider(table);
          }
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
      UUID tableId, List<SecondaryIndex> indexes, Callback<Done, IOException> answer) {
    files.withTable(
        tableId,
        answer,
        table -> {
          List<SecondaryIndex> guarded =
              indexes.stream()
                  .<SecondaryIndex>map(index -> new GuardedIndex(index, tableId, files.bugs()))
                  .toList();
          boolean areSame = guarded.equals(table.indexes());
          table.changeIndexes(guarded);
          compaction.consider(table);
          if (areSame) {
            answer.succeeded(Done.DONE);
          } else {
            shards.onEach(shard -> shard.useIndexes(tableId), () -> answer.succeeded(Done.DONE));
          }
        });
  }

  /** Returns whether all SSTables of a table have a secondary index. Called on any thread. */
  public boolean isIndexBuilt(UUID tableId, String signature) {
    return files.version(tableId).tables().stream()
        .allMatch(sstable -> sstable.indexes().contains(signature));
  }

  /** Removes a table and its files. Does nothing when the table does not exist. */
  public void dropTable(UUID tableId, Callback<Done, IOException> answer) {
    files.execute(() -> {
      Table table = files.remove(tableId);
      if (table == null) {
        answer.succeeded(Done.DONE);
        return;
      }
      files.truncations().forget(tableId);
      Runnable drop = () -> flush.remove(table, () -> drop(table, answer));
      shards.onEach(
          shard -> shard.removeTable(tableId),
          () -> transfers.stop(table, () -> compaction.stop(table, drop)));
    });
  }

  private void drop(Table table, Callback<Done, IOException> answer) {
    try {
      files.retire(table.drop(), () -> removeDirectory(table, answer));
    } catch (IOException e) {
      answer.failed(e);
    }
  }

  private void removeDirectory(Table table, Callback<Done, IOException> answer) {
    if (snapshots.removesLater(table)) {
      answer.succeeded(Done.DONE);
    } else {
      // After a failure, the next start removes the rest.
      IoTask.answer(answer, () -> TableDirectory.remove(disk, table.directory()));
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
  public void truncate(UUID tableId, long epoch, Callback<Done, IOException> answer) {
    files.withTable(
        tableId,
        answer,
        table -> {
          if (files.truncations().epochOf(tableId) >= epoch) {
            answer.succeeded(Done.DONE);
            return;
          }
          seal(Set.of(tableId), epoch, () -> empty(table, epoch, answer));
        });
  }

  private void empty(Table table, long epoch, Callback<Done, IOException> answer) {
    IrreversibleStep.TRUNCATE.reached();
    table.beginTruncation();
    shards.onEach(
        shard -> {
          TableShard memtables = shard.table(table.id());
          if (memtables != null) {
            shard.discard(memtables);
          }
        },
        () -> afterArchivedWrites(() -> flush.endTruncation(table, epoch, answer)));
  }

  /** Lets some tables refuse the mutations that were planned before an epoch. */
  private void seal(Set<UUID> tableIds, long epoch, Runnable then) {
    shards.onEach(
        shard -> tableIds.forEach(id -> shard.seal(id, epoch)), () -> afterEarlierWrites(then));
  }

  private long storedSeal(UUID tableId) {
    return Math.max(files.truncations().epochOf(tableId), autoSnapshots.sealedAt(tableId));
  }

  /**
   * Returns the epoch before which the calling shard refuses the mutations of a table: 0 if it was
   * never truncated, and {@link Long#MAX_VALUE} if it does not exist. The epoch rises before any
   * rows vanish, and so before the node publishes that epoch.
   */
  public long sealedAt(UUID tableId) {
    TableShard table = shards.current().table(tableId);
    return table == null ? Long.MAX_VALUE : table.truncatedAt;
  }

  /** A truncated write that still waits for the log would be archived with the next epoch. */
  private void afterArchivedWrites(Runnable then) {
    if (archive.position() == null) {
      then.run();
    } else {
      shards.drainLog(then);
    }
  }

  public CommitLogArchive archive() {
    return archive;
  }

  // ---- flush, compaction, snapshots ----

  /** Flushes the memtables of a table. */
  public void flush(UUID tableId, Callback<Done, IOException> answer) {
    flush.flushTable(tableId, answer);
  }

  /** Flushes the memtables of all tables. */
  public void flushAll(Callback<Done, IOException> answer) {
    flush.flushWhere(id -> true, answer);
  }

  /** The same for work that no client waits for. It may pause for some seconds. */
  public void flushAllInBackground(Callback<Done, IOException> answer) {
    flush.flushInBackground(id -> true, answer);
  }

  /** Compaction and other work on SSTables that an administrator can ask for. */
  public Maintenance maintenance() {
    return compaction.maintenance();
  }

  /** Replaces the check for older data outside a compaction by a wrong one: a negative control. */
  void breakPurgeLimit(PurgeLimit wrong) {
    compaction.limitPurges(wrong);
  }

  public Snapshots snapshots() {
    return snapshots;
  }

  public AutoSnapshots autoSnapshots() {
    return autoSnapshots;
  }

  /** Sets the source of the cells that reads and rewrites leave out. Called on any thread. */
  public void eraseCells(Function<UUID, ErasedCells> ofTable) {
    files.eraseCells(ofTable);
  }

  /** Describes the SSTables of a table. Called on any thread. */
  public List<DataFile> filesOf(UUID tableId) {
    return RetainedFiles.describe(files.version(tableId), 0);
  }

  /** Keeps the present SSTables of some tables for an import. Answers on a background thread. */
  public void retain(List<UUID> tableIds, Consumer<RetainedFiles> answer) {
    Path tables = Recovery.tablesIn(directory);
    files.execute(() -> answer.accept(new RetainedFiles(environment, files, tables, tableIds)));
  }

  /** Gives the space on the disk of the tables, after the SSTables that were replaced are gone. */
  public void undoSpace(Callback<UndoSpace, IOException> answer) {
    Path tables = Recovery.tablesIn(directory);
    IoCall<UndoSpace> measure =
        () ->
            new UndoSpace(
                files.usableBytes(tables) - wantedBytes.getAndSet(0), disk.totalBytes(tables));
    files.retire(List.of(), () -> IoCall.answer(answer, measure));
  }

  /**
   * Deletes the SSTables of a table to free the disk. The table then counts as damaged, so it
   * refuses reads until it has got these rows again.
   */
  public void giveUpFiles(UUID tableId, Callback<Done, IOException> answer) {
    files.withTable(
        tableId,
        answer,
        table -> {
          for (SSTable sstable : table.version().tables()) {
            files.retire(table.quarantine(sstable) ? List.of(sstable) : List.of());
          }
          answer.succeeded(Done.DONE);
        });
  }

  /** The SSTables that leave for other nodes, and those that arrive. */
  public FileTransfers transfers() {
    return transfers;
  }

  /**
   * Tells whether a table has rows or tombstones in some ranges. It reads about one block of each
   * SSTable for each range that the SSTable spans.
   */
  public void hasEntriesIn(UUID tableId, List<TokenRange> ranges, Consumer<Boolean> answer) {
    AtomicBoolean isInMemory = new AtomicBoolean();
    Runnable searchFiles =
        () -> {
          Table table = files.tables().get(tableId);
          answer.accept(
              isInMemory.get() || (table != null && !files.withEntriesIn(table, ranges).isEmpty()));
        };
    shards.onEach(
        shard -> {
          TableShard memtables = shard.withAcknowledged(tableId);
          if (memtables != null && memtables.hasEntriesIn(ranges)) {
            isInMemory.set(true);
          }
        },
        () -> files.execute(searchFiles));
  }

  public RepairState repairState() {
    return repairState;
  }

  public EngineStatus status() {
    return status;
  }

  // ---- shutdown ----

  /** Flushes all memtables and syncs the commit log. */
  public void drain(Callback<Done, IOException> answer) {
    flushAll(
        Callback.of(
            flushed -> shards.drainLog(() -> answer.succeeded(flushed)),
            failure -> shards.drainLog(() -> answer.failed(failure))));
  }

  /** See {@link Maintenance.Checkpoint}. */
  private void checkpoint(UUID tableId, long beforeMicros, Callback<Done, IOException> answer) {
    OldestWrites.Union oldest = new OldestWrites.Union();
    shards.onEach(
        shard -> shard.addOldestWrites(tableId, oldest),
        () -> {
          if (oldest.leastMicros() >= beforeMicros) {
            answer.succeeded(Done.DONE);
          } else {
            shards.drainLog(
                () -> commitLog.switchSegment(answer.onSuccess(id -> flushBefore(id, answer))));
          }
        });
  }

  /** The shards release the segments of flushed memtables in tasks of their own. */
  private void flushBefore(long segmentId, Callback<Done, IOException> answer) {
    flushAll(
        answer.onSuccess(
            _ -> shards.threads().afterAll(() -> commitLog.deleteBefore(segmentId, answer))));
  }

  /** Refuses further writes because the commit log is lost, and flushes the earlier ones. */
  public void giveUpLog(String reason, Callback<Done, IOException> answer) {
    commitLog.giveUp(reason, () -> flushAll(answer));
  }

  /** Stops all work and closes all files. Writes that were not flushed are in the commit log. */
  public void close(Runnable done) {
    autoSnapshots.close();
    Runnable last = () -> files.execute(() -> closeFiles(done));
    Runnable forget = () -> shards.onEach(EngineShard::forgetTables, last);
    Runnable afterLog = () -> flush.stop(forget);
    Runnable afterTransfers = () -> compaction.stop(null, () -> commitLog.close(afterLog));
    shards.drainLog(() -> transfers.stop(null, afterTransfers));
  }

  private void closeFiles(Runnable done) {
    snapshots.close();
    files.close();
    try {
      lock.close();
    } catch (IOException e) {
      events.backgroundWorkFailed("unlocking " + directory, e);
    }
    done.run();
  }
}

package io.quorate.sstable.compaction;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.sstable.compaction.RewriteJob.LeftOut;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionStrategy;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.Quarantine;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Work on SSTables that an administrator can ask for. A request waits until no other job runs on
 * its table. Each has a {@link StorageTask} that shows its progress, and is answered on a
 * background thread. Safe for concurrent use.
 */
public final class Maintenance {
  private final TableFiles files;
  private final Compaction compaction;
  private final Checkpoint checkpoint;
  private final StorageEvents events;
  private volatile CompactionOptions options = CompactionOptions.DEFAULT;

  /**
   * Leaves the old writes of a table only in its SSTables. A flush is not enough for that: a
   * segment of the commit log stays while any table needs it, and a start replays all its records.
   */
  public interface Checkpoint {
    /**
     * Succeeds when no memtable and no segment has a write from before this call whose timestamp is
     * below {@code beforeMicros}.
     */
    void make(UUID tableId, long beforeMicros, Callback<Done, IOException> answer);
  }

  Maintenance(
      TableFiles files, Compaction compaction, Checkpoint checkpoint, StorageEvents events) {
    this.checkpoint = checkpoint;
    this.files = files;
    this.events = events;
    this.compaction = compaction;
  }

  public CompactionOptions options() {
    return options;
  }

  /** Changes the options. */
  public void configure(CompactionOptions next) {
    options = next;
    compaction.configure(next);
  }

  public CompactionStats stats() {
    return compaction.stats();
  }

  public CompactionHistory history() {
    return compaction.history();
  }

  /**
   * Merges the SSTables of a table into as few as its strategy allows, also those that are set
   * aside.
   */
  public StorageTask compact(UUID tableId, Callback<Done, IOException> answer) {
    return request(
        StorageTask.Kind.MAJOR_COMPACTION,
        tableId,
        answer,
        (table, task) -> {
          resumeAttempts(table);
          List<SSTable> tables = table.version().tables();
          CompactionStrategy strategy = table.settings().compaction().strategy();
          Merges merges = compaction.merges(table, tables);
          return strategy.all(merges.candidates()).stream()
              .<CompactionJob>map(plan -> merges.jobForRequest(plan, task))
              .toList();
        });
  }

  private void resumeAttempts(Table table) {
    files.crashGuard().resume(CrashLoopGuard.ofFlush(table.id()));
    files.crashGuard().resume(CrashLoopGuard.ofComparison(table.id()));
    table
        .version()
        .listed()
        .forEach(file -> files.crashGuard().resume(CrashLoopGuard.ofFile(file.number())));
  }

  /**
   * Removes the rows of partitions that this node does not own.
   *
   * @param owned returns the tokens that this node owns at the moment; called on any thread
   */
  public StorageTask cleanup(
      UUID tableId, Supplier<List<TokenRange>> owned, Callback<Done, IOException> answer) {
    return request(
        StorageTask.Kind.CLEANUP, tableId, answer, (table, task) -> cleanup(table, owned, task));
  }

  private List<CompactionJob> cleanup(
      Table table, Supplier<List<TokenRange>> owned, StorageTask task) {
    // In this order: a later SSTable may have rows of tokens that the node has just gained.
    Set<SSTable> earlier = Set.copyOf(table.version().tables());
    List<TokenRange> kept = TokenRange.union(owned.get());
    List<SSTable> inputs =
        files.withEntriesIn(table, TokenRange.complement(kept)).stream()
            .filter(earlier::contains)
            // Jobs that need little space come first. They make room for the others.
            .sorted(Comparator.comparingLong(sstable -> sstable.bytesIn(kept)))
            .toList();
    return CompactionJob.groups(compaction, inputs).stream()
        .<CompactionJob>map(group -> new CleanupJob(files, table, group, kept, task))
        .toList();
  }

  /** Deletes the SSTables whose timestamps are all below a bound. This needs no disk space. */
  public void dropOld(UUID tableId, long belowMicros, Callback<Done, IOException> answer) {
    request(
        StorageTask.Kind.CLEANUP,
        tableId,
        answer,
        (table, task) ->
            table.version().tables().stream()
                .filter(sstable -> sstable.statistics().maxTimestampMicros() < belowMicros)
                .<CompactionJob>map(
                    old -> new CleanupJob(files, table, List.of(old), List.of(), task))
                .toList());
  }

  /**
   * Cancels the cleanups that have begun. Called before this node fetches rows: it would not fetch
   * a row that it still has, and that such a cleanup is about to remove.
   *
   * @param then runs on a background thread, when they have ended
   */
  public void cancelCleanups(Runnable then) {
    compaction.cancel(StorageTask.Kind.CLEANUP, then);
  }

  /**
   * Rewrites SSTables that have other settings than the table has now, or a secondary index that
   * was dropped.
   */
  public StorageTask upgrade(UUID tableId, Callback<Done, IOException> answer) {
    return rewriteEach(
        StorageTask.Kind.UPGRADE,
        tableId,
        answer,
        (table, sstable) ->
            !table.settings().permits(sstable.statistics().written())
                || sstable.indexes().stream().anyMatch(index -> table.index(index) == null));
  }

  /** Like {@link #upgrade}, for every SSTable. */
  public StorageTask upgradeAll(UUID tableId, Callback<Done, IOException> answer) {
    return rewriteEach(StorageTask.Kind.UPGRADE, tableId, answer, (table, sstable) -> true);
  }

  /** Writes SSTables again from their open files, which have lost their absolute paths. */
  public void rewrite(UUID tableId, Set<Path> paths, Callback<Done, IOException> answer) {
    rewriteEach(
        StorageTask.Kind.UPGRADE,
        tableId,
        answer,
        (_, sstable) -> paths.contains(sstable.path().toAbsolutePath()));
  }

  /** Rewrites SSTables that lack a secondary index. */
  void buildIndexes(UUID tableId, Callback<Done, IOException> answer) {
    rewriteEach(StorageTask.Kind.INDEX_BUILD, tableId, answer, compaction::needsIndexBuild);
  }

  /** Restores the writes that flushes have put into the quarantine. */
  void restoreWrites(UUID tableId, Callback<Done, IOException> answer) {
    request(StorageTask.Kind.SCRUB, tableId, answer, this::restoreWrites);
  }

  private List<CompactionJob> restoreWrites(Table table, StorageTask task) {
    return compaction.restorableWrites(table).stream()
        .<CompactionJob>map(number -> new RestoreWritesJob(files, table, number, task))
        .toList();
  }

  /** Rewrites SSTables from the time before encryption was switched on. */
  public StorageTask encrypt(UUID tableId, Callback<Done, IOException> answer) {
    return rewriteEach(
        StorageTask.Kind.ENCRYPTION,
        tableId,
        answer,
        (table, sstable) -> sstable.lacksEncryption());
  }

  /**
   * Removes the old data of some tokens, which is fetched from other replicas afterwards. A damaged
   * SSTable may have had the tombstones of this data.
   *
   * <p>No tombstone hides the removed data, so no other local copy of it may remain. A {@link
   * Checkpoint} first ends the copies in memtables and in the commit log. Then quarantined SSTables
   * are salvaged. The request fails if another SSTable is quarantined meanwhile, or if writes of
   * the tokens are set aside.
   *
   * @param beforeMicros data with a lower timestamp is removed
   */
  public void removeOld(
      UUID tableId,
      List<TokenRange> tokens,
      long beforeMicros,
      Callback<Done, IOException> answer) {
    Purge old = Purge.olderThan(beforeMicros);
    LongFunction<Purge> ofToken = token -> TokenRange.anyContains(tokens, token) ? old : Purge.NONE;
    remove(new Removal(tableId, tokens, beforeMicros, new LeftOut(ofToken, null)), answer);
  }

  /**
   * Like {@link #removeOld}, for some rows of any age. Unlike a deletion, this does not cover the
   * versions of these rows that are fetched afterwards.
   *
   * @param rows the slices that are removed, by the token of their partition
   */
  public void removeRows(
      UUID tableId,
      List<TokenRange> tokens,
      LongFunction<List<Slice>> rows,
      Callback<Done, IOException> answer) {
    LeftOut leftOut = new LeftOut(_ -> Purge.NONE, rows);
    remove(new Removal(tableId, tokens, Long.MAX_VALUE, leftOut), answer);
  }

  private record Removal(UUID table, List<TokenRange> tokens, long beforeMicros, LeftOut leftOut) {}

  private void remove(Removal removal, Callback<Done, IOException> answer) {
    checkpoint.make(
        removal.table, removal.beforeMicros, answer.onSuccess(_ -> salvageFirst(removal, answer)));
  }

  private void salvageFirst(Removal removal, Callback<Done, IOException> answer) {
    UUID tableId = removal.table;
    if (hasWritesAside(tableId, removal.tokens)) {
      answer.failed(
          new IOException(
              "writes of these rows are set aside in the quarantine; 'nodetool info' names them"));
      return;
    }
    Set<Long> quarantined = files.version(tableId).quarantinedNumbers();
    Callback<Done, IOException> removed =
        answer.onSuccess(done -> {
          if (quarantined.containsAll(files.version(tableId).quarantinedNumbers())) {
            answer.succeeded(done);
          } else {
            answer.failed(new IOException("another SSTable is damaged"));
          }
        });
    Runnable rewrite = () -> files.execute(() -> rewriteWithout(removal, removed));
    if (quarantined.isEmpty()) {
      rewrite.run();
    } else {
      salvage(tableId, answer.onSuccess(_ -> rewrite.run()));
    }
  }

  private boolean hasWritesAside(UUID tableId, List<TokenRange> tokens) {
    Table table = files.tables().get(tableId);
    return table != null
        && files.quarantined().writesOf(table).stream()
            .anyMatch(aside -> TokenRange.anyMeets(tokens, aside.minToken(), aside.maxToken()));
  }

  private void rewriteWithout(Removal removal, Callback<Done, IOException> answer) {
    Table present = files.tables().get(removal.table);
    if (present == null || withOld(present, removal).isEmpty()) {
      answer.succeeded(Done.DONE);
      return;
    }
    request(
        StorageTask.Kind.REFILL,
        removal.table,
        answer,
        (table, task) ->
            RewriteJob.ofEach(compaction, table, withOld(table, removal), removal.leftOut, task));
  }

  private List<SSTable> withOld(Table table, Removal removal) {
    return files.withEntriesIn(table, removal.tokens).stream()
        .filter(sstable -> sstable.statistics().minTimestampMicros() < removal.beforeMicros)
        .toList();
  }

  private interface Choice {
    boolean isDue(Table table, SSTable sstable);
  }

  private StorageTask rewriteEach(
      StorageTask.Kind kind, UUID tableId, Callback<Done, IOException> answer, Choice choice) {
    return request(
        kind,
        tableId,
        answer,
        (table, task) ->
            RewriteJob.ofEach(
                compaction,
                table,
                table.version().tables().stream()
                    .filter(sstable -> choice.isDue(table, sstable))
                    // The merges of new runs wait for the upper levels.
                    .sorted(Comparator.comparingInt(SSTable::level))
                    .toList(),
                null,
                task));
  }

  /** Reads and verifies every block. Damaged SSTables are quarantined, and the request fails. */
  public StorageTask verify(UUID tableId, Callback<Done, IOException> answer) {
    return request(
        StorageTask.Kind.VERIFY,
        tableId,
        answer,
        (table, task) -> {
          List<CompactionJob> jobs = new ArrayList<>();
          table.version().tables().forEach(t -> jobs.add(new VerifyJob(table, t, task)));
          return jobs;
        });
  }

  /**
   * Recovers the readable rows of damaged SSTables, quarantined ones included. Reads of tokens with
   * lost rows are refused until the rows were fetched from other replicas.
   */
  public StorageTask scrub(UUID tableId, Callback<Done, IOException> answer) {
    return request(
        StorageTask.Kind.SCRUB,
        tableId,
        answer,
        (table, task) -> {
          resumeAttempts(table);
          Version version = table.version();
          List<CompactionJob> jobs = new ArrayList<>(restoreWrites(table, task));
          for (SSTable sstable : version.tables()) {
            jobs.add(ScrubJob.of(files, table, sstable, task));
          }
          jobs.addAll(salvage(table, task));
          return jobs;
        });
  }

  /** Recovers the readable rows of quarantined SSTables. The others are not read. */
  public StorageTask salvage(UUID tableId, Callback<Done, IOException> answer) {
    return request(StorageTask.Kind.SCRUB, tableId, answer, this::salvage);
  }

  private List<CompactionJob> salvage(Table table, StorageTask task) {
    Map<Long, List<TokenRange>> quarantined = new TreeMap<>();
    for (TableManifest.Listed listed : table.version().quarantined()) {
      quarantined
          .computeIfAbsent(listed.number(), number -> new ArrayList<>())
          .add(new TokenRange(listed.minToken(), listed.maxToken()));
    }
    List<CompactionJob> jobs = new ArrayList<>();
    quarantined.forEach((number, tokens) -> {
      Path file = table.pathOf(number);
      Quarantine quarantine = files.quarantined();
      if (quarantine.has(file)) {
        Path aside = quarantine.pathOf(file);
        jobs.add(ScrubJob.ofQuarantined(files, table, number, aside, tokens, task));
      }
    });
    return jobs;
  }

  private interface Jobs {
    List<CompactionJob> of(Table table, StorageTask task);
  }

  private StorageTask request(
      StorageTask.Kind kind, UUID tableId, Callback<Done, IOException> answer, Jobs jobs) {
    StorageTask task = new StorageTask(kind, tableId);
    events.taskBegan(task);
    files.withTable(
        tableId,
        Callback.of(
            answer::succeeded,
            noTable -> {
              task.end(StorageTask.State.FAILED, String.valueOf(noTable.getMessage()));
              answer.failed(noTable);
            }),
        table ->
            compaction.request(
                new MaintenanceRequest(table, task, () -> jobs.of(table, task), answer)));
    return task;
  }
}

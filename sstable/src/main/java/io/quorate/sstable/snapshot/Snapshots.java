package io.quorate.sstable.snapshot;

import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.IoCall;
import io.quorate.environment.IoTask;
import io.quorate.environment.Pacer;
import io.quorate.environment.Timer;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.commitlog.CommitLogArchive;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.Origin;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableDirectory;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots of tables. A snapshot links the SSTables of a table under a name. The links need no
 * space until the table deletes its SSTables.
 *
 * <pre>
 * snapshots/&lt;name&gt;/UNFINISHED         as long as it is made or removed
 * snapshots/&lt;name&gt;/MANIFEST           see {@link SnapshotManifest}; written last
 * snapshots/&lt;name&gt;/&lt;id&gt;/MANIFEST      the table's own, see {@link TableManifest}
 * snapshots/&lt;name&gt;/&lt;id&gt;/&lt;n&gt;.sst       links
 * </pre>
 *
 * <p>A snapshot begins with a flush or a {@link SnapshotCut}, and has the data of that moment. Then
 * every file is read once: its blocks are verified, so that no snapshot has damaged data, and the
 * checksum of the file is stored.
 *
 * <p>Safe for concurrent use. One thread does the work in order and calls back. Exports and imports
 * have another one, so that a slow object store does not hold up snapshots.
 */
public final class Snapshots {
  private static final String UNFINISHED = "UNFINISHED";
  private static final long LONGEST_WAIT_NANOS = TimeUnit.HOURS.toNanos(6);

  private final FileSystem files;
  private final Clock clock;
  private final Environment environment;
  private final TableFiles tableFiles;
  private final AtomicInteger imports = new AtomicInteger();
  private final Compaction compaction;
  private final Flusher flusher;
  private final SnapshotCut.Cutter cutter;

  /** The cuts that still need the directories of their tables. */
  private final List<SnapshotCut> cuts = new CopyOnWriteArrayList<>();

  /** The dropped tables whose directories are left. Used by the admin thread only. */
  private final List<Table> dropped = new ArrayList<>();

  private final CommitLogArchive archive;
  private final long memtableBytes;

  private final StorageEvents events;
  private final Path directory;
  private final Executor thread;
  private final Executor transfers;

  // Used by the snapshots thread only.
  private @Nullable Timer expiry;
  private boolean closed;

  /**
   * The files of the last snapshot for a backup, by number. The next one does not read them again.
   */
  private Map<Long, DataFile> backedUp = Map.of();

  /**
   * The result of verifying a snapshot.
   *
   * @param problems a line for each damaged file
   */
  public record Verified(String name, List<String> problems) {
    public Verified {
      problems = List.copyOf(problems);
    }
  }

  /**
   * The parameters of a new snapshot.
   *
   * @param series when {@code keep} is above 0, older snapshots of the series are deleted until
   *     this number is left; empty for no series
   * @param lifetimeMillis time after which the snapshot is deleted; 0 for never
   * @param tables the tables by id
   */
  public record Request(
      String name,
      String series,
      int keep,
      long lifetimeMillis,
      Origin origin,
      Map<UUID, Named> tables) {}

  /** The name and the owned tokens of a table; see {@link SavedTable}. */
  public record Named(String name, List<TokenRange> owned) {}

  /**
   * An existing snapshot.
   *
   * @param manifest null when it is damaged
   * @param ownBytes size of the files that no table uses any more. Deleting the snapshot frees them
   * @param newBytes size of the files that the previous snapshot does not have
   */
  public record Listed(
      String name, @Nullable SnapshotManifest manifest, long ownBytes, long newBytes) {}

  /** Flushes the memtables of the chosen tables. */
  public interface Flusher {
    void flush(Predicate<UUID> tables, Callback<Done, IOException> answer);
  }

  /**
   * @param memtableBytes the memory of the node's memtables
   */
  public Snapshots(
      Environment environment,
      TableFiles tableFiles,
      Compaction compaction,
      Flusher flusher,
      SnapshotCut.Cutter cutter,
      CommitLogArchive archive,
      long memtableBytes,
      Path directory,
      StorageEvents events) {
    this.environment = environment;
    this.files = environment.files();
    this.clock = environment.clock();
    this.tableFiles = tableFiles;
    this.compaction = compaction;
    this.flusher = flusher;
    this.cutter = cutter;
    this.archive = archive;
    this.memtableBytes = memtableBytes;
    this.events = events;
    this.directory = directory;
    this.thread = environment.background().serial("snapshots");
    this.transfers = environment.background().serial("exports");
  }

  /** Removes incomplete snapshots. Called at start; blocks. */
  public void recover() {
    try {
      for (String name : files.list(directory)) {
        List<String> entries = files.list(directory.resolve(name));
        // Without either file, the manifest was lost. The snapshot is kept and listed as damaged.
        if (!entries.contains(SnapshotManifest.FILE_NAME)
            && (entries.isEmpty() || entries.contains(UNFINISHED))) {
          remove(name);
        } else {
          for (String entry : entries) {
            tableFiles.pinned().pin(name, files.list(directory.resolve(name).resolve(entry)));
          }
        }
      }
    } catch (IOException e) {
      events.backgroundWorkFailed("removing snapshots that were not completed", e);
    }
    thread.execute(this::clearExpired);
  }

  public void close() {
    thread.execute(() -> {
      closed = true;
      if (expiry != null) {
        expiry.cancel();
      }
    });
  }

  private <T> void answer(Callback<T, IOException> answer, IoCall<T> work) {
    answer(thread, answer, work);
  }

  private static <T> void answer(
      Executor executor, Callback<T, IOException> answer, IoCall<T> work) {
    executor.execute(() -> IoCall.answer(answer, work));
  }

  private StorageTask began(StorageTask.Kind kind, String name) {
    StorageTask task = new StorageTask(kind, name);
    events.taskBegan(task);
    return task;
  }

  /** Runs long work, unless it was cancelled while it waited. */
  private <T> void answer(StorageTask task, Callback<T, IOException> answer, IoCall<T> work) {
    run(
        task,
        answer,
        () -> {
          task.failIfCancelled();
          return work.run();
        });
  }

  private <T> void run(StorageTask task, Callback<T, IOException> answer, IoCall<T> work) {
    boolean isTransfer =
        task.kind() == StorageTask.Kind.EXPORT || task.kind() == StorageTask.Kind.IMPORT;
    answer(isTransfer ? transfers : thread, ending(task, answer), work);
  }

  /** Ends the task, and then answers. */
  private static <T> Callback<T, IOException> ending(
      StorageTask task, Callback<T, IOException> answer) {
    return Callback.of(
        value -> {
          task.succeed(value);
          answer.succeeded(value);
        },
        failure -> {
          task.fail(failure);
          answer.failed(failure);
        });
  }

  // ---- creation ----

  /**
   * Fixes the rows of a snapshot, while no truncation is in progress. The caller must pass the
   * result to {@link #complete} or to {@link #abandon}, once.
   *
   * @param frozen called on a shard, without a wait for the disk. Later writes, truncations and
   *     drops do not change the snapshot
   */
  public SnapshotCut cut(Request request, Runnable frozen) {
    SnapshotCut cut =
        new SnapshotCut(request, clock.wallMillis(), tableFiles, thread, memtableBytes / 8);
    cuts.add(cut);
    archive.noteTime();
    cut.begin(cutter, frozen);
    return cut;
  }

  /** Makes the snapshot of a cut, when its memtables are flushed. */
  public void complete(SnapshotCut cut, Callback<SnapshotManifest, IOException> answer) {
    StorageTask task = began(StorageTask.Kind.SNAPSHOT, cut.request.name());
    IoCall<SnapshotManifest> work =
        () -> {
          try {
            return make(cut.request, cut.beganMillis, cut.takeFiles(), task);
          } finally {
            end(cut);
          }
        };
    cut.whenFlushed(() -> run(task, answer, work));
  }

  public void abandon(SnapshotCut cut) {
    cut.whenFlushed(() -> end(cut));
  }

  private void end(SnapshotCut cut) {
    cut.release();
    cuts.remove(cut);
    tableFiles.execute(() -> {
      List<Table> waiting = List.copyOf(dropped);
      dropped.clear();
      for (Table table : waiting) {
        try {
          // A new table with the same id has the same directory.
          if (!removesLater(table) && !tableFiles.tables().containsKey(table.id())) {
            TableDirectory.remove(files, table.directory());
          }
        } catch (IOException e) {
          events.backgroundWorkFailed("removing " + table.directory(), e);
        }
      }
    });
  }

  /**
   * Takes over the removal of a dropped table's directory, if a cut needs its files. Called on the
   * admin thread.
   */
  public boolean removesLater(Table table) {
    return cuts.stream().anyMatch(cut -> cut.request.tables().containsKey(table.id()))
        && dropped.add(table);
  }

  /** Flushes the tables and makes a snapshot of them. */
  public StorageTask create(Request request, Callback<SnapshotManifest, IOException> answer) {
    StorageTask task = began(StorageTask.Kind.SNAPSHOT, request.name());
    long beganMillis = clock.wallMillis();
    archive.noteTime();
    flusher.flush(
        request.tables().keySet()::contains,
        Callback.of(
            _ -> tableFiles.execute(() -> create(request, beganMillis, task, answer)),
            ending(task, answer)::failed));
    return task;
  }

  private void create(
      Request request,
      long beganMillis,
      StorageTask task,
      Callback<SnapshotManifest, IOException> answer) {
    List<Kept> kept = new ArrayList<>();
    for (Map.Entry<UUID, Named> wanted : request.tables().entrySet()) {
      Table table = tableFiles.tables().get(wanted.getKey());
      if (table != null) {
        kept.add(new Kept(table, wanted.getValue(), table.retainVersion()));
      }
    }
    run(task, answer, () -> make(request, beganMillis, kept, task));
  }

  /**
   * The SSTables of a table, retained until the snapshot is complete. The snapshot lacks those that
   * are quarantined in this version, even if the table gets their rows back meanwhile.
   */
  record Kept(Table table, Named named, Version version) {
    List<SSTable> sstables() {
      return version.tables();
    }
  }

  private SnapshotManifest make(
      Request request, long beganMillis, List<Kept> kept, StorageTask task) throws IOException {
    try {
      task.failIfCancelled();
      Path target = directory.resolve(request.name());
      if (files.exists(target.resolve(SnapshotManifest.FILE_NAME))) {
        throw new IOException(
            "there is a snapshot " + request.name() + " already: clear it, or choose another name");
      }
      if (kept.size() < request.tables().size()) {
        throw new IOException(
            "a table of the snapshot was dropped meanwhile: take the snapshot again");
      }
      remove(request.name());
      SnapshotManifest manifest = write(request, beganMillis, kept, target, task);
      keepNewest(manifest, request.keep());
      clearExpired();
      return manifest;
    } finally {
      kept.forEach(one -> tableFiles.release(one.sstables()));
    }
  }

  private SnapshotManifest write(
      Request request, long beganMillis, List<Kept> kept, Path target, StorageTask task)
      throws IOException {
    try {
      files.createDirectories(target);
      files.open(target.resolve(UNFINISHED), FileSystem.Mode.CREATE).close();
      files.syncDirectory(target);
      for (Kept one : kept.reversed()) { // the first entry of a table gives its manifest
        tableFiles
            .pinned()
            .pin(request.name(), one.sstables().stream().map(SSTable::fileName).toList());
        link(one, target.resolve(one.table().id().toString()));
      }
      task.begin(
          kept.stream()
              .flatMap(one -> one.sstables().stream())
              .mapToLong(SSTable::fileBytes)
              .sum());
      boolean isOfBackup = Exports.isOfBackup(request.name());
      List<SavedTable> tables = describe(kept, isOfBackup ? backedUp : Map.of(), task);
      if (isOfBackup) {
        backedUp = new HashMap<>();
        tables.forEach(table -> table.files().forEach(file -> backedUp.put(file.number(), file)));
      }
      long now = clock.wallMillis();
      long expires =
          request.lifetimeMillis() == 0
              ? 0
              : Math.max(now, confirmedMillis()) + request.lifetimeMillis();
      SnapshotManifest manifest =
          new SnapshotManifest(
              request.name(),
              request.series(),
              beganMillis,
              now,
              expires,
              request.origin(),
              tables,
              RemovedWrites.NONE);
      files.replace(target.resolve(SnapshotManifest.FILE_NAME), manifest.encode());
      files.delete(target.resolve(UNFINISHED));
      return manifest;
    } catch (IOException e) {
      try {
        remove(request.name());
      } catch (IOException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  private void link(Kept kept, Path target) throws IOException {
    files.createDirectories(target);
    for (SSTable sstable : kept.sstables()) {
      files.link(sstable.path(), target.resolve(sstable.toString()));
    }
    new TableManifest(
            kept.table().id(),
            kept.table().settings(),
            kept.table().generation(),
            kept.version().listed())
        .store(files, target);
  }

  private List<SavedTable> describe(List<Kept> kept, Map<Long, DataFile> known, StorageTask task)
      throws IOException {
    CheckedCopy reader = new CheckedCopy(files, tableFiles.pacer(), task);
    Map<Long, Integer> crcs = new ConcurrentHashMap<>();
    List<IoTask> checks = new ArrayList<>();
    for (Kept one : kept) {
      for (SSTable sstable : one.sstables()) {
        DataFile file = known.get(sstable.number());
        if (file != null && !file.missing() && file.bytes() == sstable.fileBytes()) {
          reader.advance(file.bytes());
          crcs.put(sstable.number(), file.crc());
        } else {
          checks.add(() -> crcs.put(sstable.number(), verifiedCrc(one.table(), sstable, reader)));
        }
      }
    }
    environment.parallelism().forEach("snapshots", checks, IoTask::run);
    return kept.stream().map(one -> saved(one, crcs)).toList();
  }

  private static SavedTable saved(Kept kept, Map<Long, Integer> crcs) {
    List<DataFile> described = RetainedFiles.describe(kept.version(), 0);
    described.replaceAll(file -> file.withCrc(crcs.getOrDefault(file.number(), 0)));
    return new SavedTable(kept.table().id(), kept.named().name(), described, kept.named().owned());
  }

  /** Verifies every block of an SSTable, and returns the checksum of its file. */
  private int verifiedCrc(Table table, SSTable sstable, CheckedCopy reader) throws IOException {
    try {
      sstable.verifySections();
      verifyBlocks(sstable, tableFiles.pacer());
    } catch (CorruptFileException e) {
      tableFiles.quarantine(table, e);
      throw e;
    }
    return reader.crc(sstable.path());
  }

  static void verifyBlocks(SSTable sstable, Pacer pacer) throws IOException {
    Runnable pace = pacer.beginBlocking();
    EntryCursor entries = sstable.scanCursor(_ -> pace.run());
    boolean more = entries.seekAtOrAfter(RowKeys.LOWEST, 0);
    while (more) {
      more = entries.next();
    }
  }

  /** Returns a time that has passed even if this node's clock is wrong. */
  private long confirmedMillis() {
    return TimeUnit.SECONDS.toMillis(compaction.confirmedSeconds());
  }

  // ---- listing and verification ----

  /** Tells whether there is a complete snapshot with a name. */
  public void exists(String name, Callback<Boolean, IOException> answer) {
    answer(answer, () -> files.exists(directory.resolve(name).resolve(SnapshotManifest.FILE_NAME)));
  }

  /** Lists all snapshots, oldest first and damaged ones last. */
  public void list(Callback<List<Listed>, IOException> answer) {
    tableFiles.execute(() -> {
      Set<String> live = new TreeSet<>();
      for (Table table : tableFiles.tables().values()) {
        for (SSTable sstable : table.version().tables()) {
          live.add(table.id() + " " + sstable.number() + " " + sstable.fileBytes());
        }
      }
      answer(answer, () -> listed(live));
    });
  }

  private List<Listed> listed(Set<String> live) throws IOException {
    List<Listed> listed = new ArrayList<>();
    SnapshotManifest before = null;
    for (SnapshotManifest manifest : manifests()) {
      long own = 0;
      for (SavedTable table : manifest.tables()) {
        for (DataFile file : table.files()) {
          boolean isLive = live.contains(table.id() + " " + file.number() + " " + file.bytes());
          own += isLive ? 0 : file.bytes();
        }
      }
      long fresh = before == null ? manifest.bytes() : manifest.bytesNotIn(before);
      listed.add(new Listed(manifest.name(), manifest, own, fresh));
      before = manifest;
    }
    for (String name : files.list(directory)) {
      if (listed.stream().noneMatch(one -> one.name().equals(name))) {
        listed.add(new Listed(name, null, 0, 0));
      }
    }
    return listed;
  }

  /** The manifests of all undamaged snapshots, oldest first. */
  private List<SnapshotManifest> manifests() throws IOException {
    List<SnapshotManifest> manifests = new ArrayList<>();
    for (String name : files.list(directory)) {
      try {
        if (files.exists(directory.resolve(name).resolve(SnapshotManifest.FILE_NAME))) {
          manifests.add(manifest(name));
        }
      } catch (CorruptFileException e) {
        events.backgroundWorkFailed("reading snapshot " + name, e);
      }
    }
    manifests.sort(
        Comparator.comparingLong(SnapshotManifest::createdMillis)
            .thenComparing(SnapshotManifest::name));
    return manifests;
  }

  private SnapshotManifest manifest(String name) throws IOException {
    if (!files.exists(directory.resolve(name).resolve(SnapshotManifest.FILE_NAME))) {
      throw new IOException("there is no snapshot " + name + "; see 'nodetool listsnapshots'");
    }
    return SnapshotManifest.load(files, directory.resolve(name));
  }

  /** Verifies the checksums of all files of a snapshot. */
  public StorageTask verify(String name, Callback<Verified, IOException> answer) {
    StorageTask task = began(StorageTask.Kind.VERIFY_SNAPSHOT, name);
    answer(task, answer, () -> verified(name, task));
    return task;
  }

  private Verified verified(String name, StorageTask task) throws IOException {
    SnapshotManifest manifest = manifest(name);
    task.begin(manifest.bytes());
    CheckedCopy reader = new CheckedCopy(files, tableFiles.pacer(), task);
    List<String> problems = new ArrayList<>();
    for (SavedTable table : manifest.tables()) {
      Path path = directory.resolve(name).resolve(table.id().toString());
      for (DataFile file : table.files()) {
        String problem =
            file.missing()
                ? "it was damaged already when the snapshot was made"
                : reader.problem(reader.file(path.resolve(file.fileName())), file);
        if (problem != null) {
          problems.add(table.name() + " " + file.fileName() + ": " + problem);
        }
      }
    }
    return new Verified(name, problems);
  }

  // ---- deletion ----

  /** Deletes a snapshot. It may be damaged. */
  public void clear(String name, Callback<String, IOException> answer) {
    answer(
        answer,
        () -> {
          if (!files.list(directory).contains(name)) {
            throw new IOException(
                "there is no snapshot " + name + "; see 'nodetool listsnapshots'");
          }
          IrreversibleStep.SNAPSHOT_BY_COMMAND.reached();
          remove(name);
          return name;
        });
  }

  /**
   * Deletes the snapshots with some names.
   *
   * @param chosen called on another thread
   */
  public void clearAll(Predicate<String> chosen, Callback<Done, IOException> answer) {
    answer(
        answer,
        () -> {
          for (String name : files.list(directory)) {
            if (chosen.test(name)) {
              remove(name);
            }
          }
          return Done.DONE;
        });
  }

  /**
   * Deletes a snapshot, or the rest of one. The manifest goes first, so that a partly deleted
   * snapshot is not taken for a complete one.
   */
  private void remove(String name) throws IOException {
    Path snapshot = directory.resolve(name);
    Path manifest = snapshot.resolve(SnapshotManifest.FILE_NAME);
    Path unfinished = snapshot.resolve(UNFINISHED);
    if (files.exists(manifest)) {
      files.rename(manifest, unfinished);
      files.syncDirectory(snapshot);
    }
    for (String entry : files.list(snapshot)) {
      if (entry.equals(UNFINISHED)) {
        continue;
      }
      Path path = snapshot.resolve(entry);
      List<String> kept = files.list(path);
      for (String file : kept) {
        files.delete(path.resolve(file));
      }
      if (!kept.isEmpty()) {
        files.syncDirectory(path);
      }
      files.delete(path);
    }
    if (files.exists(snapshot)) {
      files.syncDirectory(snapshot);
      files.deleteIfExists(unfinished);
      files.delete(snapshot);
    }
    if (tableFiles.pinned().unpin(name)) {
      compaction.considerAll();
    }
  }

  /** The new snapshot stays in any case. If the clock has gone back, it looks like an old one. */
  private void keepNewest(SnapshotManifest made, int keep) throws IOException {
    if (made.series().isEmpty() || keep <= 0) {
      return;
    }
    List<SnapshotManifest> others =
        manifests().stream()
            .filter(each -> each.series().equals(made.series()) && !each.name().equals(made.name()))
            .toList();
    for (SnapshotManifest old : others.subList(0, Math.max(0, others.size() + 1 - keep))) {
      IrreversibleStep.SNAPSHOT_OF_A_SERIES.reached();
      remove(old.name());
    }
  }

  /** Deletes expired snapshots, and schedules the next time. */
  private void clearExpired() {
    if (closed) {
      return;
    }
    if (expiry != null) {
      expiry.cancel();
      expiry = null;
    }
    try {
      long now = clock.wallMillis();
      long confirmed = confirmedMillis();
      long next = Long.MAX_VALUE;
      for (SnapshotManifest manifest : manifests()) {
        if (manifest.expiresMillis() == 0) {
          continue;
        }
        if (manifest.expiresMillis() <= confirmed) {
          IrreversibleStep.EXPIRED_SNAPSHOT.reached();
          remove(manifest.name());
        } else {
          // If only this clock says that it has expired, ask again: soon, if it has only just.
          long leftMillis = manifest.expiresMillis() - now;
          next =
              Math.min(next, leftMillis > 0 ? leftMillis : Math.clamp(-leftMillis, 1_000, 60_000));
        }
      }
      if (next < Long.MAX_VALUE) {
        // The wall clock may jump, so the wait is limited.
        long wait = Math.min(LONGEST_WAIT_NANOS, TimeUnit.MILLISECONDS.toNanos(next));
        expiry =
            environment.shards().get(0).schedule(wait, () -> thread.execute(this::clearExpired));
      }
    } catch (IOException e) {
      events.backgroundWorkFailed("clearing expired snapshots", e);
    }
  }

  // ---- export and import ----

  /**
   * Exports a snapshot to a place that may have the snapshots of many nodes; see {@link
   * SnapshotExport}.
   *
   * @param since an earlier exported snapshot, whose files are not verified again; null for none
   */
  public StorageTask export(
      String name,
      Exports target,
      @Nullable String since,
      Callback<SnapshotExport.Exported, IOException> answer) {
    StorageTask task = began(StorageTask.Kind.EXPORT, name);
    answer(
        task,
        answer,
        () ->
            exportOf(name, target).run(since, environment.parallelism(), tableFiles.pacer(), task));
    return task;
  }

  /** Prepares an export that the caller carries out. Blocks. */
  public SnapshotExport exportOf(String name, Exports target) throws IOException {
    return new SnapshotExport(files, directory.resolve(name), manifest(name), target);
  }

  /** Lets the next snapshot for a backup verify all files, because one has turned out damaged. */
  public void distrustFiles() {
    thread.execute(() -> backedUp = Map.of());
  }

  /** Gives the ids of the tables to which an import would add rows. */
  public void tablesOf(
      SnapshotImport.Request request, Callback<SortedSet<UUID>, IOException> answer) {
    tableFiles.execute(() -> answer(transfers, answer, importOf(request)::targetTables));
  }

  /** Imports the rows of an exported snapshot that this node owns; see {@link SnapshotImport}. */
  public StorageTask importFrom(
      SnapshotImport.Request request, Callback<SnapshotImport.Imported, IOException> answer) {
    StorageTask task = began(StorageTask.Kind.IMPORT, request.name());
    imports.incrementAndGet();
    Callback<SnapshotImport.Imported, IOException> ending =
        Callback.of(
            imported -> {
              answer.succeeded(imported);
              imports.decrementAndGet();
            },
            failure -> {
              answer.failed(failure);
              imports.decrementAndGet();
            });
    tableFiles.execute(() -> {
      SnapshotImport work = importOf(request);
      answer(task, ending, () -> work.run(task));
    });
    return task;
  }

  /** Prepares an import into the present tables. Called on the admin thread. */
  private SnapshotImport importOf(SnapshotImport.Request request) {
    return new SnapshotImport(files, tableFiles, compaction, archive, memtableBytes, request);
  }

  /** Returns whether an import has begun, and has not been answered. Called on any thread. */
  public boolean isImporting() {
    return imports.get() > 0;
  }
}

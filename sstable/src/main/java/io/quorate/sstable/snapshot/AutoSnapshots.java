package io.quorate.sstable.snapshot;

import io.quorate.environment.Callback;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.IoCall;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that are taken before a table is truncated or dropped. A statement waits for them,
 * so they do less than {@link Snapshots}: they read no file, and take two syncs after the flush.
 *
 * <pre>
 * auto-snapshots/&lt;name&gt;.manifest            see {@link SnapshotManifest}; its checksums are 0
 * auto-snapshots/&lt;n&gt;-00000000@&lt;epoch&gt;.sst   links
 * auto-snapshots/restoring                  the name of the one that is being restored
 * auto-snapshots/cleared-&lt;epoch&gt;            marks the last deleted snapshot of dropped columns
 * </pre>
 *
 * <p>Before its last flush, a table is <em>sealed</em>: it refuses the writes that were planned
 * before the statement. So each write that this node has acknowledged is in the snapshot.
 *
 * <p>A snapshot is deleted when it has expired, when the disk needs its space, or when there are
 * too many. The one that is being restored is exempt.
 *
 * <p>Safe for concurrent use. The admin thread does the work and calls back; other background
 * threads only {@linkplain #makeRoom make room} and read manifests.
 */
public final class AutoSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(AutoSnapshots.class);
  private static final String SUFFIX = ".manifest";
  private static final String RESTORING = "restoring";
  private static final String CLEARED = "cleared-";
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Snapshots give way below this share of free space, which is above that of the alert. */
  private static final double LEAST_FREE_SHARE = 0.15;

  /** They stay even then, while they are this many times smaller than the free space. */
  private static final int NEGLIGIBLE = 8;

  static final int MAX_PER_SUBJECT = 8;
  private static final int MAX_SNAPSHOTS = 1_000;

  private final Environment environment;
  private final FileSystem files;
  private final TableFiles tableFiles;
  private final Snapshots.Flusher flusher;
  private final BiConsumer<RemovedWrites, Runnable> sealer;
  private final LongSupplier confirmedSeconds;
  private final Path directory;
  private final StorageEvents events;

  /** By name, oldest first. Guarded by this object, like the next two fields. */
  private final Map<String, Kept> kept = new LinkedHashMap<>();

  private boolean isCheckPlanned;

  /**
   * The epoch of the last deleted snapshot of dropped columns; -1 for none. Their values may be
   * erased, so a start that replays the statement must not take the snapshot again.
   */
  private long clearedEpoch = -1;

  /** A copy of {@link #kept} for threads that must not wait for the disk. */
  private volatile List<Kept> published = List.of();

  /** The writes of the snapshots that are being taken. */
  private final Queue<RemovedWrites> requested = new ConcurrentLinkedQueue<>();

  /** The commands that run or wait, in their order. Owned by the admin thread. */
  private final List<Command> commands = new ArrayList<>();

  private volatile long lifetimeMillis = Long.MAX_VALUE;

  /** The snapshot that is being restored: empty for none, and null if it may be any. */
  private volatile @Nullable String exempt = "";

  private volatile boolean isClosed;

  /**
   * The parameters of a snapshot.
   *
   * @param subject the keyspace or table that the statement has named
   * @param removed names the tables whose files are kept. Of others, only the schema is kept
   * @param isReplayed true if the node may have carried out the statement before its start. Empty
   *     tables then get no snapshot, which would claim that they have had no rows
   * @param contents called on the admin thread
   */
  public record Request(
      String name,
      String subject,
      RemovedWrites removed,
      long createdMillis,
      boolean isReplayed,
      Supplier<Contents> contents) {
    long epoch() {
      return removed.epoch();
    }

    Set<UUID> tables() {
      return removed.tables();
    }
  }

  /** The description of the tables, for the manifest. */
  public record Contents(SnapshotManifest.Origin origin, Map<UUID, Snapshots.Named> tables) {}

  /**
   * An existing snapshot.
   *
   * @param bytes the size of its files
   */
  public record Summary(
      String name, String subject, List<String> tables, long createdMillis, long bytes) {}

  /**
   * @param sinceNanos the time at which this process has made or found it
   * @param usesWallTime true if an earlier process has made it, at a time that was confirmed
   * @param manifest without the schema
   * @param holding the present tables that keep their tombstones for it; safe for concurrent use
   */
  private record Kept(
      Summary summary,
      List<String> links,
      long sinceNanos,
      boolean usesWallTime,
      SnapshotManifest manifest,
      Set<UUID> holding) {
    RemovedWrites removed() {
      return manifest.removed();
    }

    boolean isOfColumns() {
      return removed().tables().isEmpty();
    }

    long bytes() {
      return summary.bytes();
    }
  }

  /**
   * @param sealer seals the tables on all shards, and then runs a task
   * @param confirmedSeconds gives a time that has passed even if this node's clock is wrong
   */
  public AutoSnapshots(
      Environment environment,
      TableFiles tableFiles,
      Snapshots.Flusher flusher,
      BiConsumer<RemovedWrites, Runnable> sealer,
      LongSupplier confirmedSeconds,
      Path directory,
      StorageEvents events) {
    this.environment = environment;
    this.files = environment.files();
    this.tableFiles = tableFiles;
    this.flusher = flusher;
    this.sealer = sealer;
    this.confirmedSeconds = confirmedSeconds;
    this.directory = directory;
    this.events = events;
  }

  /** Finds the snapshots, and removes incomplete ones. Called at start; blocks. */
  public synchronized void recover() {
    try {
      Set<String> unused = new TreeSet<>(files.list(directory));
      if (unused.remove(RESTORING)) {
        loadExempt();
      }
      for (String entry : unused) {
        if (entry.matches(CLEARED + "\\d{1,18}")) {
          clearedEpoch = Math.max(clearedEpoch, Long.parseLong(entry.substring(CLEARED.length())));
        }
      }
      unused.remove(CLEARED + clearedEpoch);
      List<Kept> found = new ArrayList<>();
      for (String entry : List.copyOf(unused)) {
        Kept one = entry.endsWith(SUFFIX) ? load(directory.resolve(entry)) : null;
        if (one != null && unused.containsAll(one.links())) {
          found.add(one);
          unused.remove(entry);
          one.links().forEach(unused::remove);
        }
      }
      found.sort(Comparator.comparingLong(one -> one.summary().createdMillis()));
      found.forEach(one -> kept.put(one.summary().name(), one));
      publish();
      delete(unused);
      makeRoom(0);
    } catch (IOException e) {
      events.backgroundWorkFailed("reading the auto snapshots", e);
    }
  }

  private void publish() {
    published = List.copyOf(kept.values());
  }

  /** Begins to watch the age of the snapshots, and the free space. */
  public synchronized void start() {
    planCheck();
  }

  /** Returns null if the manifest is damaged. Its files are of no use without the schema. */
  private @Nullable Kept load(Path path) throws IOException {
    try {
      byte[] bytes = files.readAll(path);
      return describe(SnapshotManifest.decode(bytes, path), bytes.length, false);
    } catch (CorruptFileException e) {
      events.backgroundWorkFailed("reading " + path, e);
      return null;
    }
  }

  private Kept describe(SnapshotManifest manifest, int manifestBytes, boolean isNew) {
    return new Kept(
        new Summary(
            manifest.name(),
            manifest.series(),
            manifest.tables().stream().map(SavedTable::name).toList(),
            manifest.createdMillis(),
            manifest.bytes() + manifestBytes),
        manifest.tables().stream()
            .flatMap(table -> table.files().stream())
            .filter(file -> !file.missing())
            .map(DataFile::exportedName)
            .toList(),
        environment.clock().nanos(),
        !isNew && manifest.beganMillis() > 0,
        listed(manifest, 0),
        ConcurrentHashMap.newKeySet());
  }

  /** Returns a manifest with an expiry, and without the schema, which may be large. */
  private static SnapshotManifest listed(SnapshotManifest manifest, long expiresMillis) {
    SnapshotManifest.Origin origin = manifest.origin();
    return new SnapshotManifest(
        manifest.name(),
        manifest.series(),
        manifest.beganMillis(),
        manifest.createdMillis(),
        expiresMillis,
        new SnapshotManifest.Origin(
            origin.hostId(),
            origin.cluster(),
            origin.epoch(),
            List.of(),
            List.of(),
            SnapshotManifest.Schema.NONE),
        manifest.tables(),
        manifest.removed());
  }

  /** Sets the age at which snapshots are deleted. Until the first call, none expires. */
  public void expireAfter(long millis) {
    lifetimeMillis = millis;
  }

  /**
   * Names the snapshot that a restore reads; empty for none. The name is stored, because a start
   * makes room before it knows the metadata. Called by one thread.
   */
  public void exempt(String name) {
    if (!name.equals(exempt)) {
      exempt = name;
      execute(() -> storeExempt(name));
    }
  }

  private void loadExempt() {
    try {
      exempt = new String(files.readAll(directory.resolve(RESTORING)), StandardCharsets.UTF_8);
    } catch (IOException e) {
      exempt = null;
      events.backgroundWorkFailed("reading which auto snapshot is being restored", e);
    }
  }

  private void storeExempt(String name) {
    try {
      if (name.isEmpty()) {
        delete(List.of(RESTORING));
      } else {
        files.createDirectories(directory);
        files.replace(directory.resolve(RESTORING), name.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      events.backgroundWorkFailed("recording which auto snapshot is being restored", e);
    }
  }

  /**
   * Ends all work. An unfinished request is never answered, so its rows stay for the next start.
   */
  public void close() {
    isClosed = true;
  }

  // ---- creation ----

  /**
   * Seals some tables, and takes a snapshot of all their writes. Does nothing if the snapshot
   * exists, or if the table was truncated at this epoch already.
   *
   * @param done also called after a failure, because the statement may be meant to free a full disk
   */
  public void create(Request request, Runnable done) {
    requested.add(request.removed());
    enqueue(
        request.tables(),
        next -> {
          Runnable end =
              () -> {
                requested.remove(request.removed());
                done.run();
                next.run();
              };
          if (isNeeded(request)) {
            flush(
                request,
                isFlushed ->
                    execute(() -> {
                      write(request, isFlushed);
                      end.run();
                    }));
          } else {
            end.run();
          }
        });
  }

  /** Flushes twice, because writes wait from the seal on. The second flush is short. */
  private void flush(Request request, Consumer<Boolean> isFlushed) {
    Predicate<UUID> chosen = request.tables()::contains;
    Callback<Done, IOException> last =
        Callback.of(_ -> isFlushed.accept(true), _ -> isFlushed.accept(false));
    Runnable flushRest = () -> flusher.flush(chosen, last);
    flusher.flush(chosen, Callback.ended(() -> sealer.accept(request.removed(), flushRest)));
  }

  /** Runs a task when the snapshots that were requested so far exist. */
  public void whenTaken(Runnable task) {
    enqueue(
        null,
        next -> {
          task.run();
          next.run();
        });
  }

  /** Work that waits for the earlier commands on the same tables. */
  private static final class Command {
    /** Null for all tables. */
    final @Nullable Collection<UUID> tables;

    final Consumer<Runnable> work;
    boolean hasBegun;

    Command(@Nullable Collection<UUID> tables, Consumer<Runnable> work) {
      this.tables = tables;
      this.work = work;
    }
  }

  private void enqueue(@Nullable Collection<UUID> tables, Consumer<Runnable> work) {
    execute(() -> {
      commands.add(new Command(tables, work));
      beginCommands();
    });
  }

  private void beginCommands() {
    Set<UUID> busy = new HashSet<>();
    for (Command command : commands) {
      Collection<UUID> tables = command.tables;
      boolean mayBegin =
          tables == null ? command.equals(commands.getFirst()) : Collections.disjoint(busy, tables);
      if (mayBegin && !command.hasBegun) {
        command.hasBegun = true;
        command.work.accept(() ->
            execute(() -> {
              commands.remove(command);
              beginCommands();
            }));
      }
      if (tables == null) {
        return;
      }
      busy.addAll(tables);
    }
  }

  private void execute(Runnable task) {
    tableFiles.execute(() -> {
      if (!isClosed) {
        task.run();
      }
    });
  }

  private synchronized boolean isNeeded(Request request) {
    return !kept.containsKey(request.name())
        && (!request.isReplayed()
            || request.tables().stream().anyMatch(tableFiles.tables()::containsKey))
        && request.tables().stream()
            .allMatch(table -> tableFiles.truncations().epochOf(table) < request.epoch());
  }

  private synchronized void write(Request request, boolean isFlushed) {
    if (request.isReplayed()
        && request.tables().stream().allMatch(id -> tableFiles.version(id).tables().isEmpty())) {
      return;
    }
    String manifestName = request.name() + SUFFIX;
    List<String> made = new ArrayList<>(List.of(manifestName, manifestName + ".new"));
    try {
      if (!files.exists(directory)) {
        files.createDirectories(directory);
      }
      Contents contents = request.contents().get();
      if (request.tables().isEmpty() && contents.origin().epoch() <= clearedEpoch) {
        return;
      }
      List<SavedTable> tables = new ArrayList<>();
      for (Map.Entry<UUID, Snapshots.Named> table : contents.tables().entrySet()) {
        List<DataFile> linked =
            request.tables().contains(table.getKey())
                ? link(table.getKey(), request.epoch(), made)
                : new ArrayList<>();
        if (!isFlushed) {
          linked.add(new DataFile(0, 0, 0, Long.MIN_VALUE, Long.MAX_VALUE, true, 0));
        }
        Snapshots.Named named = table.getValue();
        tables.add(new SavedTable(table.getKey(), named.name(), linked, named.owned()));
      }
      long millis = request.createdMillis();
      SnapshotManifest manifest =
          new SnapshotManifest(
              request.name(),
              request.subject(),
              confirmedMillis(),
              millis,
              0,
              contents.origin(),
              tables,
              request.removed());
      byte[] bytes = manifest.encode();
      files.replace(directory.resolve(manifestName), bytes); // also syncs the links
      limitCount(one -> one.summary().subject().equals(request.subject()), MAX_PER_SUBJECT);
      limitCount(_ -> true, MAX_SNAPSHOTS);
      kept.put(request.name(), describe(manifest, bytes.length, true));
      publish();
      LOG.info("auto snapshot {} keeps {} bytes", request.name(), manifest.bytes());
      planCheck();
    } catch (IOException e) {
      events.backgroundWorkFailed("taking the auto snapshot " + request.name(), e);
      deleteOrReport(made);
    }
  }

  /**
   * @param made receives the names of the links
   */
  private List<DataFile> link(UUID tableId, long epoch, List<String> made) throws IOException {
    List<DataFile> linked = new ArrayList<>();
    Table table = tableFiles.tables().get(tableId);
    Version version = table == null ? Version.EMPTY : table.retainVersion();
    try {
      for (SSTable sstable : version.tables()) {
        SSTableStatistics span = sstable.statistics();
        DataFile file =
            new DataFile(
                sstable.number(),
                sstable.fileBytes(),
                0,
                span.minToken(),
                span.maxToken(),
                false,
                epoch);
        files.link(sstable.path(), directory.resolve(file.exportedName()));
        made.add(file.exportedName());
        linked.add(file);
      }
    } finally {
      tableFiles.release(version.tables());
    }
    for (TableManifest.Listed aside : version.quarantined()) {
      linked.add(new DataFile(aside.number(), 0, 0, aside.minToken(), aside.maxToken(), true, 0));
    }
    return linked;
  }

  // ---- reading ----

  /** Returns whether a write belongs to a snapshot that exists or is being taken. Never blocks. */
  public boolean includes(Mutation write, long plannedEpoch) {
    return removedWrites().anyMatch(each -> each.includes(write, plannedEpoch));
  }

  /**
   * Returns the name of a removed table whose undo leaves a write out, because it is too old; null
   * if there is none. Never blocks.
   */
  public @Nullable String leavingOut(Mutation write, long plannedEpoch) {
    return published.stream()
        .filter(one -> one.removed().hasRemoved(write, plannedEpoch))
        .filter(one -> !one.removed().includes(write, plannedEpoch))
        .flatMap(one -> one.manifest().tables().stream())
        .filter(saved -> saved.id().equals(write.tableId()))
        .map(SavedTable::name)
        .findFirst()
        .orElse(null);
  }

  /** A snapshot is published before its request ends, so the requests are read first. */
  private Stream<RemovedWrites> removedWrites() {
    return Stream.concat(List.copyOf(requested).stream(), published.stream().map(Kept::removed));
  }

  /**
   * Returns the epoch of the last snapshot of a table, or 0. After a crash between the snapshot and
   * the truncation, the table must stay sealed.
   */
  public long sealedAt(UUID table) {
    return removedWrites()
        .filter(each -> each.tables().contains(table))
        .mapToLong(RemovedWrites::epoch)
        .reduce(0, Math::max);
  }

  /**
   * Returns whether an undo could bring rows from this node's files into a table. A row that a
   * client deletes meanwhile must stay deleted, so the table must keep its tombstones. Never
   * blocks.
   *
   * @param name keyspace and table. The table may have been created again, with another id
   */
  public boolean holdsPurgeOf(UUID table, String name) {
    boolean found = false;
    for (Kept one : published) {
      if (one.manifest().tables().stream()
          .anyMatch(saved -> saved.name().equals(name) && !saved.files().isEmpty())) {
        one.holding().add(table);
        found = true;
      }
    }
    return found;
  }

  /** Returns the tables of all snapshots. Never blocks. */
  public List<SavedTable> savedTables() {
    return published.stream().flatMap(one -> one.manifest().tables().stream()).toList();
  }

  /** Returns the names of the snapshots that have any of some tables. Never blocks. */
  public List<String> namesWithAny(Set<UUID> tables) {
    return published.stream()
        .map(Kept::manifest)
        .filter(one -> one.tables().stream().anyMatch(table -> tables.contains(table.id())))
        .map(SnapshotManifest::name)
        .toList();
  }

  /** Reads all blocks of a file, and describes its damage; null if it has none. Blocks. */
  public @Nullable String damageOf(DataFile file) throws IOException {
    return file.missing()
        ? "it was damaged, or the disk was full, when the snapshot was taken"
        : damageOf(file, tableFiles, asExports().store());
  }

  static @Nullable String damageOf(DataFile file, TableFiles tableFiles, ObjectStore store)
      throws IOException {
    try {
      SSTable source = tableFiles.openElsewhere(store, file.exportedName());
      try {
        Snapshots.verifyBlocks(source, tableFiles.pacer());
      } finally {
        source.release();
      }
      return null;
    } catch (CorruptFileException | NoSuchFileException e) {
      return FileFailure.describe(e);
    }
  }

  /** Lists the snapshots, oldest first. */
  public void list(Consumer<List<Summary>> answer) {
    whenTaken(() -> answer.accept(summaries()));
  }

  /** Gives the names of the tables that have a snapshot of dropped columns. */
  public void listUndoableColumns(Consumer<Set<String>> answer) {
    whenTaken(() -> {
      Set<String> tables = new TreeSet<>();
      published.stream()
          .filter(Kept::isOfColumns)
          .forEach(one -> tables.addAll(one.summary().tables()));
      answer.accept(tables);
    });
  }

  /** Gives the manifests, without their schema, for a list of all snapshots of the node. */
  public void listManifests(Consumer<List<SnapshotManifest>> answer) {
    whenTaken(() -> {
      long millis = lifetimeMillis;
      answer.accept(
          published.stream()
              .map(Kept::manifest)
              .map(one -> listed(one, millis == Long.MAX_VALUE ? 0 : one.createdMillis() + millis))
              .toList());
    });
  }

  private synchronized List<Summary> summaries() {
    return kept.values().stream().map(Kept::summary).toList();
  }

  /** Returns the snapshots as the source of a {@link SnapshotImport}. */
  public Exports asExports() {
    return new Exports(
        new DirectoryStore(files, environment.random(), directory), "", this::named, directory);
  }

  private synchronized List<SnapshotManifest> named(String name) throws IOException {
    if (!kept.containsKey(name)) {
      return List.of();
    }
    Path path = directory.resolve(name + SUFFIX);
    return List.of(SnapshotManifest.decode(files.readAll(path), path));
  }

  // ---- deletion ----

  /** Deletes some snapshots durably, and answers with them. */
  public void clear(Predicate<Summary> chosen, Callback<List<Summary>, IOException> answer) {
    whenTaken(() -> IoCall.answer(answer, () -> clear(chosen)));
  }

  private synchronized List<Summary> clear(Predicate<Summary> chosen) throws IOException {
    List<Kept> cleared = kept.values().stream().filter(one -> chosen.test(one.summary())).toList();
    if (cleared.stream().anyMatch(this::isExempt)) {
      throw new IOException(
          Objects.toString(exempt, "a snapshot")
              + " is being restored: wait, or run 'nodetool restore --cancel'");
    }
    for (Kept one : cleared) {
      remove(one, "an operator has cleared it");
    }
    if (files.exists(directory)) {
      files.syncDirectory(directory);
    }
    return cleared.stream().map(Kept::summary).toList();
  }

  /**
   * Deletes snapshots if the disk would be short of space with further bytes. Blocks. The oldest
   * one goes first, but small ones are not given up for a large one that has to go anyway.
   */
  public synchronized void makeRoom(long neededBytes) throws IOException {
    for (List<Kept> left = removable(); !left.isEmpty(); left = removable()) {
      long free = tableFiles.usableBytes(directory) - neededBytes;
      long bytes = left.stream().mapToLong(Kept::bytes).sum();
      boolean isInVain = free + bytes < 0;
      if (isInVain
          || free >= LEAST_FREE_SHARE * files.totalBytes(directory)
          || left.stream().mapToLong(this::costBytes).sum() <= free / NEGLIGIBLE) {
        return;
      }
      long smallBytes = Math.max(free / NEGLIGIBLE, bytes / left.size() / NEGLIGIBLE);
      Stream<Kept> large = left.stream().filter(one -> costBytes(one) > smallBytes);
      LOG.warn("the disk is short of space, so an auto snapshot is deleted before its time");
      remove(large.findFirst().orElse(left.getFirst()), "the disk needs its space");
    }
  }

  /** Returns the most space that a snapshot costs: its files, and the tables that cannot purge. */
  private long costBytes(Kept one) {
    return one.bytes()
        + one.holding().stream().mapToLong(table -> tableFiles.version(table).fileBytes()).sum();
  }

  /** The smallest one goes, so that repeated truncations do not push out the first one. */
  private void limitCount(Predicate<Kept> counted, int most) {
    List<Kept> all = removable().stream().filter(counted).toList();
    if (all.size() >= most) {
      Kept smallest = Collections.min(all, Comparator.comparingLong(Kept::bytes));
      try {
        remove(smallest, "there are too many");
      } catch (IOException e) {
        events.backgroundWorkFailed("deleting an auto snapshot", e);
      }
    }
  }

  private List<Kept> removable() {
    return kept.values().stream().filter(one -> !isExempt(one)).toList();
  }

  private boolean isExempt(Kept one) {
    return exempt == null || one.summary().name().equals(exempt);
  }

  private void planCheck() {
    if (!isCheckPlanned && !kept.isEmpty()) {
      isCheckPlanned = true;
      environment.shards().get(0).schedule(CHECK_INTERVAL_NANOS, () -> execute(this::check));
    }
  }

  private synchronized void check() {
    try {
      for (Kept one : removable()) {
        if (ageMillis(one) >= lifetimeMillis) {
          remove(one, "it has expired");
        }
      }
      makeRoom(0);
    } catch (IOException e) {
      events.backgroundWorkFailed("deleting an auto snapshot", e);
    }
    isCheckPlanned = false;
    planCheck();
  }

  /** Returns an age that a snapshot has even if this node's wall clock is wrong. */
  private long ageMillis(Kept one) {
    long millis = TimeUnit.NANOSECONDS.toMillis(environment.clock().nanos() - one.sinceNanos());
    return !one.usesWallTime()
        ? millis
        : Math.max(millis, confirmedMillis() - one.summary().createdMillis());
  }

  /** Returns 0 until this node has compared its clock. */
  private long confirmedMillis() {
    return TimeUnit.SECONDS.toMillis(confirmedSeconds.getAsLong());
  }

  /** Needs no sync: a start removes a snapshot that lacks any of its files. */
  private void remove(Kept one, String why) throws IOException {
    String name = one.summary().name();
    IrreversibleStep.AUTO_SNAPSHOT.reached();
    if (one.isOfColumns()) {
      markCleared(one);
    }
    delete(List.of(name + SUFFIX));
    delete(one.links());
    kept.remove(name);
    publish();
    LOG.info("auto snapshot {} is deleted: {}", name, why);
  }

  /** Deletes a snapshot of dropped columns durably. The mark needs no space: it is the manifest. */
  private void markCleared(Kept one) throws IOException {
    String manifest = one.summary().name() + SUFFIX;
    long epoch = one.manifest().origin().epoch();
    List<String> obsolete = List.of(manifest);
    if (epoch > clearedEpoch && files.exists(directory.resolve(manifest))) {
      files.rename(directory.resolve(manifest), directory.resolve(CLEARED + epoch));
      obsolete = List.of(CLEARED + clearedEpoch);
      clearedEpoch = epoch;
      files.syncDirectory(directory);
    }
    delete(obsolete);
    files.syncDirectory(directory);
  }

  private void delete(Collection<String> names) throws IOException {
    for (String name : names) {
      files.deleteIfExists(directory.resolve(name));
    }
  }

  private void deleteOrReport(Collection<String> names) {
    try {
      delete(names);
    } catch (IOException e) {
      events.backgroundWorkFailed("removing an incomplete auto snapshot", e);
    }
  }
}

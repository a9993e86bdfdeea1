package io.quorate.sstable.snapshot;

import io.quorate.environment.Callback;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.IoTask;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The auto snapshots of release 0.5.0: links to the SSTables of a table that is truncated or
 * dropped. A node takes them until the upgrade from that release is finalized. Afterwards the
 * cluster retires such tables, and these snapshots only wait for their expiry.
 *
 * <pre>
 * auto-snapshots/&lt;name&gt;.manifest            see {@link SnapshotManifest}; its checksums are 0
 * auto-snapshots/&lt;n&gt;-00000000@&lt;epoch&gt;.sst   links
 * auto-snapshots/restoring                  the name of the one that is being restored
 * auto-snapshots/cleared-&lt;epoch&gt;            a mark of 0.5.0, which is left alone
 * </pre>
 *
 * <p>Before its last flush, a table is <em>sealed</em>: it refuses the writes that were planned
 * before the statement. So each write that this node has acknowledged is in the snapshot. Other
 * writes may wait in a hint, a batch log or a Paxos register. Before the node discards one, it
 * {@linkplain #noteGap notes a gap} in the snapshot, whose undo must then be partial.
 *
 * <p>A snapshot is deleted when it has expired, or when the disk needs its space. The one that is
 * being restored is exempt.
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

  /** Stands for rows that no file has. */
  private static final DataFile GAP =
      new DataFile(0, 0, 0, Long.MIN_VALUE, Long.MAX_VALUE, true, 0);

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

  /** The number of snapshots that are being taken, and the tasks that wait for them. */
  private int unfinished;

  private final List<Runnable> waiting = new ArrayList<>();

  /** The snapshots without a gap, by name. Also has those that are being taken. */
  private final Map<String, RemovedWrites> whole = new ConcurrentSkipListMap<>();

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
   * @param manifest without the schema
   * @param sinceNanos the time at which this process has made or found it
   * @param usesWallTime true if an earlier process has made it, at a time that was confirmed
   */
  private record Kept(SnapshotManifest manifest, long sinceNanos, boolean usesWallTime) {
    List<String> links() {
      return manifest.files().filter(file -> !file.missing()).map(DataFile::exportedName).toList();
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
      unused.removeIf(entry -> entry.startsWith(CLEARED));
      List<Kept> found = new ArrayList<>();
      for (String entry : List.copyOf(unused)) {
        Kept one = entry.endsWith(SUFFIX) ? load(directory.resolve(entry)) : null;
        if (one != null && unused.containsAll(one.links())) {
          found.add(one);
          unused.remove(entry);
          one.links().forEach(unused::remove);
        }
      }
      found.sort(Comparator.comparingLong(one -> one.manifest().createdMillis()));
      found.forEach(this::keep);
      delete(unused);
      makeRoom(0);
    } catch (IOException e) {
      events.backgroundWorkFailed("reading the auto snapshots", e);
    }
  }

  private void keep(Kept one) {
    SnapshotManifest manifest = one.manifest();
    kept.put(manifest.name(), one);
    whole.compute(manifest.name(), (_, _) -> manifest.hasGap() ? null : manifest.removed());
  }

  /** Begins to watch the age of the snapshots, and the free space. */
  public synchronized void start() {
    planCheck();
  }

  /** Returns null if the manifest is damaged. Its files are of no use without the schema. */
  private @Nullable Kept load(Path path) throws IOException {
    try {
      SnapshotManifest manifest = SnapshotManifest.decode(files.readAll(path), path);
      return new Kept(listed(manifest, 0), environment.clock().nanos(), manifest.beganMillis() > 0);
    } catch (CorruptFileException e) {
      events.backgroundWorkFailed("reading " + path, e);
      return null;
    }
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
    whole.put(request.name(), request.removed());
    execute(() -> {
      if (!isNeeded(request)) {
        done.run();
        return;
      }
      unfinished++;
      flush(
          request,
          isFlushed ->
              execute(() -> {
                write(request, isFlushed);
                done.run();
                if (--unfinished == 0) {
                  waiting.forEach(this::execute);
                  waiting.clear();
                }
              }));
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
    execute(() -> {
      if (unfinished == 0) {
        task.run();
      } else {
        waiting.add(task);
      }
    });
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
      List<SavedTable> tables = new ArrayList<>();
      for (Map.Entry<UUID, Snapshots.Named> table : contents.tables().entrySet()) {
        List<DataFile> linked =
            request.tables().contains(table.getKey())
                ? link(table.getKey(), request.epoch(), made)
                : new ArrayList<>();
        if (!isFlushed) {
          linked.add(GAP);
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
      files.replace(directory.resolve(manifestName), manifest.encode()); // also syncs the links
      keep(new Kept(listed(manifest, 0), environment.clock().nanos(), false));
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
    Table table = tableFiles.tables().get(tableId);
    Version version = table == null ? Version.EMPTY : table.retainVersion();
    List<DataFile> linked = RetainedFiles.describe(version, epoch);
    try {
      for (int i = 0; i < version.tables().size(); i++) {
        made.add(linked.get(i).exportedName());
        files.link(version.tables().get(i).path(), directory.resolve(made.getLast()));
      }
    } finally {
      tableFiles.release(version.tables());
    }
    return linked;
  }

  /** Returns whether a write that the rows lack needs {@link #noteGap}. Never blocks. */
  public boolean wouldLack(UUID table, long plannedEpoch) {
    return !whole.isEmpty()
        && whole.values().stream().anyMatch(removed -> removed.includes(table, plannedEpoch));
  }

  /**
   * Records durably that the snapshot of a table lacks a write, if there is such a snapshot.
   *
   * @param answer called on the current shard. After a failure, the write must be kept
   */
  public void noteGap(UUID table, long plannedEpoch, Callback<Done, IOException> answer) {
    if (wouldLack(table, plannedEpoch)) {
      Callback<Done, IOException> back = answer.on(environment.shards().currentOrFirst());
      whenTaken(() -> IoTask.answer(back, () -> storeGap(table, plannedEpoch)));
    } else {
      answer.succeeded(Done.DONE);
    }
  }

  private synchronized void storeGap(UUID table, long plannedEpoch) throws IOException {
    for (Kept one : List.copyOf(kept.values())) {
      String name = one.manifest().name();
      if (one.manifest().removed().includes(table, plannedEpoch) && !one.manifest().hasGap()) {
        SnapshotManifest marked = named(name).getFirst().withFile(table, GAP);
        files.replace(directory.resolve(name + SUFFIX), marked.encode());
        keep(new Kept(listed(marked, 0), one.sinceNanos(), one.usesWallTime()));
      }
    }
    whole.values().removeIf(removed -> removed.includes(table, plannedEpoch));
  }

  // ---- reading ----

  /**
   * Returns the epoch of the last snapshot of a table, or 0. After a crash between the snapshot and
   * the truncation, the table must stay sealed.
   */
  public synchronized long sealedAt(UUID table) {
    return kept.values().stream()
        .map(one -> one.manifest().removed())
        .filter(each -> each.tables().contains(table))
        .mapToLong(RemovedWrites::epoch)
        .reduce(0, Math::max);
  }

  /** Gives the manifests without their schema, oldest first. */
  public void list(Consumer<List<SnapshotManifest>> answer) {
    whenTaken(() -> answer.accept(manifests()));
  }

  private synchronized List<SnapshotManifest> manifests() {
    long millis = lifetimeMillis;
    return kept.values().stream()
        .map(Kept::manifest)
        .map(one -> listed(one, millis == Long.MAX_VALUE ? 0 : one.createdMillis() + millis))
        .toList();
  }

  /** Returns the snapshots as the source of a {@link SnapshotImport}. */
  public Exports asExports() {
    return Exports.ofLocal(environment, directory, this::named);
  }

  private synchronized List<SnapshotManifest> named(String name) throws IOException {
    if (!kept.containsKey(name)) {
      return List.of();
    }
    Path path = directory.resolve(name + SUFFIX);
    return List.of(SnapshotManifest.decode(files.readAll(path), path));
  }

  // ---- deletion ----

  /** Deletes the snapshots with some names durably. */
  public void clear(Set<String> names, Callback<Done, IOException> answer) {
    whenTaken(() -> IoTask.answer(answer, () -> clear(names)));
  }

  private synchronized void clear(Set<String> names) throws IOException {
    List<Kept> cleared = names.stream().filter(kept::containsKey).map(kept::get).toList();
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
  }

  /** Deletes snapshots if the disk would be short of space with further bytes. Blocks. */
  public synchronized void makeRoom(long neededBytes) throws IOException {
    ToLongFunction<Kept> bytes = one -> one.manifest().bytes();
    while (!removable().isEmpty()) {
      UndoSpace space =
          new UndoSpace(
              tableFiles.usableBytes(directory) - neededBytes, files.totalBytes(directory));
      Kept next = space.givingWay(removable(), bytes, bytes);
      if (next == null) {
        return;
      }
      remove(next, "the disk needs its space");
    }
  }

  private List<Kept> removable() {
    return kept.values().stream().filter(one -> !isExempt(one)).toList();
  }

  private boolean isExempt(Kept one) {
    return exempt == null || one.manifest().name().equals(exempt);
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
        : Math.max(millis, confirmedMillis() - one.manifest().createdMillis());
  }

  /** Returns 0 until this node has compared its clock. */
  private long confirmedMillis() {
    return TimeUnit.SECONDS.toMillis(confirmedSeconds.getAsLong());
  }

  /** Needs no sync: a start removes a snapshot that lacks any of its files. */
  private void remove(Kept one, String why) throws IOException {
    String name = one.manifest().name();
    IrreversibleStep.AUTO_SNAPSHOT.reached();
    delete(List.of(name + SUFFIX));
    delete(one.links());
    kept.remove(name);
    whole.remove(name);
    LOG.info("auto snapshot {} is deleted: {}", name, why);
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

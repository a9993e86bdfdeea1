package io.quorate.sstable.snapshot;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem;
import io.quorate.environment.IoTask;
import io.quorate.environment.ObjectStore;
import io.quorate.sstable.commitlog.CommitLogArchive;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.ColumnMapping;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Imports the rows of an exported snapshot that this node owns. It uses the snapshots of all nodes
 * in the directory that have the given name. An SSTable is copied when the node owns all of its
 * tokens, its columns have the same ids, and no other replica has exported its rows. Otherwise the
 * owned rows of all replicas are merged into new SSTables ({@link ImportMerge}).
 *
 * <p>First every checksum is verified, then all new SSTables are written. Only then are they added
 * to the tables, one table at a time. A failure before that changes nothing. The rows merge with
 * existing rows by their timestamps, as all writes do. To return to the state of the snapshot,
 * truncate the table first.
 *
 * <p>A snapshot may have rows that were deleted later. If their tombstones may have been purged,
 * the rows would come back. So such a snapshot is refused ({@link PurgedTombstones}).
 */
public final class SnapshotImport {
  /**
   * The memory for the {@link WritesAfterSnapshot} of each table, which an empty memtable half
   * fills.
   */
  private static final long BYTES_PER_TABLE = 16 << 10;

  /** This number of SSTables with later writes of a table is merged into one. */
  private static final int MERGED_FILES = 8;

  /** One part in so many of the room is left for the writes of clients during the import. */
  private static final int SPARE_PARTS = 16;

  private final FileSystem files;
  private final TableFiles tableFiles;
  private final Compaction compaction;
  private final Map<UUID, Table> tables;
  private final Request request;
  private final CommitLogArchive archive;

  /** Further memory for the later writes of all tables. */
  private final long sharedBytes;

  private final ObjectStore store;
  private final Map<UUID, Staged> staged = new TreeMap<>();
  private final Set<String> omissions = new TreeSet<>();
  private int copiedFiles;
  private int rewrittenFiles;
  private int missingFiles;
  private long replayedBytes;

  /**
   * The parameters of an import.
   *
   * @param wanted selects tables by their names in the snapshot
   * @param targets gives the tables that receive the rows
   * @param onlyVerify whether to end after the checksums were verified, without importing anything
   * @param skipDamaged whether to continue without damaged files. Exports of other replicas may
   *     have their rows
   * @param later null to import only the snapshot
   */
  public record Request(
      Exports exports,
      String name,
      Predicate<String> wanted,
      Targets targets,
      boolean onlyVerify,
      boolean skipDamaged,
      @Nullable WritesAfterSnapshot later) {

    /** Imports everything, or nothing when a file is damaged. */
    public Request(Exports exports, String name, Predicate<String> wanted, Targets targets) {
      this(exports, name, wanted, targets, false, false, null);
    }
  }

  /** Finds the tables that receive rows. Called on a background thread. */
  @FunctionalInterface
  public interface Targets {
    /**
     * @param table its name in the snapshot
     * @throws IOException when there is no table that can take the rows, with the reason
     */
    Target of(SnapshotManifest.Origin origin, String table) throws IOException;

    /**
     * Called just before the tables get their rows.
     *
     * @throws IOException if one of them must no longer get any, with the reason
     */
    default void confirm() throws IOException {}

    /**
     * Returns whether the tables are truncated between the verification and the import. The
     * verification then also checks that the rows will fit on the disk.
     */
    default boolean willBeTruncated() {
      return false;
    }

    /**
     * Returns whether a table gets indexes of the snapshot back after the verification. A trial
     * merge would leave out their postings, so the size of the exported files counts instead.
     */
    default boolean gainsIndexes(UUID table) {
      return false;
    }
  }

  /**
   * A table of this node.
   *
   * @param columns converts the rows of the snapshot; null if they need no conversion
   * @param omissions sentences about values of the snapshot that the table will not show
   * @param owned the tokens that this node owns
   * @param purged tells which tombstones cannot delete imported rows any more
   */
  public record Target(
      UUID id,
      @Nullable ColumnMapping columns,
      List<String> omissions,
      List<TokenRange> owned,
      PurgedTombstones purged) {

    /** A table with the same columns as in the snapshot. */
    public Target(UUID id, List<TokenRange> owned, PurgedTombstones purged) {
      this(id, null, List.of(), owned, purged);
    }
  }

  /** The tombstones that a snapshot may lack, and that the table may have purged. */
  @FunctionalInterface
  public interface PurgedTombstones {
    /** Accepts that deleted rows come back. */
    PurgedTombstones IGNORED = (origin, table, isEmpty) -> Long.MIN_VALUE;

    /**
     * Returns a timestamp above all these tombstones; {@link Long#MIN_VALUE} if there are none. The
     * result can grow during an import. Called on a background thread.
     *
     * @param isEmpty whether the table had no SSTables when the import began
     */
    long belowMicros(SnapshotManifest.Origin origin, SavedTable table, boolean isEmpty);
  }

  /**
   * The result of an import.
   *
   * @param hosts nodes whose snapshots were found
   * @param absentHosts nodes of the cluster whose snapshots were not found
   * @param copiedFiles number of SSTables that were copied
   * @param rewrittenFiles number of SSTables of which some rows were imported
   * @param missingFiles number of SSTables that were damaged already when the snapshot was made
   * @param damagedFiles number of damaged copies that were skipped
   * @param omissions see {@link Target}
   */
  public record Imported(
      List<UUID> hosts,
      List<UUID> absentHosts,
      List<String> tables,
      int copiedFiles,
      int rewrittenFiles,
      int missingFiles,
      int damagedFiles,
      long bytes,
      List<String> omissions) {}

  /** New SSTables that were not yet added to their table. */
  private record Staged(Table table, int generation, List<SSTable> sstables) {}

  SnapshotImport(
      FileSystem files,
      TableFiles tableFiles,
      Compaction compaction,
      CommitLogArchive archive,
      long memtableBytes,
      Request request) {
    this.files = files;
    this.tableFiles = tableFiles;
    this.compaction = compaction;
    this.archive = archive;
    this.sharedBytes = memtableBytes / 4;
    this.tables = new TreeMap<>(tableFiles.tables());
    this.request = request;
    this.store = request.exports().store();
  }

  /** Returns the ids of the tables that would get rows. */
  SortedSet<UUID> targetTables() throws IOException {
    SortedSet<UUID> ids = new TreeSet<>();
    inputs(sources(), new TreeSet<>()).forEach(input -> ids.add(input.table().id()));
    laterTables().forEach(table -> ids.add(table.target().id()));
    return ids;
  }

  private List<WritesAfterSnapshot.Written> laterTables() throws IOException {
    WritesAfterSnapshot later = request.later();
    return later == null ? List.of() : later.tables();
  }

  private List<SnapshotManifest> sources() throws IOException {
    List<SnapshotManifest> sources = request.exports().named(request.name());
    if (sources.isEmpty()) {
      throw request.exports().missing(request.name());
    }
    return sources;
  }

  /**
   * Returns the files to import.
   *
   * @param names receives the names of their tables
   */
  private List<ImportedFile> inputs(List<SnapshotManifest> sources, Set<String> names)
      throws IOException {
    List<ImportedFile> inputs = new ArrayList<>();
    Map<UUID, List<TokenRange>> unowned = unownedTokens(sources);
    for (SnapshotManifest source : sources) {
      for (SavedTable table : source.tables()) {
        if (request.wanted().test(table.name())) {
          names.add(table.name());
          List<TokenRange> current = new ArrayList<>(table.owned());
          current.addAll(unowned.getOrDefault(table.id(), List.of()));
          addInputs(source.origin(), table, current, inputs);
        }
      }
    }
    if (names.isEmpty() && request.later() == null) {
      throw new IOException("snapshot " + request.name() + " has no such table");
    }
    return inputs;
  }

  Imported run(StorageTask task) throws IOException {
    List<SnapshotManifest> sources = sources();
    Set<String> names = new TreeSet<>();
    List<ImportedFile> inputs = inputs(sources, names);
    WritesAfterSnapshot later = request.later();
    Map<UUID, Replayed> replayed = new TreeMap<>();
    for (WritesAfterSnapshot.Written table : laterTables()) {
      names.add(table.name());
      replayed.put(table.sourceId(), new Replayed(sources.getFirst().origin(), table));
    }
    long fileBytes = inputs.stream().mapToLong(input -> input.file().bytes()).sum();
    long bytes = fileBytes + (later == null ? 0 : later.bytes());
    task.begin(request.onlyVerify() ? bytes : bytes + fileBytes);
    CheckedCopy copy = new CheckedCopy(files, tableFiles.pacer(), task);
    int damagedFiles = verify(inputs, copy);
    refuseDeletedRows(inputs);
    List<ImportMerge> merges = ImportMerge.plan(tableFiles, store, inputs, this::statistics);
    if (request.onlyVerify()) {
      if (later != null) {
        damagedFiles +=
            later.read(
                task,
                request.skipDamaged(),
                mutation ->
                    Objects.requireNonNull(replayed.get(mutation.tableId())).count(mutation));
      }
      if (request.targets().willBeTruncated()) {
        requireRoom(
            merges, replayed.values().stream().mapToLong(each -> each.ownedBytes).sum(), task);
      }
      merges = List.of();
      inputs.clear();
      staged.clear();
    }
    // Told before and after, so that neither a crash nor a concurrent snapshot hides the import.
    staged.keySet().forEach(archive::noteImport);
    try {
      stage(merges, copy, task);
      if (later != null && !request.onlyVerify()) {
        damagedFiles += replay(later, replayed, task);
      }
      refuseDeletedRows(inputs); // more tombstones may have been purged meanwhile
      request.targets().confirm();
    } catch (IOException e) {
      staged.values().forEach(one -> tableFiles.discard(one.sstables()));
      throw e;
    }
    publish();
    staged.keySet().forEach(archive::noteImport);
    return new Imported(
        sources.stream().map(manifest -> manifest.origin().hostId()).toList(),
        absent(sources),
        List.copyOf(names),
        copiedFiles,
        rewrittenFiles,
        missingFiles,
        damagedFiles,
        bytes,
        List.copyOf(omissions));
  }

  /**
   * Verifies the checksums of all files, and removes damaged ones from the list.
   *
   * @return number of damaged files
   * @throws CorruptFileException when a file is damaged and damaged files must not be skipped
   */
  private int verify(List<ImportedFile> inputs, CheckedCopy copy) throws IOException {
    Queue<ImportedFile> damaged = new ConcurrentLinkedQueue<>();
    tableFiles
        .parallelism()
        .forEach(
            "imports",
            inputs,
            input -> {
              String problem =
                  request.exports().local() == null
                      ? copy.problem(() -> store.open(input.key()), input.file())
                      : damageOfBlocks(input, copy);
              if (problem != null && !request.skipDamaged()) {
                throw new CorruptFileException(Path.of(store.describe(input.key())), problem);
              }
              if (problem != null) {
                damaged.add(input);
              }
            });
    inputs.removeAll(damaged);
    return damaged.size();
  }

  /** A local file has no checksum of its own. Returns null if its blocks have no damage. */
  private @Nullable String damageOfBlocks(ImportedFile input, CheckedCopy copy) throws IOException {
    try {
      SSTable source = tableFiles.openElsewhere(store, input.key());
      try {
        Snapshots.verifyBlocks(source, tableFiles.pacer());
      } finally {
        source.release();
      }
      return null;
    } catch (CorruptFileException | NoSuchFileException e) {
      return FileFailure.describe(e);
    } finally {
      copy.advance(input.file().bytes());
    }
  }

  /** Fails if a file may have rows whose tombstones were purged. */
  private void refuseDeletedRows(List<ImportedFile> inputs) throws IOException {
    for (ImportedFile input : inputs) {
      long purgedMicros = input.purgedMicros().getAsLong();
      if (purgedMicros != Long.MIN_VALUE && oldestMicros(input) < purgedMicros) {
        throw deletedRowsCouldReturn();
      }
    }
  }

  private IOException deletedRowsCouldReturn() {
    return new IOException(
        "rows that were deleted after snapshot "
            + request.name()
            + " could come back: accept this with --merge, or use 'nodetool restore' with --as"
            + " for a copy, or with --replace to discard the present rows");
  }

  private long oldestMicros(ImportedFile input) throws IOException {
    return statistics(input).minTimestampMicros();
  }

  private SSTableStatistics statistics(ImportedFile input) throws IOException {
    SSTable source = tableFiles.openElsewhere(store, input.key());
    try {
      return source.statistics();
    } finally {
      source.release();
    }
  }

  private static List<UUID> absent(List<SnapshotManifest> sources) {
    TreeSet<UUID> absent = new TreeSet<>();
    sources.forEach(manifest -> absent.addAll(manifest.origin().hosts()));
    sources.forEach(manifest -> absent.remove(manifest.origin().hostId()));
    return List.copyOf(absent);
  }

  /**
   * Returns the tokens that no node owned, by table. They exist if rows moved between two
   * snapshots, and their rows are taken from all nodes.
   */
  private static Map<UUID, List<TokenRange>> unownedTokens(List<SnapshotManifest> sources) {
    Map<UUID, List<TokenRange>> tokens = new TreeMap<>();
    if (absent(sources).isEmpty()) {
      for (SnapshotManifest manifest : sources) {
        for (SavedTable table : manifest.tables()) {
          tokens.computeIfAbsent(table.id(), id -> new ArrayList<>()).addAll(table.owned());
        }
      }
      tokens.replaceAll((id, owned) -> TokenRange.complement(owned));
    }
    return tokens;
  }

  private void addInputs(
      SnapshotManifest.Origin origin,
      SavedTable table,
      List<TokenRange> current,
      List<ImportedFile> inputs)
      throws IOException {
    Target target = request.targets().of(origin, table.name());
    Table own = tableOf(target, table.name());
    List<TokenRange> owned = TokenRange.intersection(target.owned(), current);
    boolean isEmpty = isEmpty(own);
    for (DataFile file : table.files()) {
      if (!TokenRange.anyMeets(owned, file.minToken(), file.maxToken())) {
        continue;
      }
      if (file.missing()) {
        missingFiles++;
      } else {
        inputs.add(
            new ImportedFile(
                origin.hostId(),
                request.exports().fileKey(origin.hostId(), table, file),
                file,
                own,
                target.columns(),
                owned,
                () -> target.purged().belowMicros(origin, table, isEmpty)));
      }
    }
  }

  /** Returns the table of a target, which takes part in the import from now on. */
  private Table tableOf(Target target, String name) throws IOException {
    Table own = tables.get(target.id());
    if (own == null) {
      throw new IOException("table " + name + " was dropped, or could not be created");
    }
    omissions.addAll(target.omissions());
    staged.computeIfAbsent(
        own.id(),
        id -> new Staged(own, own.generation(), Collections.synchronizedList(new ArrayList<>())));
    return own;
  }

  private static boolean isEmpty(Table table) {
    Version present = table.version();
    return present.tables().isEmpty() && present.quarantined().isEmpty();
  }

  /** Writes the later writes of the owned tokens to new SSTables. Counts the damaged objects. */
  private int replay(WritesAfterSnapshot later, Map<UUID, Replayed> replayed, StorageTask task)
      throws IOException {
    long limitBytes = sharedBytes + BYTES_PER_TABLE * replayed.size();
    int damaged =
        later.read(
            task,
            request.skipDamaged(),
            mutation -> {
              Objects.requireNonNull(replayed.get(mutation.tableId())).put(mutation);
              if (replayedBytes > limitBytes) {
                // A table with few writes waits, so that it gets no tiny files.
                flush(replayed.values(), replayedBytes / replayed.size() / 2, task);
              }
            });
    flush(replayed.values(), 0, task);
    for (Replayed table : replayed.values()) {
      if (table.oldestMicros < table.purgedMicros.getAsLong()) {
        throw deletedRowsCouldReturn();
      }
    }
    return damaged;
  }

  private void flush(Collection<Replayed> replayed, long leastBytes, StorageTask task)
      throws IOException {
    for (Replayed table : replayed) {
      table.flush(leastBytes, task);
    }
  }

  /**
   * The later writes of a table. Its files are merged like the digits of a counter: 8 flushes give
   * one file, and 8 of these give one again. So long logs leave few open files.
   */
  private final class Replayed {
    private final Target target;
    private final Table table;
    private final LongSupplier purgedMicros;
    private @Nullable Memtable memtable;
    private long flushes;
    private long ownedBytes;
    private long oldestMicros = Long.MAX_VALUE;

    Replayed(SnapshotManifest.Origin origin, WritesAfterSnapshot.Written written)
        throws IOException {
      this.target = written.target();
      this.table = tableOf(target, written.name());
      boolean isEmpty = isEmpty(table);
      SavedTable source = new SavedTable(written.sourceId(), written.name(), List.of(), List.of());
      this.purgedMicros = () -> target.purged().belowMicros(origin, source, isEmpty);
    }

    void count(Mutation mutation) {
      if (TokenRange.anyContains(target.owned(), mutation.token())) {
        ownedBytes += mutation.bytes().length;
      }
    }

    void put(Mutation mutation) {
      if (TokenRange.anyContains(target.owned(), mutation.token())) {
        long before = memtable == null ? 0 : memtable.memoryBytes();
        memtable = memtable == null ? new Memtable() : memtable;
        memtable.put(mutation);
        replayedBytes += memtable.memoryBytes() - before;
      }
    }

    void flush(long leastBytes, StorageTask task) throws IOException {
      Memtable full = memtable;
      if (full == null || full.memoryBytes() < leastBytes) {
        return;
      }
      memtable = null;
      replayedBytes -= full.memoryBytes();
      full.freeze();
      oldestMicros = Math.min(oldestMicros, full.minTimestampMicros());
      tableFiles.requireSpace(table, full.memoryBytes());
      List<SSTable> made = Objects.requireNonNull(staged.get(table.id())).sstables();
      SSTableSeries out = tableFiles.newTables(table);
      if (made.addAll(
          convert(List.of(full.scanCursor()), out, target.columns(), target.owned(), task))) {
        flushes++;
        for (long digits = flushes; digits % MERGED_FILES == 0; digits /= MERGED_FILES) {
          merge(made.subList(made.size() - MERGED_FILES, made.size()), task);
        }
      }
    }

    /** Replaces the files in a list by one. It is never empty, because nothing is purged. */
    private void merge(List<SSTable> last, StorageTask task) throws IOException {
      List<SSTable> sources = List.copyOf(last);
      tableFiles.requireSpace(table, sources.stream().mapToLong(SSTable::fileBytes).sum());
      Runnable pace = tableFiles.pacer().beginBlocking();
      List<EntryCursor> cursors =
          sources.stream().map(source -> source.scanCursor(_ -> pace.run())).toList();
      List<SSTable> merged =
          convert(cursors, tableFiles.newTables(table), null, target.owned(), task);
      last.clear();
      last.addAll(merged);
      tableFiles.discard(sources);
    }
  }

  private void stage(List<ImportMerge> merges, CheckedCopy copy, StorageTask task)
      throws IOException {
    List<IoTask> parts = new ArrayList<>();
    Set<ImportMerge> withRows = ConcurrentHashMap.newKeySet();
    int threads = Integer.MAX_VALUE;
    long neededBytes = 0;
    for (ImportMerge merge : merges) {
      ImportedFile first = merge.files().getFirst();
      Table table = first.table();
      List<SSTable> made = Objects.requireNonNull(staged.get(table.id())).sstables();
      Path linked = linkable(first);
      if (linked != null) {
        made.add(
            tableFiles.adopt(
                table,
                path -> {
                  files.link(linked, path);
                  files.syncDirectory(table.directory());
                }));
        copy.advance(first.file().bytes());
        copiedFiles++;
      } else if (isCopied(merge)) {
        parts.add(() -> made.add(download(first, copy)));
        neededBytes += first.file().bytes();
        copiedFiles++;
      } else {
        for (ImportMerge.Share share : merge.shares()) {
          parts.add(() -> {
            if (made.addAll(share.write(task, copy))) {
              withRows.add(merge);
            }
          });
          neededBytes += share.copyBytes();
          threads = Math.min(threads, share.mostThreads());
        }
      }
      // Each part checks the space only for itself. Together they could fill the disk.
      threads = neededBytes > tableFiles.usableBytes(table.directory()) ? 1 : threads;
    }
    tableFiles.parallelism().forEach("imports", threads, parts, IoTask::run);
    rewrittenFiles = withRows.stream().mapToInt(merge -> merge.files().size()).sum();
  }

  private SSTable download(ImportedFile input, CheckedCopy copy) throws IOException {
    tableFiles.requireSpace(input.table(), input.file().bytes());
    return tableFiles.adopt(
        input.table(), path -> copy.download(store, input.key(), path, input.file()));
  }

  /** Returns the path of a local file that its table can take as it is; otherwise null. */
  private @Nullable Path linkable(ImportedFile input) throws IOException {
    Path local = request.exports().local();
    if (local == null || input.columns() != null) {
      return null;
    }
    SSTable source = tableFiles.openElsewhere(store, input.key());
    try {
      return source.hasEntriesIn(TokenRange.complement(input.owned()))
          ? null
          : local.resolve(input.key());
    } finally {
      source.release();
    }
  }

  private boolean isCopied(ImportMerge merge) throws IOException {
    ImportedFile first = merge.files().getFirst();
    // A table may forbid strong compression, for example until an upgrade is finalized.
    return merge.files().size() == 1
        && first.isWhole()
        && (first.table().settings().allowsStrongCompression()
            || !statistics(first).written().isStrong());
  }

  /**
   * Fails unless the rows will fit on the disk when their tables have been truncated.
   *
   * @param laterBytes the size of the later writes that this node owns
   */
  private void requireRoom(List<ImportMerge> merges, long laterBytes, StorageTask task)
      throws IOException {
    List<Table> replaced = staged.values().stream().map(Staged::table).toList();
    if (replaced.isEmpty()) {
      return;
    }
    long room = tableFiles.usableBytes(replaced.getFirst().directory());
    // After an earlier restore, the present files may be links to those of the auto snapshot.
    for (Table table : request.exports().local() == null ? replaced : List.<Table>of()) {
      List<SSTable> present = table.version().tables();
      room += present.stream().mapToLong(SSTable::fileBytes).sum();
      room -= tableFiles.pinned().bytesOf(present); // snapshots keep these
    }
    room -= room / SPARE_PARTS;
    long needed = laterBytes;
    long[] mostBytes = new long[merges.size()];
    for (int i = 0; i < mostBytes.length; i++) {
      mostBytes[i] = mostBytes(merges.get(i));
      needed += mostBytes[i];
    }
    for (int i = 0; i < mostBytes.length && needed > room; i++) {
      ImportMerge merge = merges.get(i);
      ImportedFile first = merge.files().getFirst();
      if (linkable(first) != null) {
        needed -= mostBytes[i];
      } else if (isCopied(merge)) {
        needed += first.file().bytes() - mostBytes[i];
      } else if (!request.targets().gainsIndexes(first.table().id())) {
        needed += merge.measureBytes(task) - mostBytes[i];
      }
    }
    if (needed > room) {
      throw new DiskFullException(
          ("the restored rows need %d bytes, but the disk has room for %d, even without the present"
                  + " rows. No table was emptied. Free some space, for example by clearing snapshots and auto snapshots")
              .formatted(needed, room),
          null);
    }
  }

  /** Estimates the size of a merge whose files have no row in common. It errs on the high side. */
  private long mostBytes(ImportMerge merge) throws IOException {
    long bytes = 0;
    for (ImportedFile input : merge.files()) {
      SSTableStatistics statistics = statistics(input);
      boolean grows = input.table().settings().isWeakerThan(statistics.written());
      bytes += Math.max(input.file().bytes(), grows ? statistics.dataBytes() : 0);
      // The table may have further indexes by now, whose postings repeat values and keys.
      bytes += 2L * input.table().indexes().size() * statistics.dataBytes();
    }
    return bytes;
  }

  /** Writes the owned rows to new SSTables of a table, with its columns. */
  private List<SSTable> convert(
      List<EntryCursor> rows,
      SSTableSeries out,
      @Nullable ColumnMapping columns,
      List<TokenRange> owned,
      StorageTask task)
      throws IOException {
    try {
      PartitionCopy copy =
          new PartitionCopy(rows, out, token -> TokenRange.anyContains(owned, token));
      copy.convertRows(columns);
      if (!copy.copy(task::isCancelled)) {
        task.failIfCancelled();
      }
      return out.finish();
    } finally {
      out.abandon();
    }
  }

  private void publish() throws IOException {
    for (Staged one : staged.values()) {
      for (SSTable sstable : one.sstables()) {
        tableFiles.unrepaired().expect(one.table().id(), sstable.statistics().minTimestampMicros());
      }
    }
    List<Staged> waiting = new ArrayList<>(staged.values());
    try {
      while (!waiting.isEmpty()) {
        Staged next = waiting.getFirst();
        for (SSTable sstable : next.sstables()) {
          tableFiles.unrepaired().add(next.table().id(), sstable.statistics().minTimestampMicros());
        }
        waiting.removeFirst();
        if (!next.table().replace(next.generation(), List.of(), next.sstables())) {
          tableFiles.discard(next.sstables());
          throw new IOException(
              next.table().directory() + " was truncated or dropped while it was imported to");
        }
        compaction.consider(next.table());
      }
    } finally {
      // A table whose manifest could not be stored owns its new SSTables. The others are deleted.
      waiting.forEach(one -> tableFiles.discard(one.sstables()));
    }
  }
}

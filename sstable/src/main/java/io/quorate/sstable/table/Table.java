package io.quorate.sstable.table;

import io.quorate.environment.FileSystem;
import io.quorate.environment.Histogram;
import io.quorate.environment.IoTask;
import io.quorate.sstable.file.PartitionSizes;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The settings and SSTables of one table. Readers use the current {@link Version}, which is
 * immutable and replaced as a whole. Flushes, compaction, truncation and quarantine create versions
 * on several background threads under a lock. No shard ever takes the lock.
 */
public final class Table {
  private final FileSystem files;
  private final UUID id;
  private final Path directory;
  private final ReentrantLock editing = new ReentrantLock();
  private boolean dropped;

  /**
   * New SSTables whose manifest could not be stored. The manifest may be on the disk all the same,
   * so the files are kept until a manifest without them is durable.
   */
  private final List<SSTable> undecided = new ArrayList<>();

  private volatile TableSettings settings;
  private volatile Version version;

  /** The secondary indexes. They are not stored, so there are none until the schema is known. */
  private volatile List<SecondaryIndex> indexes = List.of();

  /**
   * Number of truncations. The commit log stores it with each write, so that replay can skip writes
   * before a truncation.
   */
  private volatile int generation;

  /** The generation whose SSTables are hidden until a later one is published; -1 for none. */
  private volatile int hiddenGeneration = -1;

  private volatile int publishedGeneration;

  /** The reason why the damaged rows were not restored yet; null if none is known. */
  private volatile @Nullable String refillTrouble;

  private volatile Backlog backlog = Backlog.NONE;

  /** The runs above {@link Backlog#PACED} that flushes can have added. */
  private final AtomicInteger flushedRuns = new AtomicInteger();

  private final WriteThrottle throttle = new WriteThrottle();
  private final RequestSamples samples = new RequestSamples();

  /** The counters of each shard. */
  private final List<TableCounters> counters = new CopyOnWriteArrayList<>();

  /** The tokens for which SSTables of another node are on their way. */
  private final List<TokenRange> incoming = new CopyOnWriteArrayList<>();

  /** The outliers of a version, which are added up only once. */
  private record Summed(Version version, List<Outlier> outliers) {}

  private volatile Summed summed = new Summed(Version.EMPTY, List.of());

  public Table(FileSystem files, Path directory, TableManifest manifest, Version version) {
    this.files = files;
    this.id = manifest.tableId();
    this.directory = directory;
    this.generation = manifest.generation();
    this.settings = manifest.settings();
    this.version = version;
  }

  public UUID id() {
    return id;
  }

  public Path directory() {
    return directory;
  }

  public TableSettings settings() {
    return settings;
  }

  public Version version() {
    return version;
  }

  public List<SecondaryIndex> indexes() {
    return indexes;
  }

  public @Nullable SecondaryIndex index(String signature) {
    for (SecondaryIndex index : indexes) {
      if (index.signature().equals(signature)) {
        return index;
      }
    }
    return null;
  }

  public void changeIndexes(List<SecondaryIndex> next) {
    indexes = List.copyOf(next);
  }

  /** Returns whether an SSTable was written without one of the secondary indexes. */
  public boolean lacksIndex(SSTable sstable) {
    return indexes.stream().anyMatch(index -> !sstable.indexes().contains(index.signature()));
  }

  public int generation() {
    return generation;
  }

  public Backlog backlog() {
    return backlog;
  }

  public void noteBacklog(Backlog counted) {
    backlog = counted;
    flushedRuns.accumulateAndGet(Math.max(0, counted.runs() - Backlog.PACED) + 1, Math::min);
  }

  /**
   * Returns the backlog that sets the pace of ordinary writes. Above {@link Backlog#PACED}, it
   * grows only by one run with each flush. A stream adds dozens of runs at once, which one merge
   * removes.
   */
  public Backlog backlogOfWrites() {
    Backlog all = backlog;
    int most = Backlog.PACED + flushedRuns.get();
    return all.runs() <= most || all.isOfGarbage()
        ? all
        : new Backlog(most, false, all.pacesWrites());
  }

  public WriteThrottle throttle() {
    return throttle;
  }

  /** Creates the counters of a shard. */
  public TableCounters newCounters() {
    TableCounters added = new TableCounters(samples);
    counters.add(added);
    return added;
  }

  public TableUse use() {
    return new TableUse(
        id,
        version.fileBytes(),
        sum(TableCounters::writes),
        sum(TableCounters::reads),
        sum(TableCounters::scans),
        sum(TableCounters::sstablesRead),
        sum(TableCounters::deletedRowsRead),
        sum(TableCounters::tombstoneReads));
  }

  public TableHistograms histograms() {
    Histogram bytes = Histogram.EMPTY;
    Histogram cells = Histogram.EMPTY;
    for (SSTable sstable : version.tables()) {
      PartitionSizes sizes = sstable.statistics().partitionSizes();
      bytes = bytes.plus(sizes.bytes());
      cells = cells.plus(sizes.cells());
    }
    return new TableHistograms(
        samples.readMicros(), samples.writeMicros(), samples.sstablesPerRead(), bytes, cells);
  }

  /** Returns the outliers of all SSTables together. */
  public List<Outlier> outliers() {
    Version now = version;
    Summed known = summed;
    if (!known.version.equals(now)) {
      known =
          new Summed(
              now,
              Outlier.sum(
                  now.tables().stream().flatMap(each -> each.statistics().outliers().stream())));
      summed = known;
    }
    return known.outliers;
  }

  private long sum(ToLongFunction<TableCounters> count) {
    return counters.stream().mapToLong(count).sum();
  }

  public Path pathOf(long number) {
    return directory.resolve(number + ".sst");
  }

  /** The failure of a read that needs a quarantined SSTable. */
  public ReadFailure refusal(TableManifest.Listed aside) {
    String trouble = refillTrouble;
    return new ReadFailure(
        ReadFailure.Reason.DAMAGED,
        (aside.isOfDamagedLog()
                ? directory + " may lack writes, because the commit log was damaged"
                : pathOf(aside.number()) + " is damaged and was put aside")
            + (trouble == null ? "" : ". Its refill cannot continue: " + trouble));
  }

  /** Adds a reason to each {@link #refusal}, until the damaged rows have been restored. */
  public void explainDamage(String trouble) {
    refillTrouble = trouble;
  }

  /** Returns the reason of {@link #explainDamage}; null if there is none, or no damage is left. */
  public @Nullable String refillTrouble() {
    return version.quarantined().isEmpty() ? null : refillTrouble;
  }

  /**
   * Refuses all reads, as for a quarantined SSTable, because the commit log has lost writes.
   *
   * @param number an unused number of an SSTable
   */
  public void noteLostWrites(long number) throws IOException {
    edit(() -> publish(version.quarantining(List.of(TableManifest.Listed.ofDamagedLog(number)))));
  }

  /**
   * Replaces SSTables by new ones: durably first, then for all readers.
   *
   * @param expectedGeneration the generation of the table when the new SSTables were begun
   * @return false when the table was truncated or dropped in the meantime; nothing was changed
   */
  public boolean replace(int expectedGeneration, List<SSTable> removed, List<SSTable> added)
      throws IOException {
    return editIf(
        () -> generation == expectedGeneration && (removed.isEmpty() || version.hasAll(removed)),
        () -> publishNew(version.with(removed, added), added));
  }

  /**
   * Adds the result of a flush: durably first, then for all readers.
   *
   * @param setAside the tokens whose writes are in the quarantine
   * @return false when the table was truncated or dropped in the meantime; nothing was changed
   */
  public boolean addFlushed(
      int expectedGeneration, List<SSTable> added, List<TableManifest.Listed> setAside)
      throws IOException {
    return editIf(
        () -> generation == expectedGeneration,
        () -> {
          publishNew(version.with(List.of(), added).quarantining(setAside), added);
          flushedRuns.incrementAndGet();
        });
  }

  /**
   * Moves an SSTable to another level without rewriting it; false when the table does not have it
   * any more.
   */
  public boolean move(SSTable sstable, int level) throws IOException {
    return editIf(
        () -> version.tables().contains(sstable),
        () -> {
          int before = sstable.level();
          sstable.moveTo(level);
          try {
            publish(version);
          } catch (IOException e) {
            sstable.moveTo(before);
            throw e;
          }
        });
  }

  /** Removes a damaged SSTable from the table; false when the table does not have it any more. */
  public boolean quarantine(SSTable damaged) throws IOException {
    return editIf(
        () -> version.tables().contains(damaged), () -> publish(version.quarantining(damaged)));
  }

  /**
   * Replaces a damaged SSTable by SSTables with its readable rows.
   *
   * @param damaged null when it is quarantined already
   * @param lost the token ranges that stay quarantined
   * @return false when the table was truncated or dropped, or the SSTable quarantined, in the
   *     meantime; nothing was changed
   */
  public boolean salvage(
      int expectedGeneration,
      @Nullable SSTable damaged,
      long number,
      List<SSTable> added,
      List<TableManifest.Listed> lost)
      throws IOException {
    BooleanSupplier isThere =
        () ->
            damaged == null
                ? version.quarantinedNumbers().contains(number)
                : version.tables().contains(damaged);
    return editIf(
        () -> generation == expectedGeneration && isThere.getAsBoolean(),
        () -> publishNew(version.salvaging(number, added, lost), added));
  }

  /**
   * Removes quarantined SSTables from the manifest. Called when their data was fetched again.
   *
   * @param numbers their numbers. Others that were damaged meanwhile stay
   * @param keptTokens the tokens that stay quarantined
   */
  public void forgetQuarantined(Set<Long> numbers, List<TokenRange> keptTokens) throws IOException {
    edit(() -> {
      publish(version.narrowing(numbers, keptTokens));
      refillTrouble = null;
    });
  }

  public void changeSettings(TableSettings next) throws IOException {
    edit(() -> {
      settings = next;
      publish(version);
    });
  }

  /** Hides the SSTables from reads. Without the memtables, they would show outdated values. */
  public void beginTruncation() {
    hiddenGeneration = generation;
  }

  /** Returns the SSTables for the read of a client. */
  public Version visibleVersion() {
    return hiddenGeneration >= publishedGeneration ? Version.EMPTY : version;
  }

  /** Begins a new generation without SSTables; returns the SSTables of the old one. */
  public List<SSTable> truncate() throws IOException {
    editing.lock();
    try {
      List<SSTable> removed = version.tables();
      int next = generation + 1;
      // Also when the manifest cannot be stored, since the shards use the new generation already.
      generation = next;
      publish(Version.EMPTY);
      return removed;
    } finally {
      editing.unlock();
    }
  }

  /** Marks the table as dropped; returns its SSTables. */
  public List<SSTable> drop() throws IOException {
    editing.lock();
    try {
      dropped = true;
      List<SSTable> removed = version.tables();
      version = Version.EMPTY;
      TableDirectory.markDropped(files, directory);
      return removed;
    } finally {
      editing.unlock();
    }
  }

  /** Returns the current SSTables, with a reference to each. The caller must release them. */
  public List<SSTable> retainAll() {
    return retainVersion().tables();
  }

  /** Like {@link #retainAll}, and tells which SSTables were damaged at the same moment. */
  public Version retainVersion() {
    editing.lock();
    try {
      version.tables().forEach(SSTable::retain);
      return version;
    } finally {
      editing.unlock();
    }
  }

  /**
   * Keeps the tombstones of some tokens until {@link #releaseTombstones} is called. SSTables of
   * another node are on their way, and may have the data that these tombstones delete.
   */
  public void keepTombstones(TokenRange tokens) {
    incoming.add(tokens);
  }

  public void releaseTombstones(TokenRange tokens) {
    incoming.remove(tokens);
  }

  /** Returns the tokens whose tombstones must not be purged now. */
  public List<TokenRange> keptTombstones() {
    return List.copyOf(incoming);
  }

  private void edit(IoTask change) throws IOException {
    editing.lock();
    try {
      change.run();
    } finally {
      editing.unlock();
    }
  }

  /** Makes a change under the lock, if the table is not dropped and a condition holds. */
  private boolean editIf(BooleanSupplier condition, IoTask change) throws IOException {
    editing.lock();
    try {
      if (dropped || !condition.getAsBoolean()) {
        return false;
      }
      change.run();
      return true;
    } finally {
      editing.unlock();
    }
  }

  /** Publishes a version that contains new SSTables. */
  private void publishNew(Version next, List<SSTable> added) throws IOException {
    try {
      publish(next);
    } catch (IOException e) {
      undecided.addAll(added);
      throw e;
    }
  }

  private void publish(Version next) throws IOException {
    new TableManifest(id, settings, generation, next.listed()).store(files, directory);
    version = next;
    if (next.quarantined().isEmpty()) {
      refillTrouble = null;
    }
    publishedGeneration = generation;
    List<SSTable> notTaken = List.copyOf(undecided);
    undecided.clear();
    for (SSTable sstable : notTaken) {
      sstable.obsolete();
      sstable.release();
    }
  }
}

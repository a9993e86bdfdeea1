package io.quorate.sstable.compaction;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.memtable.OldestWrites;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.ErasedCells;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionPlan;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.PurgeLimit;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TokenCuts;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces SSTables by new ones without purgeable tombstones and unwanted rows. Each block is
 * verified when it is read, so that damage is not copied.
 *
 * <p>A large stage is cut into token ranges, which <em>subcompactions</em> write at the same time,
 * as in RocksDB. Their SSTables form one sorted run, and enter the table together.
 */
final class RewriteJob extends CompactionJob {
  /** The share by which a {@link GarbageSample} may be too high. */
  private static final double SAMPLE_ERROR = 0.02;

  private final Compaction compaction;
  private final TableFiles files;

  /** The parts that have not been written completely. */
  private final ArrayDeque<Part> parts;

  /** The new SSTables of the other parts, until the table has them. */
  private final List<SSTable> written = new ArrayList<>();

  /** The inputs that {@link #written} replaces. */
  private final List<SSTable> replaced = new ArrayList<>();

  /** True for a merge. Each of its parts is a stage; other jobs have only one stage. */
  private final boolean isMerge;

  private final boolean isMajor;
  private final long plannedSeconds;

  /** The expected size of the result, as a share of the inputs. */
  private double keptShare = 1;

  private volatile long spaceBytes;
  private boolean hasNextStage;

  /** The jobs that write the present stage; empty if this job does. */
  private final List<RewriteJob> subcompactions = new ArrayList<>();

  /** The job of which this one is a subcompaction, or else this job. */
  private RewriteJob whole = this;

  /** The size of all jobs of the request, if these can run at the same time. */
  private long requestBytes;

  /** Null if only purged data is left out. */
  private final @Nullable LeftOut leftOut;

  private PurgeRule.Horizon received = PurgeRule.Horizon.of(Purge.NONE);
  private LongFunction<Purge> purge = token -> Purge.NONE;
  private @Nullable PartitionCopy copy;
  private boolean consultsWindows;
  private @Nullable Supplier<OtherWindows> otherWindows;

  /** Null unless this is a dry run. */
  private @Nullable DoubleConsumer onMeasured;

  /** True when the first strong SSTable of a merge has chosen the dictionary for all others. */
  private volatile boolean isDictionaryChosen;

  private @Nullable CompressionDictionary dictionary;

  /** All SSTables of the table when the stage began. */
  private List<SSTable> present = List.of();

  /**
   * The data that is left out although it was not purged, by the token of its partition.
   *
   * @param rows the slices of whole rows; null for none
   */
  record LeftOut(LongFunction<Purge> old, @Nullable LongFunction<List<Slice>> rows) {}

  /** SSTables that are merged, and the writer of the result. */
  private record Part(MergeStage stage, SSTableSeries out) {}

  /**
   * Merges SSTables, and purges tombstones.
   *
   * @param stages the inputs of the plan, divided
   * @param fragmentBytes the size at which the result is cut, unless the plan cuts it earlier
   * @param writtenSeconds the time that marks the run of the result
   */
  static RewriteJob merging(
      Compaction compaction,
      Table table,
      List<MergeStage> stages,
      CompactionPlan plan,
      long fragmentBytes,
      long writtenSeconds,
      StorageTask task) {
    TableFiles files = compaction.files();
    List<Part> parts = new ArrayList<>();
    for (MergeStage stage : stages) {
      long bytes = Math.min(plan.outputBytes(), stage.outputBytes(fragmentBytes));
      parts.add(
          new Part(
              stage,
              files.newTables(table, plan.level(), plan.boundaries(), bytes, writtenSeconds)));
    }
    RewriteJob job = new RewriteJob(compaction, table, parts, true, null, task);
    job.reading = stages.getFirst().inputs();
    return job;
  }

  /**
   * Rewrites each SSTable alone, on its level, without purging.
   *
   * @param leftOut null if all data is kept
   */
  static List<CompactionJob> ofEach(
      Compaction compaction,
      Table table,
      List<SSTable> inputs,
      @Nullable LeftOut leftOut,
      StorageTask task) {
    List<CompactionJob> jobs = new ArrayList<>();
    long allBytes = bytes(inputs);
    for (List<SSTable> group : groups(compaction, inputs)) {
      List<Part> parts = new ArrayList<>();
      for (SSTable input : group) {
        SSTableSeries out = compaction.files().newTables(table, input);
        parts.add(new Part(MergeStage.whole(List.of(input)), out));
      }
      RewriteJob job = new RewriteJob(compaction, table, parts, false, leftOut, task);
      job.requestBytes = allBytes;
      jobs.add(job);
    }
    return jobs;
  }

  /**
   * @param isMerge whether the parts are stages, in which expired values become tombstones and
   *     tombstones are purged
   */
  private RewriteJob(
      Compaction compaction,
      Table table,
      List<Part> parts,
      boolean isMerge,
      @Nullable LeftOut leftOut,
      StorageTask task) {
    super(table, parts.stream().flatMap(part -> part.stage.replaced().stream()).toList(), task);
    this.compaction = compaction;
    this.files = compaction.files();
    this.parts = new ArrayDeque<>(parts);
    this.isMerge = isMerge;
    this.isMajor = task.kind() == StorageTask.Kind.MAJOR_COMPACTION;
    this.plannedSeconds = compaction.nowSeconds();
    this.leftOut = leftOut;
    this.spaceBytes = peakBytes();
  }

  /** Lets a merge consult the {@link OtherWindows}. */
  RewriteJob consultingWindows() {
    consultsWindows = true;
    return this;
  }

  /**
   * Makes a merge in one stage a dry run, which writes and replaces nothing.
   *
   * @param result gets the share of the data that the merge would leave out, on the job's thread
   */
  RewriteJob measuring(DoubleConsumer result) {
    onMeasured = result;
    parts.element().out.onlyCount();
    spaceBytes = 0;
    return this;
  }

  @Override
  boolean isDryRun() {
    return onMeasured != null;
  }

  /** The tombstones of a window can be purged only when the older windows have been rewritten. */
  @Override
  boolean followsEarlierJobs() {
    return isMajor && CompactionSettings.hasTimeWindows(table.settings().compaction().options());
  }

  /** Lowers the estimate of the disk space, because a share of the inputs is garbage. */
  void expectGarbage(double share) {
    keptShare = Math.min(1, 1 - share + SAMPLE_ERROR);
    spaceBytes = peakBytes();
  }

  @Override
  long spaceBytes() {
    return spaceBytes;
  }

  /** Adds up the new SSTables, less the inputs that earlier stages have freed. */
  private long peakBytes() {
    long peak = 0;
    long taken = 0;
    for (Part part : parts) {
      List<SSTable> old = part.stage.replaced();
      taken += expectedBytes(part.stage);
      peak = Math.max(peak, taken);
      taken -= isMerge ? bytes(old) - files.pinned().bytesOf(old) : 0;
    }
    return peak + (isUrgent() ? 0 : files.lastSpace().marginBytes(pinnedBytes()));
  }

  @Override
  long pinnedBytes() {
    return parts.stream().mapToLong(part -> files.pinned().bytesOf(part.stage.replaced())).sum();
  }

  @Override
  boolean hasNextStage() {
    return hasNextStage;
  }

  @Override
  void nextStage() {
    hasNextStage = false;
    reading = parts.element().stage.inputs();
    spaceBytes = peakBytes();
  }

  /** The rest of the merge has found room before, unless a snapshot has pinned its inputs since. */
  @Override
  long leastSpaceBytes() {
    return pinnedBytes() > 0 ? spaceBytes : expectedBytes(parts.element().stage);
  }

  @Override
  long firstTokenLeft() {
    if (parts.isEmpty()) {
      return Long.MIN_VALUE;
    }
    long first = inputs.stream().mapToLong(input -> input.tokens().first()).min().orElseThrow();
    return Math.max(first, parts.element().stage.tokens().first());
  }

  /**
   * Estimates the size of a stage's result. It grows if the table has a weaker compression now than
   * the inputs, at most to the size before compression.
   */
  private long expectedBytes(MergeStage stage) {
    double grownBytes = 0;
    for (SSTable input : stage.inputs()) {
      SSTableStatistics statistics = input.statistics();
      boolean grows = table.settings().isWeakerThan(statistics.written());
      grownBytes += Math.max(input.fileBytes(), grows ? statistics.dataBytes() : 0);
    }
    return (long) (stage.bytes() * keptShare * grownBytes / Math.max(1, bytes(stage.inputs())));
  }

  @Override
  List<Long> currentFileNumbers() {
    return parts.element().stage.inputs().stream().map(SSTable::number).toList();
  }

  @Override
  void prepare() {
    if (isMerge) {
      received = compaction.horizon(table);
    }
  }

  @Override
  List<CompactionJob> divide(int mostThreads) {
    if (mostThreads == 1 || isDryRun() || (!isMerge && parts.size() > 1)) {
      return List.of(this);
    }
    Part part = parts.element();
    MergeStage stage = part.stage;
    // Small SSTables would not count as one run, and would be merged again for ever.
    long leastBytes =
        Math.max(
            files.leastDividedBytes(bytes(table.version().tables())),
            Math.max(requestBytes / 64, Math.min(files.lastSpace().leastFragmentBytes(), 1 << 20)));
    List<TokenRange> ranges =
        TokenCuts.divide(stage.inputs(), List.of(stage.tokens()), mostThreads, leastBytes);
    if (ranges.size() == 1) {
      return List.of(this);
    }
    for (TokenRange range : ranges) {
      List<SSTable> read =
          stage.inputs().stream().filter(input -> input.spans(List.of(range))).toList();
      Part share = new Part(new MergeStage(range, read, List.of(), 0), part.out.another());
      RewriteJob sub = new RewriteJob(compaction, table, List.of(share), isMerge, leftOut, task);
      sub.whole = this;
      subcompactions.add(sub);
    }
    return List.copyOf(subcompactions);
  }

  /**
   * Selects the tombstones of a token that are purged. Every replica must have received them
   * ({@link PurgeRule}), and they must be older than all data that stays after this stage ({@link
   * PurgeLimit}).
   */
  @Override
  void begin(OldestWrites.Union unflushed, List<SSTable> current) {
    present = current;
    if (isMerge) {
      List<SSTable> others = new ArrayList<>(current);
      others.removeAll(new HashSet<>(parts.element().stage.replaced()));
      purge = purgeBeside(List.copyOf(others), unflushed);
      List<SSTable> windows =
          OtherWindows.of(table, inputs, others).stream()
              .filter(each -> !compaction.isSetAside(each.number()))
              .toList();
      others.removeAll(new HashSet<>(windows));
      LongFunction<Purge> ofWindows = purgeBeside(others, unflushed);
      otherWindows =
          windows.isEmpty() || !consultsWindows
              ? null
              : () -> new OtherWindows(reading, windows, ofWindows);
    }
  }

  private LongFunction<Purge> purgeBeside(List<SSTable> others, OldestWrites.Union unflushed) {
    Version version = table.version();
    PurgeLimit purgeLimit = compaction.purgeLimit();
    long oldestSeconds =
        reading.stream()
            .mapToLong(input -> input.statistics().minLocalSeconds())
            .min()
            .orElse(Long.MAX_VALUE);
    return token -> {
      Purge here = received.at(token);
      if (here.beforeSeconds() <= oldestSeconds) {
        // All data here is newer, so the filters of the other SSTables need not be searched.
        return Purge.NONE;
      }
      try {
        long below =
            version.isDamagedAt(token)
                ? Long.MIN_VALUE
                : purgeLimit.leastTimestampMicros(
                    token, unflushed.leastMicrosAt(token), others, here.beforeSeconds());
        (table.settings().compaction().purgesByAge()
                ? IrreversibleStep.PURGE_BY_AGE
                : IrreversibleStep.PURGE)
            .reachedIf(() -> below > Long.MIN_VALUE);
        return here.below(below);
      } catch (IOException e) {
        throw new UncheckedIOException(e); // a filter of another SSTable is unreadable
      }
    };
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    Part part = parts.element();
    PartitionCopy begun = copy;
    if (begun == null) {
      List<EntryCursor> sources =
          part.stage.inputs().stream().map(input -> input.scanCursor(this::read)).toList();
      whole.chooseCompression(part.out, this::read);
      begun = new PartitionCopy(sources, part.out, _ -> true);
      begun.purge(
          expirySeconds(part), leftOut == null ? whole.purge : leftOut.old, leftOut != null);
      begun.leaveOutRows(leftOut == null ? null : leftOut.rows);
      begun.erase(erasedIn(part.stage.inputs()));
      begun.limitTo(part.stage.tokens());
      if (whole.otherWindows != null) {
        begun.consult(whole.otherWindows.get());
      }
      copy = begun;
    }
    boolean isCopied;
    try {
      isCopied = begun.copy(pause);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (isCopied && onMeasured != null) {
      long dataBytes = inputs.stream().mapToLong(input -> input.statistics().dataBytes()).sum();
      onMeasured.accept(1 - (double) part.out.dataBytes() / dataBytes);
    } else if (isCopied) {
      written.addAll(part.out.finish());
      replaced.addAll(parts.remove().stage.replaced());
      copy = null;
    }
    return isCopied && (isMerge || parts.isEmpty());
  }

  private ErasedCells erasedIn(List<SSTable> sources) {
    LongStream least = sources.stream().mapToLong(each -> each.statistics().minTimestampMicros());
    return files.erasedCells(table.id()).since(least.min().orElse(Long.MAX_VALUE));
  }

  /** An administrator's compaction gives the smallest result, with a new dictionary. */
  private void chooseCompression(SSTableSeries out, IntConsumer bytesRead) {
    long now = compaction.nowSeconds();
    StrongCompression rules = compaction.maintenance().options().strong();
    List<SSTable> sources = parts.element().stage.inputs();
    // The estimate of the disk space counts on strong inputs staying strong.
    boolean isHurried =
        table.backlog().pacesWrites()
            && !files.lastSpace().isHalfFullWith(0)
            && sources.stream().noneMatch(SSTable::isStrong);
    if (isDictionaryChosen || isMajor || (rules.suits(sources, now) && !isHurried)) {
      long after = isMajor ? plannedSeconds : now - StrongCompression.REUSE_SECONDS;
      out.compressStrongly(() -> {
        synchronized (this) {
          if (!isDictionaryChosen) {
            dictionary = rules.dictionary(sources, present, after, now, bytesRead);
            isDictionaryChosen = isMerge || !subcompactions.isEmpty();
          }
          return dictionary;
        }
      });
    }
  }

  /** Returns the time up to which values become tombstones; "never" if no value has expired. */
  private long expirySeconds(Part part) {
    long now = compaction.confirmedSeconds();
    boolean mayHaveExpired =
        part.stage.inputs().stream().anyMatch(input -> input.statistics().minLocalSeconds() <= now);
    IrreversibleStep.EXPIRY_IN_COMPACTION.reachedIf(() ->
        isMerge
            && part.stage.inputs().stream()
                .map(SSTable::statistics)
                .anyMatch(
                    each -> each.expiries().expiringBytes() > 0 && each.minLocalSeconds() <= now));
    return isMerge && mayHaveExpired ? now : RowMerger.NEVER_SECONDS;
  }

  @Override
  void complete() throws IOException {
    if (!subcompactions.isEmpty()) {
      subcompactions.forEach(sub -> written.addAll(sub.written));
      subcompactions.clear();
      replaced.addAll(parts.remove().stage.replaced());
    }
    IrreversibleStep.COMPACTED_SSTABLES.reached();
    // Later stages delete inputs with rows of this one, so none may follow if it had no effect.
    hasNextStage = replace(files, List.copyOf(replaced), written) && !parts.isEmpty();
    replaced.clear();
  }

  @Override
  void abandon() throws IOException {
    if (!subcompactions.isEmpty()) {
      try {
        subcompactions.removeLast().abandon();
      } finally {
        abandon(); // the others
      }
    }
    files.discard(written);
    written.clear();
    if (!parts.isEmpty()) {
      parts.element().out.abandon();
    }
  }

  @Override
  boolean isUrgent() {
    return leftOut != null && !table.version().quarantined().isEmpty();
  }
}

package io.quorate.sstable.maintenance;

import io.quorate.sstable.compaction.CompactionPlan;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.PurgeLimit;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replaces SSTables by new ones without purgeable tombstones and unwanted rows. Each block is
 * verified when it is read, so that damage is not copied.
 */
final class RewriteJob extends CompactionJob {
  private final Compaction compaction;
  private final TableFiles files;

  /** The parts that have not been written completely. */
  private final ArrayDeque<Part> parts;

  /** The new SSTables of the other parts, until the table has them. */
  private final List<SSTable> written = new ArrayList<>();

  private final boolean purging;
  private final boolean isMajor;
  private final long plannedSeconds;

  /** Null if only purged data is left out. */
  private final @Nullable LeftOut leftOut;

  private PurgeRule.Horizon received = PurgeRule.Horizon.of(Purge.NONE);
  private LongFunction<Purge> purge = token -> Purge.NONE;
  private @Nullable PartitionCopy copy;

  /** All SSTables of the table when the job began. */
  private List<SSTable> present = List.of();

  /**
   * The data that is left out although it was not purged, by the token of its partition.
   *
   * @param rows the slices of whole rows; null for none
   */
  record LeftOut(LongFunction<Purge> old, @Nullable LongFunction<List<Slice>> rows) {}

  /** SSTables that are merged, and the writer of the result. */
  private record Part(List<SSTable> inputs, SSTableSeries out) {}

  /** Merges SSTables, and purges tombstones. The candidates of the plan stand for the inputs. */
  static RewriteJob merging(
      Compaction compaction,
      Table table,
      List<SSTable> inputs,
      CompactionPlan plan,
      StorageTask task) {
    SSTableSeries out =
        compaction.files().newTables(table, plan.level(), plan.boundaries(), plan.outputBytes());
    return new RewriteJob(compaction, table, List.of(new Part(inputs, out)), true, null, task);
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
    for (List<SSTable> group : groups(compaction, inputs)) {
      List<Part> parts = new ArrayList<>();
      for (SSTable input : group) {
        SSTableSeries out =
            compaction.files().newTables(table, input.level(), List.of(), Long.MAX_VALUE);
        parts.add(new Part(List.of(input), out));
      }
      jobs.add(new RewriteJob(compaction, table, parts, false, leftOut, task));
    }
    return jobs;
  }

  /**
   * @param purging whether expired values become tombstones and tombstones are purged
   */
  private RewriteJob(
      Compaction compaction,
      Table table,
      List<Part> parts,
      boolean purging,
      @Nullable LeftOut leftOut,
      StorageTask task) {
    super(table, parts.stream().flatMap(part -> part.inputs.stream()).toList(), task);
    this.compaction = compaction;
    this.files = compaction.files();
    this.parts = new ArrayDeque<>(parts);
    this.purging = purging;
    this.isMajor = task.kind() == StorageTask.Kind.MAJOR_COMPACTION;
    this.plannedSeconds = compaction.nowSeconds();
    this.leftOut = leftOut;
  }

  @Override
  List<Long> currentFileNumbers() {
    return parts.element().inputs.stream().map(SSTable::number).toList();
  }

  @Override
  void prepare() {
    if (purging) {
      received = compaction.horizon(table);
    }
  }

  /**
   * Selects the tombstones of a token that are purged. Every replica must have received them
   * ({@link PurgeRule}), and they must be older than all data outside the job ({@link PurgeLimit}).
   */
  @Override
  void begin(long leastTimestampMicros, List<SSTable> current) {
    present = current;
    if (purging) {
      List<SSTable> others = new ArrayList<>(current);
      others.removeAll(new HashSet<>(inputs));
      Version version = table.version();
      PurgeLimit purgeLimit = compaction.purgeLimit();
      long oldestSeconds =
          inputs.stream()
              .mapToLong(input -> input.statistics().minLocalSeconds())
              .min()
              .orElse(Long.MAX_VALUE);
      purge =
          token -> {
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
                          token, leastTimestampMicros, others, here.beforeSeconds());
              return here.below(below);
            } catch (IOException e) {
              throw new UncheckedIOException(e); // a filter of another SSTable is unreadable
            }
          };
    }
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    Part part = parts.element();
    PartitionCopy begun = copy;
    if (begun == null) {
      List<EntryCursor> sources =
          part.inputs.stream().map(input -> input.scanCursor(this::read)).toList();
      chooseCompression(part);
      begun =
          new PartitionCopy(
              sources,
              part.out,
              expirySeconds(part),
              leftOut == null ? purge : leftOut.old,
              token -> true,
              leftOut != null);
      begun.leaveOutRows(leftOut == null ? null : leftOut.rows);
      copy = begun;
    }
    boolean isCopied;
    try {
      isCopied = begun.copy(pause);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (isCopied) {
      written.addAll(part.out.finish());
      parts.remove();
      copy = null;
    }
    return parts.isEmpty();
  }

  /** An administrator's compaction gives the smallest result, with a new dictionary. */
  private void chooseCompression(Part part) {
    long now = compaction.nowSeconds();
    StrongCompression rules = compaction.maintenance().options().strong();
    if (isMajor || rules.suits(part.inputs, now)) {
      long after = isMajor ? plannedSeconds : now - StrongCompression.REUSE_SECONDS;
      part.out.compressStrongly(
          () -> rules.dictionary(part.inputs, present, after, now, this::read));
    }
  }

  /** Returns the time up to which values become tombstones; "never" if no value has expired. */
  private long expirySeconds(Part part) {
    long now = compaction.nowSeconds();
    boolean mayHaveExpired =
        part.inputs.stream().anyMatch(input -> input.statistics().minLocalSeconds() <= now);
    return purging && mayHaveExpired ? now : RowMerger.NEVER_SECONDS;
  }

  @Override
  void complete() throws IOException {
    List<SSTable> added = List.copyOf(written);
    written.clear();
    writtenBytes = files.replace(table, generation, inputs, added);
  }

  @Override
  void abandon() throws IOException {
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

package io.quorate.sstable;

import io.quorate.sstable.compaction.CompactionPlan;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowMerger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces SSTables by new ones without purgeable tombstones and unwanted rows. Each block is
 * verified when it is read, so that damage is not copied.
 */
final class RewriteJob extends CompactionJob {
  private final StorageEngine engine;
  private final int generation;
  private final SSTableSeries out;
  private final boolean purging;
  private final LongPredicate keeps;

  /** The data that is left out although it was not purged; null if there is none. */
  private final @Nullable LongFunction<Purge> leftOut;

  private PurgeRule.Horizon received = PurgeRule.Horizon.of(Purge.NONE);
  private LongFunction<Purge> purge = token -> Purge.NONE;
  private @Nullable PartitionCopy copy;
  private long writtenBytes;

  /**
   * Leaves out some of the data in an SSTable.
   *
   * @param leftOut selects the data, by the token of its partition
   */
  static RewriteJob without(
      LongFunction<Purge> leftOut,
      StorageEngine engine,
      Table table,
      SSTable input,
      StorageTask task) {
    return new RewriteJob(
        engine, table, List.of(input), alone(input), false, token -> true, leftOut, task);
  }

  /** A plan that rewrites an SSTable on its level. */
  static CompactionPlan alone(SSTable input) {
    return new CompactionPlan(List.of(), input.level(), List.of(), Long.MAX_VALUE, false);
  }

  /**
   * @param plan its candidates stand for {@code inputs}
   * @param purging whether expired values become tombstones and tombstones are purged
   * @param keeps selects the tokens whose rows are kept
   */
  RewriteJob(
      StorageEngine engine,
      Table table,
      List<SSTable> inputs,
      CompactionPlan plan,
      boolean purging,
      LongPredicate keeps,
      StorageTask task) {
    this(engine, table, inputs, plan, purging, keeps, null, task);
  }

  private RewriteJob(
      StorageEngine engine,
      Table table,
      List<SSTable> inputs,
      CompactionPlan plan,
      boolean purging,
      LongPredicate keeps,
      @Nullable LongFunction<Purge> leftOut,
      StorageTask task) {
    super(table, inputs, task);
    this.engine = engine;
    this.generation = table.generation();
    this.out = engine.newTables(table, plan.level(), plan.boundaries(), plan.outputBytes());
    this.purging = purging;
    this.keeps = keeps;
    this.leftOut = leftOut;
  }

  @Override
  void prepare() {
    if (purging) {
      received = engine.purgeRule().horizon(table.id(), table.settings(), engine.nowSeconds());
    }
  }

  /**
   * Selects the tombstones of a token that are purged. Every replica must have received them
   * ({@link PurgeRule}), and they must be older than all data outside the job ({@link PurgeLimit}).
   */
  @Override
  void begin(long leastTimestampMicros, List<SSTable> current) {
    if (purging) {
      List<SSTable> others = new ArrayList<>(current);
      others.removeAll(inputs);
      Version version = table.version();
      PurgeLimit purgeLimit = engine.purgeLimit();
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
            long below =
                version.isDamagedAt(token)
                    ? Long.MIN_VALUE
                    : purgeLimit.leastTimestampMicros(token, leastTimestampMicros, others);
            return new Purge(here.beforeSeconds(), Math.min(here.belowTimestampMicros(), below));
          };
    }
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    PartitionCopy begun = copy;
    if (begun == null) {
      List<EntryCursor> sources =
          inputs.stream().map(input -> input.scanCursor(this::read)).toList();
      begun =
          new PartitionCopy(
              sources,
              out,
              purging ? engine.nowSeconds() : RowMerger.NEVER_SECONDS,
              leftOut == null ? purge : leftOut,
              keeps,
              leftOut != null);
      copy = begun;
    }
    return begun.copy(pause);
  }

  @Override
  void complete() throws IOException {
    List<SSTable> added = out.finish();
    if (table.replace(generation, inputs, added)) {
      writtenBytes = added.stream().mapToLong(SSTable::fileBytes).sum();
      engine.retire(inputs);
    } else {
      // An input was truncated, dropped or quarantined in the meantime.
      added.forEach(SSTable::obsolete);
      engine.release(added);
    }
  }

  @Override
  void abandon() throws IOException {
    out.abandon();
  }

  @Override
  long spaceBytes() {
    return inputs.stream().mapToLong(SSTable::fileBytes).sum();
  }

  @Override
  long writtenBytes() {
    return writtenBytes;
  }

  @Override
  boolean isUrgent() {
    return leftOut != null && !table.version().quarantined().isEmpty();
  }
}

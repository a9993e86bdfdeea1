package io.quorate.sstable.compaction;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.OutsideRows;
import io.quorate.sstable.row.PartitionCursor;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.strategy.CompactionStrategy;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The SSTables of the other time windows, as a merge of one window consults them. Windows are never
 * merged with each other, so that each can expire as a whole. Instead the merge
 *
 * <ul>
 *   <li>leaves out the data that other windows have deleted or overwritten;
 *   <li>purges the tombstones and expired values of a row that no other window has, even if these
 *       windows have older rows of the same partition.
 * </ul>
 *
 * <p>Reads from the disk. The caller holds references to the SSTables. Not thread-safe.
 */
final class OtherWindows implements PartitionCopy.Outside {
  private final List<SSTable> covering;

  /** The further SSTables that may have versions of the inputs' rows. */
  private final List<SSTable> older;

  private final LongFunction<Purge> purge;
  private final BlockBuffers buffers = new BlockBuffers();

  /**
   * @param purge gives the purge of a token as if {@code others} did not exist
   */
  OtherWindows(List<SSTable> inputs, List<SSTable> others, LongFunction<Purge> purge) {
    this.purge = purge;
    this.covering = covering(inputs, others);
    this.older = related(inputs, others, (own, its) -> its.mayShareRows(own));
    older.removeAll(new HashSet<>(covering));
  }

  /** Returns the SSTables in whose window none of the inputs is; none without time windows. */
  static List<SSTable> of(Table table, List<SSTable> inputs, List<SSTable> all) {
    CompactionStrategy strategy = table.settings().compaction().strategy();
    Set<Long> own = new HashSet<>();
    inputs.forEach(input -> own.add(strategy.windowOf(input.statistics().maxTimestampMicros())));
    return all.stream()
        .filter(each -> !own.contains(strategy.windowOf(each.statistics().maxTimestampMicros())))
        .toList();
  }

  /** Returns the SSTables that may delete or overwrite rows of the inputs. */
  static List<SSTable> covering(List<SSTable> inputs, List<SSTable> others) {
    return related(
        inputs,
        others,
        (own, its) ->
            own.mayBeCoveredBy(its, RowMerger.NEVER_SECONDS)
                && (its.hasHeads() || its.mayShareRows(own)));
  }

  private static List<SSTable> related(
      List<SSTable> inputs,
      List<SSTable> others,
      BiPredicate<SSTableStatistics, SSTableStatistics> relation) {
    List<SSTable> related = new ArrayList<>(others);
    related.removeIf(other ->
        inputs.stream().noneMatch(input -> relation.test(input.statistics(), other.statistics())));
    return related;
  }

  @Override
  public @Nullable OutsideRows find(long token, ByteWriter partition) throws IOException {
    Purge here = purge.apply(token);
    buffers.reuse();
    List<PartitionCursor> cursors = new ArrayList<>();
    open(covering, token, partition, cursors);
    if (!here.isNone()) {
      open(older, token, partition, cursors);
    }
    IrreversibleStep.MERGE_OF_A_WINDOW.reachedIf(() -> !cursors.isEmpty());
    return cursors.isEmpty() && here.isNone() ? null : new OutsideRows(cursors, here);
  }

  private void open(
      List<SSTable> sstables, long token, ByteWriter partition, List<PartitionCursor> cursors)
      throws IOException {
    for (SSTable sstable : sstables) {
      if (sstable.mayContain(token, buffers, true)) {
        PartitionCursor cursor = new PartitionCursor(sstable.rangeCursor(buffers, false));
        cursors.add(cursor.reset(partition.bytes(), 0, partition.length()));
      }
    }
  }
}

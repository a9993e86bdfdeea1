package io.quorate.sstable;

import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.ErasedCells;
import io.quorate.sstable.row.FragmentAssembler;
import io.quorate.sstable.row.FragmentRows;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.PartitionWalk;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one page of a range read, from cursors and from rows that were copied from memtables.
 * The page ends at the latest where the copied rows end. Used once, by one thread at a time.
 */
final class PageAssembler {
  private static final byte[] HIGHEST = RowKeys.highest();

  /** The token and the two lengths, with which a partition is sent to another node. */
  private static final int PARTITION_HEAD_BYTES = Long.BYTES + Short.BYTES + Integer.BYTES;

  /** The clock is read, or the core is offered, after this number of partitions. */
  private static final int STEP_PARTITIONS = 64;

  private final RangeCommand command;
  private final RowSizes rowSizes;
  private final MemtableRows copied;
  private final int mostVisits;
  private final FragmentRows copiedRows = new FragmentRows();
  private final PartitionMerger merger = new PartitionMerger();
  private ErasedCells erased = ErasedCells.NONE;
  private final FragmentAssembler assembler = new FragmentAssembler();

  /** The mapper sees these only at the end, because the read may be given up and repeated. */
  private final List<Partition> partitions = new ArrayList<>();

  /** The size that the page would have without its mapper. */
  private long readBytes;

  private PartitionWalk walk;

  /** The partition with which the next call of {@link #copy} begins. */
  private RangePosition uncopied;

  private int liveRows;
  private int deletedRows;
  private int visits;
  private int steps;
  private Runnable afterStep = () -> {};
  private @Nullable RangePosition resume;
  private boolean lacksCopiedRows;

  /**
   * The wanted rows of a partition.
   *
   * @param visits the number of rows that were examined for them
   */
  record Partition(RangePosition start, ReadResult rows, int visits, int deletedRows) {
    long sizeBytes() {
      return PARTITION_HEAD_BYTES + start.key().length + rows.sizeBytes();
    }
  }

  /**
   * @param mostVisits the page ends after this number of rows, visible or not
   */
  PageAssembler(
      RangeCommand command,
      List<EntryCursor> sources,
      MemtableRows copied,
      int mostVisits,
      RowSizes rowSizes) {
    this.command = command;
    this.walk = new PartitionWalk(sources);
    this.uncopied = command.from();
    this.copied = copied;
    this.mostVisits = mostVisits;
    this.rowSizes = rowSizes;
  }

  /** Leaves out the cells of dropped columns. */
  PageAssembler erasing(ErasedCells cells) {
    erased = cells;
    return this;
  }

  /** Makes the assembler run a task after every few partitions. */
  PageAssembler offering(Runnable core) {
    afterStep = core;
    return this;
  }

  private void countPartition() {
    if (++steps % STEP_PARTITIONS == 0) {
      afterStep.run();
    }
  }

  /**
   * Like {@link #read} without copied rows, but may pause between two partitions.
   *
   * @return false after a pause. Then call {@link #continueWith}, and this method again
   */
  boolean copy(BooleanSupplier pauses) throws IOException {
    seek(uncopied);
    int count = 0;
    for (RangePosition walked = nextWalked(); walked != null; walked = nextWalked()) {
      if (++count % STEP_PARTITIONS == 0 && pauses.getAsBoolean()) {
        uncopied = walked;
        return false;
      }
      merge(walked, true, null);
    }
    return true;
  }

  /** Replaces the cursors, whose memtables may have changed during a pause. */
  PageAssembler continueWith(List<EntryCursor> sources) {
    walk = new PartitionWalk(sources);
    return this;
  }

  private void seek(RangePosition from) throws IOException {
    walk.seek(
        from.key().length == 0
            ? StoreKey.firstOf(from.token())
            : StoreKey.partition(from.token(), from.key()));
  }

  PageAssembler read() throws IOException {
    seek(command.from());
    RangePosition walked = nextWalked();
    for (int i = 0; resume == null && i < copied.partitions().size(); i++) {
      Partition next = copied.partitions().get(i);
      while (walked != null && walked.compareTo(next.start()) < 0) {
        merge(walked, true, null);
        walked = nextWalked();
      }
      if (next.start().equals(walked)) {
        merge(next.start(), true, next);
        walked = nextWalked();
      } else if (resume == null) {
        addCopied(next);
      }
    }
    RangePosition end = copied.end();
    while (resume == null && walked != null && (end == null || walked.compareTo(end) < 0)) {
      merge(walked, true, null);
      walked = nextWalked();
    }
    if (resume == null && end != null) {
      endWithCopiedRows(end);
    }
    return this;
  }

  /** Returns whether the page would be longer if more rows had been copied. */
  boolean lacksCopiedRows() {
    return lacksCopiedRows;
  }

  int deletedRows() {
    return deletedRows;
  }

  /** Returns the page as the input of another page. */
  MemtableRows asCopy(boolean mayExpire) {
    return new MemtableRows(partitions, resume, visits, mayExpire);
  }

  /** Passes the partitions to the mapper. To be called once, after {@link #read}. */
  RangePage result() {
    List<PartitionRows> mapped = new ArrayList<>();
    for (Partition each : partitions) {
      countPartition();
      RangePosition at = each.start();
      byte[] fragment = command.mapper().map(at.token(), at.key(), each.rows());
      if (fragment != null && fragment.length > 1) {
        mapped.add(new PartitionRows(at.token(), at.key(), fragment));
      }
    }
    return new RangePage(mapped, liveRows, resume);
  }

  /** Returns the next partition of the cursors; null at the end of the range or of the page. */
  private @Nullable RangePosition nextWalked() throws IOException {
    return resume == null && walk.next() && walk.token() <= command.endToken()
        ? new RangePosition(walk.token(), walk.key(), RowKeys.LOWEST)
        : null;
  }

  /** Adds a partition that no cursor has. Mostly a merge would not change it. */
  private void addCopied(Partition next) throws IOException {
    int rows = next.rows().liveRows();
    boolean isFinal =
        !copied.mayExpire()
            && command.purge().isNone()
            && endIn(next.start()) == null
            && (next.rows().cut()
                ? rows == command.rowsPerPartition()
                : rows < command.rowsPerPartition())
            && rows < command.limits().liveRows() - liveRows
            && next.visits() < mostVisits - visits;
    if (isFinal) {
      add(next);
      endIfFull(next.start());
    } else {
      merge(next.start(), false, next);
    }
  }

  /** Returns the end of all copied rows if it is in a partition. */
  private @Nullable RangePosition endIn(RangePosition partition) {
    RangePosition end = copied.end();
    return end != null && partition.isInPartitionOf(end) ? end : null;
  }

  /**
   * @param start the start of the partition
   * @param isWalked whether the cursors have the partition
   * @param copy its rows in the memtables
   */
  private void merge(RangePosition start, boolean isWalked, @Nullable Partition copy)
      throws IOException {
    RangePosition from = start.isInPartitionOf(command.from()) ? command.from() : start;
    if (Arrays.equals(from.afterRow(), HIGHEST)) {
      return;
    }
    RangePosition end = endIn(start);
    merger.begin(command.limits().nowSeconds(), command.purge());
    merger.erase(erased);
    if (copy != null) {
      byte[] fragment = copy.rows().fragment();
      copiedRows.reset(fragment, 0, fragment.length).addDeletionsTo(merger);
      merger.addRows(copiedRows);
      byte[] reached = copy.rows().reached();
      if (reached != null && (end == null || !end.isInsidePartition())) {
        end = new RangePosition(start.token(), start.key(), reached); // the limit per partition
      }
    }
    if (isWalked) {
      walk.load(merger);
    }
    ReadResult rows =
        assembler.assemble(
            merger, limits(from, end), command.pageBytes(), mostVisits - visits, rowSizes);
    // Each further slice takes about as long as a row, even if it is empty.
    int examined = merger.visits() + Math.max(0, command.limits().slices().size() - 1);
    int deleted = Math.max(merger.deletedRows(), copy == null ? 0 : copy.deletedRows());
    add(new Partition(start, rows, examined, deleted));
    endIfCut(from, end, rows);
  }

  private ReadLimits limits(RangePosition from, @Nullable RangePosition end) {
    ReadLimits limits = command.limits();
    if (from.isInsideRow()) {
      return ReadLimits.part(from.afterRow(), from.fromCell(), limits.nowSeconds());
    }
    limits =
        limits.withLiveRows(Math.min(limits.liveRows() - liveRows, command.rowsPerPartition()));
    if (from.isInsidePartition()) {
      limits = limits.after(from.afterRow());
      // The static row was read in parts before. Otherwise each page repeats it.
      limits = limits.cells().isInParts() ? limits.withoutStatic() : limits;
    }
    return end == null ? limits : limits.upTo(end.afterRow());
  }

  private void add(Partition partition) {
    countPartition();
    visits += partition.visits();
    deletedRows += partition.deletedRows();
    liveRows += partition.rows().liveRows();
    if (partition.rows().fragment().length > 1) {
      readBytes += partition.sizeBytes();
      partitions.add(partition);
    }
  }

  /**
   * Ends the page if a merged partition may have more wanted rows, or has filled the page.
   *
   * @param end the position up to which the partition was copied; null if all of it was
   */
  private void endIfCut(RangePosition from, @Nullable RangePosition end, ReadResult rows) {
    byte[] reached = rows.reached();
    byte[] nextCell = assembler.nextCell();
    if (reached != null && (nextCell.length > 0 || rows.liveRows() < command.rowsPerPartition())) {
      resume = new RangePosition(from.token(), from.key(), reached, nextCell);
    } else if (from.isInsideRow()) {
      resume = new RangePosition(from.token(), from.key(), from.afterRow());
    } else if (end != null && reached == null) {
      endWithCopiedRows(end);
    } else if (endIn(from) != null) {
      endWithCopiedRows(RangePosition.afterPartition(from.token(), from.key()));
    } else {
      endIfFull(from);
    }
  }

  private void endWithCopiedRows(RangePosition end) {
    resume = end;
    lacksCopiedRows = !isFull() || end.isInsidePartition();
  }

  private void endIfFull(RangePosition partition) {
    if (isFull()) {
      resume = RangePosition.afterPartition(partition.token(), partition.key());
    }
  }

  private boolean isFull() {
    return liveRows == command.limits().liveRows()
        || readBytes >= command.pageBytes()
        || mostVisits - visits <= 1;
  }
}

package io.quorate.sstable.table;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.ColumnMapping;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.ErasedCells;
import io.quorate.sstable.row.OutsideRows;
import io.quorate.sstable.row.PartitionHead;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.PartitionWalk;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RangeTombstone;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowPieces;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.StoredRanges;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges memtables or SSTables into new SSTables, for flushes and compaction. It can pause between
 * any two entries. Runs on one background thread at a time.
 *
 * <p>In most compactions, most partitions are in one source only, and most rows neither delete nor
 * expire. Such rows are copied without decoding them. So are the others, if nothing has expired and
 * nothing is purged.
 */
public final class PartitionCopy {
  private final PartitionWalk walk;
  private final SSTableSeries out;
  private final LongPredicate keeps;
  private final PartitionMerger merger = new PartitionMerger();
  private final ByteWriter key = new ByteWriter(128);
  private final ByteWriter value = new ByteWriter(128);
  private final RowPieces pieces = new RowPieces();
  private final RowMerger row = new RowMerger();

  /** Tombstones of the partition that are left out; null until it is needed. */
  private @Nullable Purge purgeHere;

  private long nowSeconds = RowMerger.NEVER_SECONDS;
  private LongFunction<Purge> purge = _ -> Purge.NONE;
  private boolean leavesOutValues;
  private @Nullable ColumnMapping columns;
  private @Nullable LongFunction<List<Slice>> unwanted;
  private ErasedCells erased = ErasedCells.NONE;
  private TokenRange tokens = TokenRange.ALL;
  private Outside outside = (_, _) -> null;
  private @Nullable OutsideRows outsideHere;
  private boolean begun;
  private Step step = Step.NEXT_PARTITION;
  private int partitionLength;

  /** The head of the partition until it is written. It says whether a range tombstone follows. */
  private @Nullable Deletion unwrittenHead;

  /** The bound up to which the range tombstones are merged. */
  private byte[] rangesEnd = RowKeys.LOWEST;

  /** The last merged range, which the next one may continue. */
  private @Nullable RangeTombstone unwrittenRange;

  /** Finds a partition in SSTables that are not among the sources. */
  public interface Outside {
    /** Returns null if these SSTables make no difference. Valid until the next call. */
    @Nullable OutsideRows find(long token, ByteWriter partition) throws IOException;
  }

  /** The work with which the copy continues. */
  private enum Step {
    NEXT_PARTITION,
    /** Copies rows of a partition that is in one source only. */
    COPY_ROWS,
    MERGE_RANGES,
    MERGE_ROWS,
    /** Writes the further pieces of a merged row. */
    MERGE_PIECES
  }

  /**
   * @param keeps selects the tokens whose partitions are copied
   */
  public PartitionCopy(List<EntryCursor> sources, SSTableSeries out, LongPredicate keeps) {
    this.walk = new PartitionWalk(sources);
    this.out = out;
    this.keeps = keeps;
  }

  /**
   * Lets values expire, and purges tombstones.
   *
   * @param nowSeconds values that expire up to this time become tombstones
   * @param purge gives the tombstones that are left out, by the token of their partition
   * @param leavesOutValues whether {@code purge} can leave out values, too. Then no row is copied
   *     without decoding it
   */
  public void purge(long nowSeconds, LongFunction<Purge> purge, boolean leavesOutValues) {
    this.nowSeconds = nowSeconds;
    this.purge = purge;
    this.leavesOutValues = leavesOutValues;
  }

  /** Converts all rows to the columns of another table; null for no conversion. */
  public void convertRows(@Nullable ColumnMapping mapping) {
    columns = mapping == null ? null : mapping.copy();
  }

  /** Leaves out the rows in some slices, by the token of their partition; null for none. */
  public void leaveOutRows(@Nullable LongFunction<List<Slice>> slices) {
    unwanted = slices;
  }

  /** Leaves out the cells of dropped columns. */
  public void erase(ErasedCells cells) {
    IrreversibleStep.ERASED_CELLS.reachedIf(() -> !cells.isNone());
    erased = cells;
  }

  /** Leaves out the data that other SSTables cover. */
  public void consult(Outside sstables) {
    outside = sstables;
  }

  /** Copies only the partitions of a range. The sources are not read outside of it. */
  public void limitTo(TokenRange range) {
    tokens = range;
  }

  /**
   * Continues the copy.
   *
   * @param pause asked after each entry whether to pause
   * @return whether everything was copied
   */
  public boolean copy(BooleanSupplier pause) throws IOException {
    if (!begun) {
      begun = true;
      walk.seek(
          tokens.first() == Long.MIN_VALUE ? RowKeys.LOWEST : StoreKey.firstOf(tokens.first()));
    }
    do {
      switch (step) {
        case NEXT_PARTITION -> {
          if (!walk.next() || walk.token() > tokens.last()) {
            return true;
          }
          if (keeps.test(walk.token())) {
            beginPartition();
          }
        }
        case COPY_ROWS -> copyRow();
        case MERGE_RANGES -> mergeRange();
        case MERGE_ROWS -> mergeRow();
        case MERGE_PIECES -> mergePiece();
      }
    } while (!pause.getAsBoolean());
    return false;
  }

  private void beginPartition() throws IOException {
    out.beginPartition(walk.token());
    purgeHere = null;
    outsideHere = outside.find(walk.token(), walk.partition());
    if (walk.hasOnlySourceOfRows()
        && !leavesOutValues
        && erased.isNone()
        && columns == null
        && unwanted == null
        && outsideHere == null) {
      step = Step.COPY_ROWS;
      copyRow();
    } else {
      beginMerging();
    }
  }

  /** Merges the partition from where its sources are. */
  private void beginMerging() throws IOException {
    merger.begin(nowSeconds, purgeHere());
    merger.consult(outsideHere);
    merger.erase(erased);
    walk.load(merger);
    key.clear();
    key.put(walk.partition().bytes(), 0, walk.partition().length());
    partitionLength = key.length();
    merger.divideRows(Math.max(out.entryBytes(), 4 * partitionLength));
    unwrittenHead = merger.keptDeletion();
    rangesEnd = RowKeys.LOWEST;
    step = Step.MERGE_RANGES;
    mergeRange();
  }

  private Purge purgeHere() {
    Purge here = purgeHere;
    if (here == null) {
      here = purge.apply(walk.token());
      purgeHere = here;
    }
    return here;
  }

  private void copyRow() throws IOException {
    EntryCursor source = walk.onlySource();
    if (RowReader.isPlain(source.valueBytes(), source.valueOffset())) {
      add(source, source.valueBytes(), source.valueOffset(), source.valueLength(), out);
    } else if (RowReader.isOfSplitRow(source.valueBytes(), source.valueOffset())) {
      beginMerging();
      return;
    } else if (nowSeconds == RowMerger.NEVER_SECONDS && purgeHere().isNone()) {
      add(source, source.valueBytes(), source.valueOffset(), source.valueLength(), out);
    } else {
      row.begin();
      row.add(source.valueBytes(), source.valueOffset(), source.valueLength());
      if (row.merge(Deletion.NONE, nowSeconds, purgeHere())) {
        add(source, row.bytes(), row.offset(), row.length(), out);
      }
    }
    if (!walk.nextOfOnlySource()) {
      step = Step.NEXT_PARTITION;
    }
  }

  private static void add(
      EntryCursor source, byte[] value, int offset, int length, SSTableSeries out)
      throws IOException {
    out.add(
        source.keyBytes(),
        source.keyOffset(),
        source.keyLength(),
        source.hasPartitionersToken(),
        value,
        offset,
        length);
  }

  private void mergeRange() throws IOException {
    RangeTombstone range = merger.nextRange(rangesEnd);
    if (range == null) {
      writeRange();
      writeHead(false);
      merger.seekAtOrAfter(RowKeys.LOWEST);
      step = Step.MERGE_ROWS;
      return;
    }
    rangesEnd = range.end();
    RangeTombstone joined = unwrittenRange == null ? null : unwrittenRange.joined(range);
    if (joined != null) {
      unwrittenRange = joined;
    } else if (merger.keeps(range)) {
      writeRange();
      unwrittenRange = range;
    }
  }

  private void writeRange() throws IOException {
    RangeTombstone range = unwrittenRange;
    if (range != null) {
      unwrittenRange = null;
      writeHead(true);
      key.setLength(partitionLength);
      value.clear();
      StoredRanges.write(range, key, value);
      write(key, value.bytes(), 0, value.length());
    }
  }

  private void writeHead(boolean hasRanges) throws IOException {
    Deletion deletion = unwrittenHead;
    unwrittenHead = null;
    if (deletion != null && (hasRanges || !deletion.isNone())) {
      byte[] head = new PartitionHead(deletion, hasRanges).toBytes();
      write(key, head, 0, head.length);
    }
  }

  private void mergeRow() throws IOException {
    if (!merger.next()) {
      step = Step.NEXT_PARTITION;
      return;
    }
    if (unwanted != null && unwanted.apply(walk.token()).stream().anyMatch(this::hasMergedRow)) {
      return;
    }
    key.setLength(partitionLength);
    key.put(merger.keyBytes(), merger.keyOffset(), merger.keyLength());
    RowMerger merged = merger.row();
    if (merger.hasNextPart()) {
      byte[] head = RowPieces.head(merged.bytes(), merged.offset(), merged.length());
      write(key, head, 0, head.length);
      if (columns == null) {
        writePiece(merged.bytes(), merged.offset(), merged.length());
        step = Step.MERGE_PIECES;
      } else {
        convertPieces(columns);
      }
    } else if (columns == null) {
      write(key, merged.bytes(), merged.offset(), merged.length());
    } else {
      ByteWriter converted = columns.convert(merged.bytes(), merged.offset(), merged.length());
      if (converted.length() > 0) {
        write(key, converted.bytes(), 0, converted.length());
      }
    }
  }

  private boolean hasMergedRow(Slice slice) {
    return slice.contains(merger.keyBytes(), merger.keyOffset(), merger.keyLength());
  }

  private void mergePiece() throws IOException {
    merger.nextPart();
    RowMerger merged = merger.row();
    writePiece(merged.bytes(), merged.offset(), merged.length());
    if (!merger.hasNextPart()) {
      step = Step.MERGE_ROWS;
    }
  }

  /** Writes the pieces of a row column by column, because the new columns have another order. */
  private void convertPieces(ColumnMapping mapping) throws IOException {
    RowMerger merged = merger.row();
    for (int column : mapping.sourceColumns()) {
      merger.firstPartOf(column);
      while (true) {
        ByteWriter cells =
            mapping.convert(merged.bytes(), merged.offset(), merged.length(), id -> id == column);
        if (cells.length() > 0) {
          writePiece(cells.bytes(), 0, cells.length());
        }
        if (!merger.hasNextPartOf(column)) {
          break;
        }
        merger.nextPart();
      }
    }
  }

  private void writePiece(byte[] body, int offset, int length) throws IOException {
    pieces.begin(key, body, offset, length);
    if (pieces.hasNext()) {
      pieces.next(Integer.MAX_VALUE);
      write(pieces.key(), pieces.value().bytes(), 0, pieces.value().length());
    }
  }

  private void write(ByteWriter entryKey, byte[] entryValue, int offset, int length)
      throws IOException {
    out.add(entryKey.bytes(), 0, entryKey.length(), false, entryValue, offset, length);
  }
}

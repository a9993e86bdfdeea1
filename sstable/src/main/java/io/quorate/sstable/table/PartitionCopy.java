package io.quorate.sstable.table;

import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.PartitionHead;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.PartitionWalk;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowReader;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges memtables or SSTables into new SSTables, for flushes and compaction. It can pause between
 * any two rows. Runs on one background thread at a time.
 *
 * <p>In most compactions, most partitions are in one source only, and most rows neither delete nor
 * expire. Such rows are copied without decoding them.
 */
public final class PartitionCopy {
  private final PartitionWalk walk;
  private final SSTableSeries out;
  private final long nowSeconds;
  private final LongFunction<Purge> purge;
  private final LongPredicate keeps;
  private final boolean leavesOutValues;
  private final PartitionMerger merger = new PartitionMerger();
  private final ByteWriter key = new ByteWriter(128);
  private final ByteWriter head = new ByteWriter(128);
  private final RowMerger row = new RowMerger();

  /** Tombstones of the partition that are left out; null until it is needed. */
  private @Nullable Purge purgeHere;

  private boolean begun;
  private boolean merging;

  /** True if the partition is in one source only, from which its rows are copied. */
  private boolean copying;

  private int partitionLength;

  /**
   * @param nowSeconds values that expire up to this time become tombstones
   * @param purge gives the tombstones that are left out, by the token of their partition
   * @param keeps selects the tokens whose partitions are copied
   */
  public PartitionCopy(
      List<EntryCursor> sources,
      SSTableSeries out,
      long nowSeconds,
      LongFunction<Purge> purge,
      LongPredicate keeps) {
    this(sources, out, nowSeconds, purge, keeps, false);
  }

  /**
   * @param leavesOutValues whether {@code purge} can leave out values, too. Then no row is copied
   *     without decoding it
   */
  public PartitionCopy(
      List<EntryCursor> sources,
      SSTableSeries out,
      long nowSeconds,
      LongFunction<Purge> purge,
      LongPredicate keeps,
      boolean leavesOutValues) {
    this.walk = new PartitionWalk(sources);
    this.out = out;
    this.nowSeconds = nowSeconds;
    this.purge = purge;
    this.keeps = keeps;
    this.leavesOutValues = leavesOutValues;
  }

  /**
   * Continues the copy.
   *
   * @param pause asked after each row whether to pause
   * @return whether everything was copied
   */
  public boolean copy(BooleanSupplier pause) throws IOException {
    if (!begun) {
      begun = true;
      walk.seek(RowKeys.LOWEST);
    }
    while (true) {
      if (copying && !copyRows(pause)) {
        return false;
      }
      if (merging && !copyMerged(pause)) {
        return false;
      }
      if (!walk.next()) {
        return true;
      }
      if (keeps.test(walk.token())) {
        beginPartition();
      }
      // Checked at the end, so that each call advances by at least one row or partition.
      if (pause.getAsBoolean()) {
        return false;
      }
    }
  }

  private void beginPartition() throws IOException {
    out.beginPartition(walk.token());
    purgeHere = null;
    copying = walk.hasOnlySourceOfRows() && !leavesOutValues;
    if (copying) {
      return;
    }
    merging = true;
    merger.begin(nowSeconds, purgeHere());
    walk.load(merger);
    key.clear();
    key.put(walk.partition().bytes(), 0, walk.partition().length());
    partitionLength = key.length();
    PartitionHead kept = merger.keptHead();
    if (!kept.isEmpty()) {
      head.clear();
      kept.write(head);
      out.add(key.bytes(), 0, partitionLength, false, head.bytes(), 0, head.length());
    }
    merger.seekAtOrAfter(RowKeys.LOWEST);
  }

  private Purge purgeHere() {
    Purge here = purgeHere;
    if (here == null) {
      here = purge.apply(walk.token());
      purgeHere = here;
    }
    return here;
  }

  private boolean copyRows(BooleanSupplier pause) throws IOException {
    EntryCursor source = walk.onlySource();
    do {
      if (RowReader.isPlain(source.valueBytes(), source.valueOffset())) {
        add(source, source.valueBytes(), source.valueOffset(), source.valueLength(), out);
      } else {
        row.begin();
        row.add(source.valueBytes(), source.valueOffset(), source.valueLength());
        if (row.merge(Deletion.NONE, nowSeconds, purgeHere())) {
          add(source, row.bytes(), row.offset(), row.length(), out);
        }
      }
      if (!walk.nextOfOnlySource()) {
        copying = false;
        return true;
      }
    } while (!pause.getAsBoolean());
    return false;
  }

  public static void add(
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

  private boolean copyMerged(BooleanSupplier pause) throws IOException {
    while (merger.next()) {
      key.setLength(partitionLength);
      key.put(merger.keyBytes(), merger.keyOffset(), merger.keyLength());
      RowMerger merged = merger.row();
      out.add(
          key.bytes(), 0, key.length(), false, merged.bytes(), merged.offset(), merged.length());
      if (pause.getAsBoolean()) {
        return false;
      }
    }
    merging = false;
    return true;
  }
}

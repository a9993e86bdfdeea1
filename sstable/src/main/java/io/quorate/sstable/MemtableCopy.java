package io.quorate.sstable;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes a frozen memtable unchanged into new SSTables. It can pause between any two rows. Runs on
 * one background thread at a time.
 */
final class MemtableCopy {
  private final SSTableSeries out;
  private final EntryCursor source;

  /** Null if no deletion applies to other entries: then entries are just copied. */
  private final @Nullable PartitionCopy merging;

  private boolean begun;

  /**
   * @param keeps selects the tokens that are copied; null for all
   */
  MemtableCopy(Memtable memtable, SSTableSeries out, @Nullable LongPredicate keeps) {
    this.out = out;
    this.source = memtable.scanCursor();
    this.merging =
        keeps != null || memtable.needsMerging()
            ? new PartitionCopy(
                List.of(source),
                out,
                RowMerger.NEVER_SECONDS,
                token -> Purge.NONE,
                keeps == null ? token -> true : keeps)
            : null;
  }

  /**
   * Continues the copy. After a failure, all new SSTables are deleted.
   *
   * @param pause asked after each row whether to pause
   * @return whether everything was copied
   */
  boolean step(BooleanSupplier pause) throws IOException {
    try {
      return merging == null ? copyEntries(pause) : merging.copy(pause);
    } catch (IOException e) {
      throw abandoned(e);
    }
  }

  private boolean copyEntries(BooleanSupplier pause) throws IOException {
    boolean found = begun ? source.next() : source.seekAtOrAfter(RowKeys.LOWEST, 0);
    begun = true;
    while (found) {
      out.beginPartition(StoreKey.token(source.keyBytes(), source.keyOffset()));
      PartitionCopy.add(
          source, source.valueBytes(), source.valueOffset(), source.valueLength(), out);
      if (pause.getAsBoolean()) {
        return false;
      }
      found = source.next();
    }
    return true;
  }

  /** Returns the number of bytes written so far. */
  long writtenBytes() {
    return out.openBytes();
  }

  /** Returns the new SSTables, durable and open. The caller owns them. */
  List<SSTable> finish() throws IOException {
    try {
      return out.finish();
    } catch (IOException e) {
      throw abandoned(e);
    }
  }

  /** Deletes the new SSTables. */
  void abandon() throws IOException {
    out.abandon();
  }

  private IOException abandoned(IOException failure) {
    try {
      out.abandon();
    } catch (IOException alsoFailed) {
      failure.addSuppressed(alsoFailed);
    }
    return failure;
  }
}

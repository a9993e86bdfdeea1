package io.quorate.sstable;

import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.FragmentRows;
import io.quorate.sstable.row.PartitionCursor;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowCursor;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Adds the data that a read of one partition needs to a merger: first the memtables, then the
 * SSTables from the newest to the oldest. The rows of an SSTable are skipped in three cases:
 *
 * <ul>
 *   <li>It has no rows in the wanted slices.
 *   <li>All of its data is older than a deletion of the partition.
 *   <li>One row is wanted, and a version that is newer in each column was found already.
 * </ul>
 *
 * <p>Skipped rows would not change a byte of the answer. So replicas that hold the same rows in
 * other files give equal answers.
 */
final class PartitionSources {
  private final PartitionMerger merger;
  private final byte[] partition;
  private final ReadLimits limits;
  private final byte @Nullable [] singleRow;

  /** Versions of the single row that were found. */
  private final List<RowCursor> versions;

  private final RowReader version = new RowReader();

  PartitionSources(PartitionMerger merger, byte[] partition, ReadLimits limits) {
    this.merger = merger;
    this.partition = partition;
    this.limits = limits;
    this.singleRow = limits.singleRow();
    this.versions = singleRow == null ? List.of() : new ArrayList<>(4);
  }

  /**
   * Returns the SSTables that may have the partition, from the newest to the oldest.
   *
   * @param waits whether pages of filters are read from the disk; see {@link SSTable#mayContain}
   */
  static List<SSTable> candidates(
      List<SSTable> tables, long token, ReadLimits limits, BlockBuffers buffers, boolean waits)
      throws IOException {
    List<SSTable> candidates = List.of();
    for (int start = 0; start < tables.size(); start += Long.SIZE) {
      for (long left = possible(tables, start, token); left != 0; left &= left - 1) {
        SSTable table = tables.get(start + Long.numberOfTrailingZeros(left));
        if (!table.mayContain(token, buffers, waits)
            || !(table.mayHaveHead(token)
                || table.statistics().mayHaveRows(limits.slices(), limits.includeStatic()))) {
          continue;
        }
        if (candidates.isEmpty()) {
          candidates = new ArrayList<>(4);
        }
        int at = candidates.size();
        while (at > 0 && isNewer(table, candidates.get(at - 1))) {
          at--;
        }
        candidates.add(at, table);
      }
    }
    return candidates;
  }

  /**
   * Looks at the first bits of each filter, without branches in between. So the processor waits for
   * the memory of all filters at once, which takes most of the time of a lookup.
   *
   * @return a bit for each of up to 64 SSTables from {@code start} on; zero when the SSTable does
   *     not have the partition
   */
  private static long possible(List<SSTable> tables, int start, long token) {
    int count = Math.min(tables.size() - start, Long.SIZE);
    long possible = 0;
    for (int i = 0; i < count; i++) {
      possible |= tables.get(start + i).glanceAtFilter(token) << i;
    }
    return possible;
  }

  private static boolean isNewer(SSTable one, SSTable other) {
    return one.statistics().maxTimestampMicros() > other.statistics().maxTimestampMicros();
  }

  void add(Memtable memtable) {
    RowCursor version = memtable.load(partition, singleRow, merger);
    if (version != null) {
      versions.add(version);
    }
  }

  /** Adds the rows that were collected from memtables. */
  void add(FragmentRows memory) throws IOException {
    memory.addDeletionsTo(merger);
    addRows(memory, memory::seekAtOrAfter);
  }

  /**
   * Adds an SSTable, or skips it.
   *
   * @return its rows of the partition; null when they were skipped
   */
  @Nullable PartitionCursor add(SSTable table, EntryCursor entries) throws IOException {
    entries.confineTo(partition);
    PartitionCursor rows = new PartitionCursor(entries).reset(partition, 0, partition.length);
    SSTableStatistics statistics = table.statistics();
    if (table.mayHaveHead(StoreKey.token(partition, 0))) {
      if (statistics.hasPartitionDeletions()) {
        rows.addDeletionsTo(merger);
      } else {
        merger.addRanges(entries.rangeTombstones(partition)); // the head would tell nothing more
      }
    }
    if (!statistics.mayHaveRows(limits.slices(), limits.includeStatic())
        || merger.partitionDeletion().deletesAllUpTo(statistics.maxTimestampMicros())
        || isSuperseded(statistics)) {
      return null;
    }
    addRows(rows, rows::probe);
    return rows;
  }

  private interface Seek {
    boolean to(byte[] row) throws IOException;
  }

  private void addRows(RowCursor rows, Seek seek) throws IOException {
    merger.addRows(rows);
    if (singleRow != null
        && seek.to(singleRow)
        && RowKeys.compare(singleRow, rows.keyBytes(), rows.keyOffset(), rows.keyLength()) == 0) {
      versions.add(rows);
    }
  }

  private boolean isSuperseded(SSTableStatistics statistics) {
    for (int i = 0; i < versions.size(); i++) {
      RowCursor found = versions.get(i);
      version.reset(found.bodyBytes(), found.bodyOffset(), found.bodyLength());
      if (statistics.isSupersededBy(version)) {
        return true;
      }
    }
    return false;
  }
}

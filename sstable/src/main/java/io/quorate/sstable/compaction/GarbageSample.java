package io.quorate.sstable.compaction;

import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.PartitionCursor;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the share of some SSTables that a merge would leave out, because it was overwritten or
 * deleted. It picks rows evenly over all bytes, and merges the versions of each. Filters alone
 * would not do: they know only partitions, and would take new rows of a time series for overwrites.
 *
 * <p>Example: of 100 picked rows, 60 have one version, and 40 have two versions of the same size.
 * Half of the bytes of these 40 is left out, so the estimate is 0.2.
 *
 * <p>Reads from the disk. The caller holds references to the SSTables. Not thread-safe.
 */
final class GarbageSample {
  /** With this number of rows, the estimate is wrong by about 0.02. */
  static final int ROWS = 256;

  private static final int LEAST_ROWS = 8;

  /** Fewer rows are picked if their versions are larger than this together. */
  private static final long MOST_BYTES = 32 << 20;

  /** Beyond this size, a sample reads at most a part of the bytes that the merge would read. */
  private static final long CHEAP_BYTES = 128 << 10;

  private static final int MERGE_PARTS = 4;

  /** Of a larger row, only the first cells are compared. */
  private static final int ROW_BYTES = 256 << 10;

  /** The multiples of this number lie evenly between whole numbers, however many are taken. */
  private static final double GOLDEN_RATIO = 0.618_033_988_749_895;

  private final List<SSTable> all;
  private final BlockBuffers buffers = new BlockBuffers();
  private final PartitionMerger merger = new PartitionMerger();
  private long readBytes;

  private GarbageSample(List<SSTable> all) {
    this.all = all;
  }

  /**
   * Returns the estimate, 0 to 1, from about a number of rows.
   *
   * @param sstables the SSTables from which the rows are picked
   * @param merged these SSTables, and any others whose versions of the rows count
   */
  static double share(List<SSTable> sstables, List<SSTable> merged, long rows) throws IOException {
    long entries = sstables.stream().mapToLong(each -> each.statistics().entryCount()).sum();
    return new GarbageSample(merged).share(sstables, Math.min(rows, entries));
  }

  private double share(List<SSTable> sstables, long rows) throws IOException {
    long bytes = CompactionJob.bytes(sstables);
    long dataBytes = all.stream().mapToLong(each -> each.statistics().dataBytes()).sum();
    long mostBytes = Math.clamp(dataBytes / MERGE_PARTS, CHEAP_BYTES, MOST_BYTES);
    double garbage = 0;
    int picked = 0;
    for (; picked < LEAST_ROWS || (picked < rows && readBytes < mostBytes); picked++) {
      long position = (long) (bytes * ((0.5 + picked * GOLDEN_RATIO) % 1));
      int index = 0;
      while (position >= sstables.get(index).fileBytes()) {
        position -= sstables.get(index++).fileBytes();
      }
      SSTable sstable = sstables.get(index);
      byte[] above = sstable.keyAbove((double) position / sstable.fileBytes(), buffers.reuse());
      EntryCursor entry = sstable.cursor(buffers);
      if (entry.seekBefore(above, above.length) && entry.isOfRow()) {
        int from = entry.keyOffset();
        garbage += shareOfRow(Arrays.copyOfRange(entry.keyBytes(), from, from + entry.rowLength()));
      }
    }
    return garbage / picked;
  }

  /** Returns the share of a row's versions that a merge leaves out. */
  private double shareOfRow(byte[] key) throws IOException {
    List<SSTable> sources = new ArrayList<>();
    for (SSTable sstable : all) {
      if (sstable.mayContain(StoreKey.token(key, 0), buffers.reuse(), true)) {
        sources.add(sstable);
      }
    }
    if (sources.size() < 2) {
      return 0;
    }
    // Of a large row, only the first part is merged. Each version counts up to the end of that
    // part.
    byte[] merged = merge(key, sources);
    RowReader end = merged.length > 0 && merger.hasNextPart() ? lastCell(merged) : null;

    // The versions may be compressed differently. The merged row is priced like the cheapest one.
    double storedBytes = 0;
    double leastRatio = Double.MAX_VALUE;
    for (SSTable source : sources) {
      int bytes = bytes(key, merge(key, List.of(source)), end);
      double ratio = (double) source.fileBytes() / source.statistics().dataBytes();
      storedBytes += bytes * ratio;
      leastRatio = bytes > 0 ? Math.min(leastRatio, ratio) : leastRatio;
    }
    return storedBytes == 0
        ? 0
        : Math.max(0, 1 - bytes(key, merged, end) * leastRatio / storedBytes);
  }

  private static @Nullable RowReader lastCell(byte[] body) {
    RowReader cells = new RowReader().reset(body, 0, body.length);
    while (cells.nextCell()) {
      if (!cells.hasRemaining()) {
        return cells;
      }
    }
    return null;
  }

  /** Returns the size of a row with its key, up to a cell if one is given. */
  private static int bytes(byte[] key, byte[] body, @Nullable RowReader end) {
    if (body.length == 0 || end == null) {
      return body.length == 0 ? 0 : key.length + body.length;
    }
    RowReader cells = new RowReader().reset(body, 0, body.length);
    int length = cells.position();
    while (cells.nextCell() && RowReader.compareCells(cells, end) <= 0) {
      length = cells.position();
    }
    return key.length + length;
  }

  /** Returns the body of a row, merged from some SSTables; empty if nothing is left. */
  private byte[] merge(byte[] key, List<SSTable> sources) throws IOException {
    int partitionLength = StoreKey.partitionLength(key, 0);
    buffers.reuse();
    merger.begin(RowMerger.NEVER_SECONDS, Purge.NONE);
    for (SSTable source : sources) {
      PartitionCursor rows = new PartitionCursor(source.cursor(buffers));
      rows.reset(key, 0, partitionLength).addDeletionsTo(merger);
      merger.addRows(rows);
    }
    merger.mergeDeletions();
    merger.divideRows(ROW_BYTES);
    merger.limitVisits(1);
    byte[] row = Arrays.copyOfRange(key, partitionLength, key.length);
    merger.seekAtOrAfter(row);
    if (!merger.next()) {
      return new byte[0];
    }
    RowMerger body = merger.row();
    readBytes += body.length();
    boolean isFound =
        RowKeys.compare(row, merger.keyBytes(), merger.keyOffset(), merger.keyLength()) == 0;
    return Arrays.copyOfRange(
        body.bytes(), body.offset(), body.offset() + (isFound ? body.length() : 0));
  }
}

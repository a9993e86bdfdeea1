package io.quorate.sstable;

import io.quorate.environment.FileSystem;
import io.quorate.sstable.commitlog.CommitLogOptions;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.table.TableFiles;

/**
 * The memory and disk that the engine of a node may use, for all tables together.
 *
 * @param syncMode when a write counts as durable
 * @param syncPeriodMillis with {@link SyncMode#PERIODIC}, how often the log is synced
 * @param segmentBytes size of a commit-log segment, a multiple of 4096
 * @param commitLogBytes size of the commit log above which memtables are flushed
 * @param memtableBytes memory for all memtables. At one half the largest table is flushed. From
 *     three quarters on, answers to writes are delayed. When all is used, writes are refused
 * @param memtableMaxAgeMillis an older memtable is flushed, so that its commit log can be deleted
 * @param blockCacheBytes memory outside the heap for uncompressed data blocks, and for the pages of
 *     indexes and filters
 * @param reservedDiskBytes writes are refused when less than this is free on the disk
 * @param readEffort limits of one answer to a read
 * @param rowSizes the sizes at which a row is stored in pieces, and read in parts
 */
public record EngineOptions(
    SyncMode syncMode,
    long syncPeriodMillis,
    int segmentBytes,
    long commitLogBytes,
    long memtableBytes,
    long memtableMaxAgeMillis,
    long blockCacheBytes,
    long reservedDiskBytes,
    ReadEffort readEffort,
    RowSizes rowSizes) {

  public static final EngineOptions DEFAULT =
      new EngineOptions(
          SyncMode.GROUP,
          1_000,
          32 << 20,
          512L << 20,
          256L << 20,
          3_600_000,
          256L << 20,
          64L << 20,
          ReadEffort.DEFAULT,
          RowSizes.DEFAULT);

  public EngineOptions {
    if (segmentBytes < FileSystem.BLOCK_BYTES
        || segmentBytes % FileSystem.BLOCK_BYTES != 0
        || memtableBytes < 1 << 10
        || syncPeriodMillis < 1
        || memtableMaxAgeMillis < 1) {
      throw new IllegalArgumentException("sizes of the storage engine are out of range");
    }
  }

  CommitLogOptions commitLog() {
    return new CommitLogOptions(
        syncPeriodMillis,
        segmentBytes,
        memtableMaxAgeMillis,
        commitLogBytes,
        reservedDiskBytes,
        Math.max(segmentBytes, Math.clamp(memtableBytes / 16, 32 << 20, 512 << 20)));
  }

  TableFiles.Limits tableLimits() {
    return new TableFiles.Limits(blockCacheBytes, memtableBytes, reservedDiskBytes, rowSizes);
  }
}

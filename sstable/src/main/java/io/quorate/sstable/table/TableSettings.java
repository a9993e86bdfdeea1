package io.quorate.sstable.table;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.file.SSTableSettings;
import io.quorate.sstable.strategy.CompactionSettings;

/**
 * The settings of a table that the engine uses.
 *
 * @param bloomFalsePositiveChance share of the SSTables without a partition that a read of it
 *     searches all the same, 0 to 1
 * @param allowsStrongCompression whether lasting SSTables get strong compression, in place of
 *     {@code compression}
 * @param blockBytes target size of a data block before compression
 * @param gcGraceSeconds time for which a tombstone is kept, so that it reaches every replica
 * @param durableWrites whether writes go to the commit log. If not, a crash loses all writes that
 *     were not flushed
 * @param syncMode when a write counts as durable, if writes go to the commit log
 */
public record TableSettings(
    double bloomFalsePositiveChance,
    BlockCompression compression,
    boolean allowsStrongCompression,
    int blockBytes,
    long gcGraceSeconds,
    boolean durableWrites,
    SyncMode syncMode,
    CompactionSettings compaction) {

  public static final TableSettings DEFAULT =
      new TableSettings(
          0.01,
          BlockCompression.LZ4,
          false,
          4 << 10,
          864_000,
          true,
          SyncMode.DEFAULT,
          CompactionSettings.DEFAULT);

  public TableSettings {
    require(bloomFalsePositiveChance > 0 && bloomFalsePositiveChance <= 1, "bloom filter chance");
    require(blockBytes >= 256 && blockBytes <= 1 << 24, "block size");
    require(gcGraceSeconds >= 0, "gc grace");
    syncMode = durableWrites ? syncMode : SyncMode.DEFAULT;
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalArgumentException(what + " is out of range");
    }
  }

  /**
   * The settings that decide how an SSTable of the table is written.
   *
   * @param isLasting whether the SSTable is worth strong compression
   */
  public SSTableSettings sstable(boolean isLasting) {
    return new SSTableSettings(
        compression, blockBytes, bloomFalsePositiveChance, isLasting && allowsStrongCompression);
  }

  /** Returns whether the rows of an SSTable would take more space if they were written again. */
  public boolean isWeakerThan(SSTableSettings written) {
    return (written.isStrong() && !allowsStrongCompression)
        || (!written.isStrong() && compression.code() < written.compression().code());
  }

  /** Returns whether a new SSTable of the table could have these settings. */
  public boolean permits(SSTableSettings written) {
    return written.equals(sstable(written.isStrong()));
  }

  public TableSettings withSyncMode(SyncMode next) {
    return with(gcGraceSeconds, next, compaction);
  }

  public TableSettings withGcGraceSeconds(long seconds) {
    return with(seconds, syncMode, compaction);
  }

  public TableSettings withCompaction(CompactionSettings next) {
    return with(gcGraceSeconds, syncMode, next);
  }

  private TableSettings with(long graceSeconds, SyncMode mode, CompactionSettings strategy) {
    return new TableSettings(
        bloomFalsePositiveChance,
        compression,
        allowsStrongCompression,
        blockBytes,
        graceSeconds,
        durableWrites,
        mode,
        strategy);
  }
}

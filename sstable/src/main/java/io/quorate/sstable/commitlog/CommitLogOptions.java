package io.quorate.sstable.commitlog;

/**
 * The disk space and the intervals of the commit log.
 *
 * @param syncPeriodMillis with {@link SyncMode#PERIODIC}, how often the log is synced
 * @param segmentBytes size of a segment, a multiple of 4096
 * @param segmentMaxAgeMillis an older segment takes no further writes, so that it can be deleted
 * @param totalBytes size of all segments above which memtables are flushed
 * @param reservedDiskBytes disk space that a new segment must leave free
 * @param waitingBytes memory for the records of all shards that wait for the next round; at least
 *     {@code segmentBytes}. Another round may be on its way to the disk
 */
public record CommitLogOptions(
    long syncPeriodMillis,
    int segmentBytes,
    long segmentMaxAgeMillis,
    long totalBytes,
    long reservedDiskBytes,
    long waitingBytes) {

  /** Size in bytes of the largest mutation that the log accepts. */
  public int maxMutationBytes() {
    return segmentBytes / 2;
  }

  /** Size in bytes of the largest payload of a record. It fits into an empty segment. */
  int maxRecordBytes() {
    return segmentBytes - CommitLogFormat.FIRST_RECORD - 2 * CommitLogFormat.RECORD_HEAD_BYTES;
  }
}

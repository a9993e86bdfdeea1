package io.quorate.sstable.compaction;

/**
 * Metrics of compaction since the start.
 *
 * @param pending number of due compactions, and of waiting jobs of requests
 * @param running number of running jobs
 * @param failed number of failed jobs, without cancelled ones
 * @param readBytes bytes read from SSTables
 * @param writtenBytes size of the new SSTables
 */
public record CompactionStats(
    int pending, int running, long completed, long failed, long readBytes, long writtenBytes) {}

package io.quorate.sstable;

/**
 * The metrics of all tables together.
 *
 * @param tableBytes size of all SSTables
 * @param indexBytes memory of the indexes and filters of all SSTables, without their pages in the
 *     block cache
 * @param quarantined number of damaged SSTables whose readable rows can still be recovered
 * @param lost number of token ranges whose rows are lost, because blocks could not be recovered
 * @param sstables number of all SSTables
 */
public record StorageMetrics(
    long tableBytes, long indexBytes, int quarantined, int lost, int sstables) {}

package io.quorate.sstable.table;

import io.quorate.environment.Histogram;

/**
 * How long requests for a table take on this node since its start, and how large the partitions
 * are.
 *
 * @param readMicros durations of reads of one partition
 * @param writeMicros durations of writes, without the sync of the commit log
 * @param sstablesPerRead number of SSTables that a read of one partition has searched
 * @param partitionBytes sizes of the partitions in each SSTable, before compression
 * @param partitionCells number of cells of the partitions in each SSTable
 */
public record TableHistograms(
    Histogram readMicros,
    Histogram writeMicros,
    Histogram sstablesPerRead,
    Histogram partitionBytes,
    Histogram partitionCells) {}

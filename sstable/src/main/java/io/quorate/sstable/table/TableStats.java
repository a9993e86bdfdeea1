package io.quorate.sstable.table;

/**
 * The metrics of a table on this node.
 *
 * @param memtableBytes memory of its memtables on all shards
 * @param tableCount number of SSTables
 * @param quarantinedCount number of damaged SSTables in the quarantine
 * @param diskBytes size of its SSTables
 * @param uncompressedBytes size of the keys and values in its SSTables before compression
 * @param filterFalsePositives how often a read searched an SSTable without the partition
 * @param pendingCompactions number of compactions that are due
 * @param estimatedPartitions number of partitions, counted once for each SSTable that has them
 * @param tombstones number of tombstones in SSTables
 */
public record TableStats(
    long memtableBytes,
    int tableCount,
    int quarantinedCount,
    long diskBytes,
    long uncompressedBytes,
    long filterFalsePositives,
    int pendingCompactions,
    long estimatedPartitions,
    long tombstones) {}

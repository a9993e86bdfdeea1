package io.quorate.sstable.table;

import java.util.UUID;

/**
 * The size of a table on this node, and the requests for it since the start of the node.
 *
 * @param diskBytes size of its SSTables
 * @param writes number of applied mutations
 * @param reads number of reads of one partition
 * @param scans number of pages that were read from token ranges
 * @param sstablesRead number of SSTables that the reads of one partition have searched
 * @param deletedRowsRead number of deleted and expired rows that all reads had to skip
 * @param tombstoneReads number of reads and pages that had to skip 1,000 deleted rows or more, and
 *     more than they have returned
 */
public record TableUse(
    UUID tableId,
    long diskBytes,
    long writes,
    long reads,
    long scans,
    long sstablesRead,
    long deletedRowsRead,
    long tombstoneReads) {}

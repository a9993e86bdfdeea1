/**
 * The local storage engine of one node. It stores and merges bytes and knows no schema.
 *
 * <p>This package holds the engine itself. Each of the other packages may use only those below it:
 *
 * <pre>
 * sstable              the engine: writes, reads, flushes, recovery
 * sstable.transfer     SSTables that move between nodes
 * sstable.snapshot     snapshots, and their export and import
 * sstable.compaction   compaction, cleanup, verification
 * sstable.table        the SSTables and settings of each table
 * sstable.strategy     the decisions which SSTables are merged
 * sstable.commitlog    durability of writes, replay
 * sstable.file         SSTables
 * sstable.block        the blocks of SSTables, and their cache
 * sstable.memtable     recent updates in memory
 * sstable.index        terms and searches of secondary indexes
 * sstable.row          the encoding of rows, and merging
 * </pre>
 *
 * <p>Writes and reads:
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.StorageEngine}: the entry point. Each shard owns one of the
 *       {@code EngineShards}, which holds the memtables of its tokens, a {@code TableShard} for
 *       each table. {@code UnsyncedWrites} wait for the commit log before they enter these.
 *   <li>{@code PartitionReader}, {@code RangeReader}: a read of one partition, and of a range of
 *       tokens. {@code PartitionSources} leaves out the SSTables that cannot change the answer.
 *       {@link io.quorate.sstable.ReadObserver} receives the work of a read that is traced. {@link
 *       io.quorate.sstable.PartitionMapper} reduces the partitions of a range.
 *   <li>{@code MultishardReader}: the steps of all scans and searches. For a scan, each shard
 *       copies {@code MemtableRows}, and a {@code PageAssembler} merges them with the SSTables.
 *   <li>{@code ReadPool}: the threads for reads from the disk, and their shares for roles.
 *   <li>{@code IndexReader}: a search in a secondary index.
 *   <li>{@code OrderedReader}: a search for an {@code OrderedCommand}, in the order of the terms.
 *       {@code RowScans} computes the postings that SSTables lack.
 *   <li>{@code MemtableFlush}: freezes a table on all shards. Its memtables wait in a {@code
 *       TableFlush}, until a {@code FlushJob} writes them on the {@code FlushThreads}. {@code
 *       MemtableMemory} is the budget of all memtables.
 *   <li>{@code GuardedFlush} and {@code GuardedIndex}: keep a bug on one partition from failing a
 *       flush or a write.
 *   <li>{@code VectorReader}: answers a {@code VectorCommand}.
 *   <li>{@link io.quorate.sstable.WritePacer}: limits writes to what flushes and merges can follow.
 * </ul>
 *
 * <p>State for others:
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.EngineStatus}: counters, sizes and failures. A {@code
 *       PartitionSampler} finds the most used partitions of each shard.
 *   <li>{@link io.quorate.sstable.OfflineScan}: the entries of one SSTable, without an engine.
 *   <li>{@link io.quorate.sstable.RepairState}: damaged tokens and recent data, for anti-entropy
 *       repair.
 * </ul>
 *
 * <p>Start: {@code Recovery} opens the tables, and {@code ReplayedWrites} brings the writes of the
 * commit log into memtables.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A segment of the commit log is deleted after the manifests that list the SSTables with its
 *       writes are durable.
 *   <li>Data with a wrong checksum is never returned. A damaged SSTable is taken out of service;
 *       reads of its tokens are refused until they are rebuilt from replicas.
 * </ul>
 *
 * <p>Threads: a shard's thread owns its memtables and never waits for a disk. Reads of data that is
 * not in memory continue on the shared pool. Flushes, compaction, administration and snapshots have
 * threads of their own. Frozen memtables, versions and SSTables are immutable and pass between
 * threads.
 */
@NullMarked
package io.quorate.sstable;

import org.jspecify.annotations.NullMarked;

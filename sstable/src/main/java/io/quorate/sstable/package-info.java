/**
 * The local storage engine of one node. It stores and merges bytes and knows no schema.
 *
 * <p>This package holds the engine itself. Each of the other packages may use only those below it:
 *
 * <pre>
 * sstable              the engine: tables, reads, flushes, recovery, snapshots
 * sstable.compaction   the decisions which SSTables are merged
 * sstable.commitlog    durability of writes, replay
 * sstable.file         SSTables
 * sstable.memtable     recent updates in memory
 * sstable.index        terms and searches of secondary indexes
 * sstable.row          the encoding of rows, and merging
 * </pre>
 *
 * <p>Requests:
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.StorageEngine}: the entry point. Each shard owns an {@code
 *       EngineShard}, which holds the memtables of its tokens, a {@code TableShard} for each table.
 *   <li>{@code PartitionReader}, {@code RangeReader}: a read of one partition, and of a range of
 *       tokens. {@code PartitionSources} leaves out the SSTables that cannot change the answer.
 *       {@link io.quorate.sstable.ReadObserver} receives the work of a read that is traced.
 *   <li>{@code IndexReader}: a search in a secondary index.
 *   <li>{@code Table}: the settings and SSTables of a table. A {@code Version} is an immutable list
 *       of the SSTables; the {@code TableManifest} stores it on disk. Each shard counts the
 *       requests for a table in its {@code TableCounters}, measures some of them in {@code
 *       RequestSamples}, and finds the most used partitions with a {@code PartitionSampler}.
 * </ul>
 *
 * <p>Background work:
 *
 * <ul>
 *   <li>{@code MemtableFlush}: writes frozen memtables to SSTables.
 *   <li>{@code Compaction}: carries out what is due, and the requests of administrators, which come
 *       through {@link io.quorate.sstable.maintenance.Maintenance}. A {@code CompactionJob} works
 *       in short steps: {@code RewriteJob}, {@code VerifyJob} or {@code ScrubJob}. {@link
 *       io.quorate.sstable.maintenance.CompactionHistory} lists the last jobs.
 *   <li>{@code PartitionCopy}: merges memtables or SSTables into new SSTables. {@link
 *       io.quorate.sstable.table.PurgeRule} and {@code PurgeLimit} decide which tombstones it may
 *       leave out.
 *   <li>{@link io.quorate.sstable.maintenance.Snapshots}: keeps, exports and imports the SSTables
 *       of tables.
 *   <li>{@code Arrivals}: the least timestamp of recent data, so that repairs can skip older data.
 *   <li>{@code Quarantine}: keeps damaged files.
 * </ul>
 *
 * <p>Start: {@code Recovery} opens the tables, and {@code ReplayedWrites} brings the writes of the
 * commit log into memtables. {@link io.quorate.sstable.Restore} does the same with an archived log,
 * up to a point in time.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A segment of the commit log is deleted after the manifests that list the SSTables with its
 *       writes are durable.
 *   <li>A manifest lists only files that are synced. A file is deleted only when no manifest lists
 *       it. Files that no manifest lists are removed at start.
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

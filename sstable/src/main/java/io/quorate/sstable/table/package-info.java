/**
 * The tables of a node on disk: their settings, their SSTables, and the files that describe them.
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.table.TableFiles}: all tables. It creates, opens and deletes
 *       their SSTables, which get their numbers from {@code SSTableNumbers}.
 *   <li>{@link io.quorate.sstable.table.Table}: one table. Its {@code Version} is an immutable list
 *       of SSTables, which the {@code TableManifest} stores in the {@code TableDirectory}, together
 *       with the {@link io.quorate.sstable.table.TableSettings}. An {@code IntervalTree} finds them
 *       by token.
 *   <li>{@code TokenCuts}: divides tokens among threads, by the size of their data.
 *   <li>{@code PartitionCopy}: merges memtables or SSTables into an {@code SSTableSeries}. {@link
 *       io.quorate.sstable.table.PurgeRule} and {@code PurgeLimit} decide which tombstones it may
 *       leave out.
 *   <li>{@code Quarantine}: keeps damaged SSTables, and writes that cannot be flushed. A read that
 *       needs them ends with a {@link io.quorate.sstable.table.ReadFailure}.
 *   <li>{@code CrashLoopGuard}: pauses work that has failed several times. {@code BugReports}: the
 *       exceptions that have ended such work. An operator sees both as {@code SetAsideWork}.
 *   <li>{@code Truncations}: the epoch of each table's last truncation. {@code
 *       UnrepairedTimestamps}: the least timestamp of recent data, so that repairs can skip older
 *       data.
 *   <li>{@code TableCounters} and {@code RequestSamples}: the requests of one shard for a table.
 *       {@code TableUse}, {@code TableStats} and {@code TableHistograms} are their sums.
 *   <li>{@link io.quorate.sstable.table.StorageEvents}: reports failures, and long work as a {@link
 *       io.quorate.sstable.table.StorageTask}.
 *   <li>{@code Backlog}, {@code WriteThrottle}: how far the merges of a table are behind, and the
 *       waits of its writes.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A manifest lists only files that are synced. A file is deleted only when no manifest lists
 *       it. Files that no manifest lists are removed at start.
 *   <li>Readers see a new version only after its manifest is durable.
 * </ul>
 *
 * <p>Threads: background threads change a table under its lock. Shards only read its current
 * version, and never take the lock.
 */
@NullMarked
package io.quorate.sstable.table;

import org.jspecify.annotations.NullMarked;

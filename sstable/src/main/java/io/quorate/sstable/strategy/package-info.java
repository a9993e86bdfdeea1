/**
 * The decisions of compaction: which SSTables of a table are merged, and when. Pure functions; the
 * engine carries them out.
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.strategy.CompactionSettings}: the CQL option {@code compaction}
 *       of a table, which gives the strategy.
 *   <li>{@link io.quorate.sstable.strategy.CompactionStrategy}: takes the SSTables as {@link
 *       io.quorate.sstable.strategy.CompactionCandidate}s and returns {@link
 *       io.quorate.sstable.strategy.CompactionPlan}s. There are four: {@code Unified} (the
 *       default), {@code SizeTiered}, {@code Leveled} and {@code TimeWindow}.
 *   <li>{@code Run}: the fragments of one merge, which count as one SSTable.
 *   <li>{@link io.quorate.sstable.strategy.DiskSpace}: the garbage that a table may have, and the
 *       size of fragments, on a disk that is more or less full.
 *   <li>{@code Overlap}: groups of SSTables whose token ranges overlap.
 *   <li>{@link io.quorate.sstable.strategy.TombstoneRule}: decides whether an SSTable is rewritten
 *       alone, for the tombstones in it that can be purged.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No two plans share an SSTable, and no plan has an SSTable that is being compacted.
 *   <li>Carrying out all plans, again and again, comes to an end.
 * </ul>
 *
 * <p>Threads: all values are immutable and safe for concurrent use.
 */
@NullMarked
package io.quorate.sstable.strategy;

import org.jspecify.annotations.NullMarked;

/**
 * SSTables: immutable files of rows in order. {@code docs/sstable-format.md} draws the format.
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.file.SSTableWriter}: writes one SSTable from entries in order.
 *       {@code CompressionBackoff} skips data that does not compress. {@code StatisticsCollector}
 *       gathers the {@link io.quorate.sstable.file.SSTableStatistics}; {@code OutlierCollector}
 *       finds the largest partitions, rows and collections for them.
 *   <li>{@link io.quorate.sstable.file.SSTable}: an open SSTable. Only its named {@code Sections}
 *       are in memory: the statistics, the {@code TokenSamples}, and the top levels of its indexes
 *       and its filter.
 *   <li>{@code IndexPage}: a page of a block index, which is a B+ tree. {@code IndexWriter} builds
 *       the tree, {@code IndexCursor} searches it.
 *   <li>{@code BloomFilter}: tells which partitions an SSTable lacks. {@code FilterWriter} writes
 *       its pages.
 *   <li>{@code CachedBlocks}: reads blocks and pages through the {@link
 *       io.quorate.sstable.block.BlockCache}.
 *   <li>{@code SSTableCursor}: searches for rows.
 *   <li>{@code SSTableScan}: reads a whole SSTable from its start, for compaction. It bypasses the
 *       cache and reads many blocks at once.
 *   <li>{@code PostingsWriter}: writes a secondary index into the same file, in segments of {@code
 *       PostingBlocks}. {@code PostingSegments} searches them.
 *   <li>{@link io.quorate.sstable.file.SSTableSlice}: a new SSTable with some tokens of another
 *       one. A {@code BlockSlice} and its {@code PostingsSlice}s copy stored blocks; an {@code
 *       EntrySlice} copies entries.
 *   <li>{@link io.quorate.sstable.file.SSTableSink}: takes the bytes of a new SSTable. A {@link
 *       io.quorate.sstable.file.NewFile} stores them.
 *   <li>{@link io.quorate.sstable.file.SalvagedTable}: the readable blocks of a damaged file.
 *       {@code BlockSearch} finds them where the index is damaged.
 *   <li>{@code CodesWriter}: writes a vector index into the same file. {@code CodeSegments} reads
 *       it, and {@code CodesSlice} copies some of its tokens.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A file gets its name after all of it is synced. It never changes afterwards.
 *   <li>Every byte is covered by a checksum, which is verified before the byte is used. A mismatch
 *       is a {@link io.quorate.environment.CorruptFileException}.
 *   <li>The memory of a writer does not grow with its file, except for 20 bytes per group of the
 *       filter.
 *   <li>A file is closed and deleted after its last reader has given its reference back.
 * </ul>
 *
 * <p>Threads: an open SSTable is safe for concurrent use. Cursors and writers belong to one thread.
 */
@NullMarked
package io.quorate.sstable.file;

import org.jspecify.annotations.NullMarked;

/**
 * Rows as bytes, and the rules by which they are merged. A row is encoded once, at the coordinator.
 * Messages, the commit log, memtables and SSTables all hold these bytes.
 *
 * <p>The encoding:
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.row.Mutation}: an update of one partition. {@link
 *       io.quorate.sstable.row.ApplyOutcome} is the answer to it.
 *   <li>A fragment holds rows and deletions of one partition. {@link
 *       io.quorate.sstable.row.FragmentWriter} writes it, {@link
 *       io.quorate.sstable.row.FragmentReader} and {@link io.quorate.sstable.row.RowReader} read
 *       it. The formats are drawn at the two readers.
 *   <li>{@link io.quorate.sstable.row.Dates}: the wall times of deletions and expiries.
 *   <li>{@link io.quorate.sstable.row.PartitionRows}: a fragment with its partition key.
 *   <li>{@link io.quorate.sstable.row.FragmentValidator}: checks fragments that come from the
 *       network or from a disk.
 *   <li>{@link io.quorate.sstable.row.RowKeys}: the order of rows in a partition. {@link
 *       io.quorate.sstable.row.StoreKey}: the order of all rows of a table.
 *   <li>{@link io.quorate.sstable.row.ByteReader} and {@link io.quorate.sstable.row.ByteWriter}:
 *       numbers and byte strings in arrays.
 *   <li>{@link io.quorate.sstable.row.SizeEstimate}: the amount of data in a range of tokens.
 *   <li>{@link io.quorate.sstable.row.Outlier}: a very large partition, row or collection.
 *   <li>{@link io.quorate.sstable.row.Lifetime}: the time from the timestamp of a value to its
 *       expiry.
 * </ul>
 *
 * <p>Data that is too large to be handled whole, by the {@link io.quorate.sstable.row.RowSizes}:
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.row.RowPieces}: stores a row as several entries, in the order of
 *       {@link io.quorate.sstable.row.CellKeys}. {@code CellMerger} merges them one piece at a
 *       time.
 *   <li>{@link io.quorate.sstable.row.CellSelection}: the cells of a large row that a read wants.
 *       {@link io.quorate.sstable.row.RowParts} joins the answers of several reads.
 *   <li>{@link io.quorate.sstable.row.RangeTombstones}: those of one partition, in an SSTable
 *       ({@link io.quorate.sstable.row.StoredRanges}) or in memory ({@link
 *       io.quorate.sstable.row.RangeTombstoneMap}). {@code RangeMerger} merges them one range at a
 *       time.
 *   <li>{@link io.quorate.sstable.row.OutsideRows}: lets a merge consult further SSTables, one row
 *       at a time.
 *   <li>{@code MutationSplit}: divides a repair that the commit log cannot hold.
 * </ul>
 *
 * <p>Merging, from a single row to a whole table:
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.row.RowMerger}: merges the versions of one row. It alone decides
 *       which value wins; the rules stand in its class comment.
 *   <li>{@link io.quorate.sstable.row.ColumnMapping}: converts rows to other column ids, for
 *       imports.
 *   <li>{@link io.quorate.sstable.row.PartitionMerger}: merges one partition, row by row, from
 *       several {@link io.quorate.sstable.row.RowCursor}s. Flushes and compaction write its rows to
 *       SSTables; {@link io.quorate.sstable.row.FragmentAssembler} writes them as the answer to a
 *       read.
 *   <li>{@link io.quorate.sstable.row.PartitionWalk}: walks through several memtables and SSTables,
 *       each seen as an {@link io.quorate.sstable.row.EntryCursor}, partition by partition.
 *   <li>{@link io.quorate.sstable.row.FragmentMerger}: merges the fragments that replicas return.
 *       {@link io.quorate.sstable.row.FragmentDiff}: the part of the merged rows that one replica
 *       lacks. {@link io.quorate.sstable.row.Digest}: a hash by which replicas are compared.
 *   <li>{@code MutationMerger}: merges the mutations of a batch that change one partition.
 *   <li>{@link io.quorate.sstable.row.Projection}: some rows and columns of a merged fragment.
 *   <li>{@link io.quorate.sstable.row.FragmentOverlap}: the stored data that a change replaces.
 *   <li>{@link io.quorate.sstable.row.FragmentDeletions}: a fragment without its values.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Merging is commutative, associative and idempotent. Replicas that have received the same
 *       updates hold the same bytes, in whatever order the updates came. Replaying an update does
 *       no harm.
 *   <li>Equal canonical fragments are equal byte by byte.
 * </ul>
 *
 * <p>Threads: readers, writers, cursors and mergers are reused and belong to one thread. Mutations,
 * keys, limits and results are immutable. Nothing here waits or does I/O, except a cursor over an
 * SSTable that reads a block.
 */
@NullMarked
package io.quorate.sstable.row;

import org.jspecify.annotations.NullMarked;

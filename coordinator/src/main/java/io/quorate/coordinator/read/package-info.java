/**
 * Reads, with speculative retries and read repair.
 *
 * <ul>
 *   <li>{@code ReadProgress}: the rules of all reads and their repairs, without I/O. Begin here.
 *   <li>{@code ReadCoordination}: one read of one partition.
 *   <li>{@code RangeCoordination}: one read of partitions in token order.
 *   <li>{@code ViewRead}: one read of a materialized view. A {@code ViewLookup} asks the replicas
 *       for their first rows, and {@code ViewRows} sorts these.
 *   <li>{@code IndexedRead}: one read through secondary indexes. An {@code IndexLookup} asks the
 *       replicas for candidates, and {@code CandidateLists} intersects the answers for several
 *       conditions.
 *   <li>{@code SearchReads}: the reads of the rows that an index or a view has named.
 *   <li>{@code ReadRound}: the messages and timers of all reads.
 *   <li>{@code CandidateLookup}: the first step of an indexed read, which finds only keys.
 *   <li>{@code VectorLookup}: asks the replicas for their rows that are nearest to a vector.
 *   <li>{@code RingLookup}: asks enough replicas of a range, for all lookups.
 * </ul>
 *
 * <p>Invariant: a read at QUORUM is answered after the rows that it returns are on a quorum, unless
 * its table has {@code read_repair = 'NONE'}.
 *
 * <p>Threads: a read belongs to the shard that received it.
 */
@NullMarked
package io.quorate.coordinator.read;

import org.jspecify.annotations.NullMarked;

/**
 * Anti-entropy repair.
 *
 * <ul>
 *   <li>{@code TableRepair}: compares the replicas of a table, and reads the ranges that differ,
 *       which repairs them.
 *   <li>{@code RepairService}: starts repairs, and asks replicas for checksums of their rows.
 *       {@code RangeChecksum} computes them.
 *   <li>{@code DividedRepair}: repairs several spans of a large table at the same time.
 * </ul>
 *
 * <p>The module {@code node} decides when a repair runs.
 *
 * <p>Threads: a repair belongs to the shard that started it. On a large node, other shards send its
 * requests. The pool hashes the rows of SSTables.
 */
@NullMarked
package io.quorate.coordinator.repair;

import org.jspecify.annotations.NullMarked;

/**
 * Anti-entropy repair.
 *
 * <ul>
 *   <li>{@code TableRepair}: compares the replicas of a table, and reads the ranges that differ,
 *       which repairs them.
 *   <li>{@code RepairService}: starts repairs, and asks replicas for checksums of their rows.
 *       {@code RangeChecksum} computes them.
 * </ul>
 *
 * <p>The module {@code node} decides when a repair runs.
 *
 * <p>Threads: a repair belongs to the shard that started it.
 */
@NullMarked
package io.quorate.coordinator.repair;

import org.jspecify.annotations.NullMarked;

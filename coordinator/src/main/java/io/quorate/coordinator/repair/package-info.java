/**
 * Anti-entropy repair, and streaming.
 *
 * <ul>
 *   <li>{@code TableRepair}: compares the replicas of a table, and reads the ranges that differ,
 *       which repairs them.
 *   <li>{@code RepairService}: starts repairs, and asks replicas for checksums of their rows.
 *       {@code RangeChecksum} computes them.
 *   <li>{@code FileFetch}: streams SSTables from another node to this one. {@code FileService}
 *       answers it there, and {@code FileCodec} has their messages.
 *   <li>{@code RangeFetch}: streams a token range row by row, where files do not serve.
 *   <li>{@code StreamPace}: slows both down while they delay clients.
 * </ul>
 *
 * <p>The module {@code node} decides when these run.
 *
 * <p>Threads: a repair or a fetch belongs to the shard that started it.
 */
@NullMarked
package io.quorate.coordinator.repair;

import org.jspecify.annotations.NullMarked;

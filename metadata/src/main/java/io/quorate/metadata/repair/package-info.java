/**
 * The state of the repair rounds, which decides when tombstones are purged.
 *
 * <ul>
 *   <li>{@link RepairRounds}: the time until which the replicas are equal. {@link RepairRound}: the
 *       round in progress.
 *   <li>{@link HeldRanges}: the ranges that wait for a comparison after a move.
 *   <li>{@link HintWait}: the wait for hints and logged batches. {@link MarkedTables}: the tables
 *       that have had such writes.
 *   <li>{@link BackdatedTables}: the tables that have received old timestamps.
 * </ul>
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata.repair;

import org.jspecify.annotations.NullMarked;

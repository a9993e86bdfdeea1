/**
 * Transactions, and conditional batches over several partitions. This package finds their rows and
 * evaluates them. The coordinator locks, reads and commits.
 *
 * <ul>
 *   <li>{@code TransactionPlanner}: checks a statement and creates its {@code TransactionPlan}.
 *       {@code BranchConditions} converts the conditions of its IF.
 *   <li>{@code BoundTransaction}: a plan with its values. {@code ConditionalBatch}: the statements
 *       of a batch with their values.
 *   <li>{@code Footprint}: the partitions and rows of either, and their mutations.
 *   <li>{@code ResultForm}: the encoding of a result, which replicas keep for repetitions.
 * </ul>
 *
 * <p>Invariants: all rows are known before anything is read. An evaluation has no effect, and all
 * its terms see the state before the transaction.
 *
 * <p>Threading: a plan is immutable. The other objects belong to the shard that evaluates them.
 */
@NullMarked
package io.quorate.cql.transaction;

import org.jspecify.annotations.NullMarked;

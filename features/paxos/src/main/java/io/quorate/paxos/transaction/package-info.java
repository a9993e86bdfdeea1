/**
 * Transactions over several partitions. A coordinator locks the rows at the Paxos proposers of
 * their partitions, evaluates the transaction, and stores its changes as intents. The transaction
 * is committed when each partition has chosen its intent, as in Paxos Commit (Gray and Lamport,
 * 2006). The coordinator stores nothing. The rules at each partition are in {@code paxos.lock}.
 *
 * <ul>
 *   <li>{@code TransactionService}: starts coordinations, and the recovery of old intents.
 *   <li>{@code TransactionCoordination}: one transaction, with all its attempts.
 *   <li>{@code RowsToLock}: the rows that an attempt locks, so that a LIMIT needs only a few.
 *   <li>{@code Locking}: takes the locks of an attempt without a deadlock.
 *   <li>{@code AtomicCommit}: decides an attempt from the votes of its partitions, and resolves its
 *       intents. Coordinators and recoveries both use it.
 *   <li>{@code ProposerLink}: gets a step to the proposer of one partition, and renews its lock.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An attempt commits only if no partition can answer {@code ABSENT}, and aborts only after
 *       one has. Silence decides nothing.
 *   <li>Commit records are removed only after all partitions have resolved their intents.
 * </ul>
 *
 * <p>Threads: a transaction belongs to the shard that received it, and a recovery to the shard of
 * the intent.
 */
@NullMarked
package io.quorate.paxos.transaction;

import org.jspecify.annotations.NullMarked;

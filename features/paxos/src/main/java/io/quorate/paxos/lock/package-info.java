/**
 * The rules of transactions at one partition: two-phase locking, and intents. They do no I/O. The
 * Paxos proposer of the partition applies them, and replicates the intents.
 *
 * <ul>
 *   <li>{@code Attempt}: one try to run a transaction. {@code Participant}: one of its partitions.
 *   <li>{@code Claim}: the rows that a request reads and may write.
 *   <li>{@code Intent}: the changes of an attempt in one partition, before they are applied.
 *   <li>{@code Step}: a message to a proposer. {@code StepReply}: its answer. {@code StepCodec}
 *       encodes them, and intents.
 *   <li>{@code LockTable}: the locks of a partition, and the requests that wait for them.
 *   <li>{@code StepBatch}: evaluates the steps that are decided together.
 *   <li>{@code SerialRows}: the rules about rows that steps share with conditional updates. {@code
 *       ChangeTimestamp}: the timestamp of their changes.
 *   <li>{@code TransactionMetrics}, {@code HeldIntent}, {@code LockedPartition}: for monitoring.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The claims of the locks and intents of a partition do not conflict.
 *   <li>An intent is made only from the lock with its ticket. So an attempt that has neither at a
 *       partition can never commit.
 * </ul>
 *
 * <p>Threads: a lock table belongs to the shard that owns its token. The records are immutable.
 */
@NullMarked
package io.quorate.paxos.lock;

import org.jspecify.annotations.NullMarked;

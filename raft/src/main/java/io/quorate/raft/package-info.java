/**
 * Consensus on one replicated log, after Ongaro's dissertation <i>Consensus: Bridging Theory and
 * Practice</i> (Stanford, 2014). Section numbers in this package refer to it.
 *
 * <p>The core makes the decisions and does no I/O:
 *
 * <ul>
 *   <li>{@link io.quorate.raft.RaftCore}: terms, elections and the follower's side of replication.
 *       Messages and ticks go in. Messages to send, entries to persist and entries to apply come
 *       out.
 *   <li>{@code Leadership}: the leader's side for one term: replication, commitment, leadership
 *       transfer and voter changes. {@code ReadIndex}: linearizable reads that wait for the leader.
 *   <li>{@link io.quorate.raft.Configuration}: the voters, and the majority that a decision needs.
 *       It is an entry of the log and takes effect as soon as it is appended ({@code
 *       ConfigurationHistory}).
 *   <li>{@code CatchUp}: fetches committed entries from any member, also without a leader.
 *   <li>{@code Outbox}: messages to send, state to persist, and messages that wait for the disk.
 *   <li>{@code RaftLog}: the entries in memory, and the indexes up to which they are persisted,
 *       committed and applied.
 *   <li>{@code Progress}: the leader's knowledge of one peer's log, and its send window.
 *   <li>{@link io.quorate.raft.Message}: the messages between members, with {@code MessageCodec}.
 * </ul>
 *
 * <p>The driver carries the decisions out:
 *
 * <ul>
 *   <li>{@link io.quorate.raft.RaftNode}: connects one core to the clock, the disk and the network.
 *   <li>{@code Proposals}: forwards proposals to the leader, which lets its state machine decide on
 *       them. It retries them, and answers each exactly once. {@code PendingProposals} and {@code
 *       PendingReads} hold the callers that wait. {@code VoterChange} is the request that is under
 *       way to change the voters.
 *   <li>{@code ReplicatedState}: the state machine, and {@code AppliedProposals}, which makes a
 *       retried proposal apply once.
 *   <li>{@code LogThread}: the thread on which the log waits for the disk.
 *   <li>{@code DurableLog}: segments, hard state and snapshot on disk. {@code LogRecovery} reads
 *       them after a restart or a crash.
 *   <li>{@link io.quorate.raft.Ring}: the identity of the ring that a member belongs to, stored in
 *       {@code RingFile}. When a ring has lost its majority, an operator can replace it by a new
 *       one. {@link io.quorate.raft.RecoveryPlan} decides whether that is safe, from each member's
 *       {@link io.quorate.raft.RingEvidence}. {@code RingMove} and {@code OtherRings} bring the
 *       members into the new ring.
 *   <li>{@code StateAgreement} and {@code StateReports}: detect members whose state machines have
 *       diverged. {@code StallWatch}: detects a leader that makes no progress.
 * </ul>
 *
 * <p>{@link io.quorate.raft.SafetyChecker} checks the safety properties in simulations.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A vote, an accepted entry or a term is on disk before another member learns of it.
 *   <li>An entry is applied only when it is committed and on this node's disk.
 *   <li>A committed entry is never truncated, unless an operator replaces the ring.
 *   <li>While the voters change, each decision needs a majority of the old voters and a majority of
 *       the new ones.
 * </ul>
 *
 * <p>Threading: a node's core and driver belong to one shard. Only {@code DurableLog} is used on
 * another thread, the node's {@code raft-log} executor, one task at a time.
 */
@NullMarked
package io.quorate.raft;

import org.jspecify.annotations.NullMarked;

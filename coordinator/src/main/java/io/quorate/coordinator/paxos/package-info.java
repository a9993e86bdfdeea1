/**
 * The rules of conditional updates and SERIAL reads. Each partition has a register at each of its
 * replicas, and its updates are decided by Multi-Paxos on these registers.
 *
 * <ul>
 *   <li>{@link io.quorate.coordinator.paxos.Ballot}: identifies a proposer for some time. {@link
 *       io.quorate.coordinator.paxos.ProposalNumber}: the number of one proposal of a ballot.
 *   <li>{@link io.quorate.coordinator.paxos.Proposal}: an update that a majority accepts or not.
 *       {@link io.quorate.coordinator.paxos.StatementOutcome}: the outcome of one of its
 *       statements.
 *   <li>{@link io.quorate.coordinator.paxos.PaxosRegister}: the state of one partition at one
 *       replica, and the rules by which it answers.
 *   <li>{@link io.quorate.coordinator.paxos.RegisterRows}: registers as rows of an internal table.
 * </ul>
 *
 * <p>Everything here is immutable, and nothing does I/O. The messages, the disk and the queues are
 * in {@code io.quorate.coordinator}.
 */
@NullMarked
package io.quorate.coordinator.paxos;

import org.jspecify.annotations.NullMarked;

/**
 * Conditional updates, which Cassandra calls lightweight transactions, and SERIAL reads. The
 * replicas of each partition decide on its updates with Multi-Paxos. Each of them is an acceptor,
 * and one of them is also the proposer.
 *
 * <p>Each package may use only those below it:
 *
 * <pre>
 * paxos.feature       connects the others to a node
 * paxos.transaction   transactions over several partitions
 * paxos               the decisions of one partition
 * paxos.lock          the locks and intents of one partition
 * </pre>
 *
 * <p>The way of a statement:
 *
 * <ul>
 *   <li>{@code SerialService}: connects the following. {@code SerialCoordination}: sends one
 *       statement to the proposer of its partition, in the form of {@code SerialCodec}. {@code
 *       ForwardedStatements} receives it there, and {@code LatestArrivals} recognizes a second
 *       copy. {@code SerialRead}: a read as a statement. {@code ForwardedSteps}: carries the steps
 *       of transactions, which use the same queues.
 *   <li>{@code Proposer}: has a {@code PaxosQueue} for each partition. {@code Submission}: a
 *       statement in a queue. {@code StatementBatch}: evaluates the statements that are decided
 *       together.
 *   <li>{@code PaxosRound}: sends one {@code PaxosRequest} to all acceptors, and counts each {@code
 *       PaxosReply}. {@code PaxosRepair}: makes sure that a majority has the rows. {@code
 *       PaxosCommit}: applies an update everywhere.
 *   <li>{@code QuietRead}: a SERIAL read without a ballot. {@code Rivalry}: the rules between the
 *       proposers of two data centres.
 *   <li>{@code Acceptor}: answers proposers. {@code HeldRegisters}: its registers in memory. {@code
 *       UnsyncedRecords}: its writes that the storage engine does not show yet.
 * </ul>
 *
 * <p>The rules, which are immutable and do no I/O:
 *
 * <ul>
 *   <li>{@code Ballot}: one node's attempt to propose. {@code ProposalNumber}: the place of a
 *       proposal in its ballot.
 *   <li>{@code Proposal}: an update, with a {@code StatementOutcome} for each of its statements.
 *       {@code ProposalCodec} encodes it.
 *   <li>{@code PaxosRegister}: the state of one partition at one acceptor. {@code RegisterRows}:
 *       registers as rows of an internal table.
 * </ul>
 *
 * <p>Between and after statements:
 *
 * <ul>
 *   <li>{@code PaxosBarrier}: makes reads wait for {@code OpenProposals}, and refuses them after
 *       {@code SkippedProposals}. {@code HeldIntents}: finds intents that need a recovery.
 *   <li>{@code RegisterSweep}: finds open proposals after a restart, and deletes unused registers.
 *       {@code RegisterFloor}: replaces the promises of deleted registers.
 *   <li>{@link RetiredOutcomes}: finds the outcome of a request from before a truncation.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>An acceptor grants a request only after its register is on disk.
 *   <li>A proposal changes rows only after a majority has accepted it.
 * </ul>
 *
 * <p>Threads: the queue and the register of a partition belong to the shard that owns its token.
 */
@NullMarked
package io.quorate.paxos;

import org.jspecify.annotations.NullMarked;

/**
 * Coordination of requests. This node finds the replicas of a row, asks them, counts their answers
 * and repairs those that lack something. The same package answers as a replica when another node
 * coordinates.
 *
 * <p>A request of a client:
 *
 * <ul>
 *   <li>{@link io.quorate.coordinator.request.Coordinator}: the interface to the query language.
 *       {@link io.quorate.coordinator.RingCoordinator} implements it, and starts one of the
 *       following for each request.
 *   <li>{@code WriteCoordination}: one write.
 *   <li>{@code CounterCoordination}: one increment of counters, as a {@code ForwardedIncrement} to
 *       one of the replicas.
 *   <li>{@code ReadCoordination}: one read of one partition. {@code LocalRead}: the answer of this
 *       node, when it is enough.
 *   <li>{@code RangeCoordination}: one read of partitions in the order of the ring.
 *   <li>{@code IndexedRead}: one read through secondary indexes. An {@code IndexLookup} sends an
 *       {@code IndexRequest} to the replicas, and {@code CandidateLists} intersects the answers for
 *       several conditions. The package {@code index} computes the terms.
 *   <li>{@code CausalRequest}: one request of a client with a causal context, which must return
 *       nothing older than the client has read or written. {@code SeenReplicas}: the replicas that
 *       it needs for this.
 *   <li>{@code Truncation}: one TRUNCATE.
 *   <li>{@code Replanning}: sends a request again when ownership has changed meanwhile.
 *   <li>{@link io.quorate.coordinator.request.RequestFailure}: the reason why a request failed.
 *   <li>{@code CoordinationTrace}: adds the steps of a request to its trace, if it is traced.
 *       {@code TraceLookup} finds traces, also those of other nodes. {@code coordinator.tracing}
 *       has the traces themselves.
 * </ul>
 *
 * <p>Replicas and their answers:
 *
 * <ul>
 *   <li>{@code Replicas}: access to the replicas, and to hints for those that are down. {@code
 *       ReplicaOrder} says which of them a read prefers, and {@code SlowReplicas} which of them are
 *       slow.
 *   <li>{@code QuorumTracker}: counts answers against a consistency level. {@code RequestQuorum}
 *       counts them in both sets of owners while ownership changes.
 *   <li>{@code Reconciliation}: the merged rows of several replicas. {@code Repairs}: the repairs
 *       that the answer waits for.
 *   <li>{@link io.quorate.coordinator.replica.LocalReplica}: the data of this node, from any shard.
 *       {@code Refusal}: the reason why a replica refused.
 *   <li>{@link io.quorate.coordinator.replica.ReplicaService}: answers other coordinators.
 *   <li>{@code CounterLeader}: adds to counters, in one {@code CounterQueue} for each partition.
 *       {@code CounterUpdate}: the amounts and the totals. {@code SeenNumbers} recognises
 *       increments that arrive twice.
 * </ul>
 *
 * <p>Conditional updates and SERIAL reads, whose rules are in {@code coordinator.paxos}:
 *
 * <ul>
 *   <li>{@code SerialService}: connects the following. {@code SerialCoordination}: one statement of
 *       a client, which is sent to the proposer of its partition.
 *   <li>{@code Proposer}: has a {@code PaxosQueue} for each partition. {@code Submission}: a
 *       statement in a queue. {@code StatementBatch}: evaluates the statements that are decided
 *       together.
 *   <li>{@code PaxosRound}: one request to all replicas. {@code PaxosRepair}: makes sure that a
 *       majority has the rows. {@code PaxosCommit}: applies an update everywhere.
 *   <li>{@code Acceptor}: answers proposers. {@code HeldRegisters}: its registers in memory.
 *   <li>{@code OpenProposals}: has proposals completed whose proposer has failed. {@code
 *       RegisterSweep}: finds them after a restart, and deletes registers that nobody uses. {@code
 *       RegisterFloor}: replaces the promises of deleted registers.
 * </ul>
 *
 * <p>Messages and time:
 *
 * <ul>
 *   <li>{@link io.quorate.coordinator.internode.Internode}: requests and responses between nodes.
 *       {@link io.quorate.coordinator.internode.Verb} names them, and {@code ReadCodec} encodes
 *       reads.
 *   <li>{@code TimeoutWheel}: the deadlines of a shard's requests. {@code ResponseTimes}: says when
 *       an answer is overdue.
 *   <li>{@link io.quorate.coordinator.internode.ClusterClock}: the clock that all nodes follow.
 *       {@code ClockLead} selects it, and {@code HybridClock} takes write timestamps from it.
 * </ul>
 *
 * <p>Work that outlives a request:
 *
 * <ul>
 *   <li>{@link io.quorate.coordinator.write.BatchLog}: completes logged batches after a crash.
 *       {@code LoggedBatch}: one batch at its coordinator. {@code BatchEntry}: its form on disk and
 *       in messages.
 *   <li>{@link io.quorate.coordinator.quorum.Hints}: keeps writes for replicas that missed them.
 *       {@link io.quorate.coordinator.write.HintDelivery} sends them later, each as a {@code
 *       HintedMutation}.
 *   <li>{@link io.quorate.coordinator.repair.RangeFetch}: copies a range from another node to a new
 *       owner.
 *   <li>{@link io.quorate.coordinator.repair.TableRepair}: compares the replicas of a table, and
 *       repairs them. {@code RepairService} asks them for checksums of their rows ({@code
 *       RangeChecksum}).
 *   <li>{@link io.quorate.coordinator.replica.PurgeHorizon}: the tombstones that all replicas have.
 *   <li>{@link io.quorate.coordinator.request.MetadataRing}: the metadata of the cluster, as
 *       requests use them. {@code metadata} has the metadata themselves.
 * </ul>
 *
 * <p>Invariants, checked in production too:
 *
 * <ul>
 *   <li>The answer of a replica is counted once for each request ({@code RequestQuorum}).
 *   <li>A request is answered once for each time that it was planned ({@code Replanning}).
 * </ul>
 *
 * <p>And by construction:
 *
 * <ul>
 *   <li>A write is never undone. Each replica that did not acknowledge a write gets a hint, unless
 *       all of them refused it.
 *   <li>A read at QUORUM is answered after the rows that it returns are on a quorum.
 *   <li>A replica refuses a request that was planned before the last change of ownership, or before
 *       the last repair round.
 * </ul>
 *
 * <p>Threading: a request belongs to the shard that received it, and its answer arrives there. The
 * classes of one request are not thread-safe. {@code RingCoordinator}, {@code Replicas}, {@code
 * LocalReplica}, {@code Internode} and the clocks can be used from every shard.
 */
@NullMarked
package io.quorate.coordinator;

import org.jspecify.annotations.NullMarked;

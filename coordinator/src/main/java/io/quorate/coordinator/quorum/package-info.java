/**
 * The replicas of a request, and the counting of their answers.
 *
 * <ul>
 *   <li>{@code Replicas}: reaches this node, other nodes, and hints for nodes that are down. {@code
 *       ReplicaOrder}: the replicas that a request prefers. {@code Fanout}: one copy of a request
 *       for each other data centre.
 *   <li>{@code QuorumTracker}: counts answers against a consistency level. {@code RequestQuorum}
 *       counts them in both sets of owners while ownership changes.
 *   <li>{@code Replanning}: sends a request again if ownership has changed meanwhile.
 *   <li>{@code CausalRequest}: the quorum of a client with a causal context. {@code SeenReplicas}:
 *       the replicas that this context names.
 *   <li>{@code Hints}: keeps writes for replicas that missed them, each as a {@code
 *       HintedMutation}. {@code TableMarks}: marks the tables in which a hint may count at ANY.
 *   <li>{@code CoordinationTrace}: adds the steps of a request to its trace.
 *   <li>{@code ReplicaWaits}: slows clients down if the replicas of their level are behind.
 * </ul>
 *
 * <p>Invariants, checked in production too:
 *
 * <ul>
 *   <li>The answer of a replica is counted once for each request ({@code RequestQuorum}).
 *   <li>A request is answered once for each time that it was planned ({@code Replanning}).
 * </ul>
 *
 * <p>Threads: {@code Replicas} can be used from every shard. The other objects belong to the shard
 * of their request.
 */
@NullMarked
package io.quorate.coordinator.quorum;

import org.jspecify.annotations.NullMarked;

/**
 * Messages between nodes, and time.
 *
 * <ul>
 *   <li>{@code Internode}: requests and responses. {@code Verb} names the messages. {@code
 *       ReplicaRefusal}: the reason why a request has no result.
 *   <li>{@code Wire}: the primitives of all messages, such as ids, lists and bytes.
 *   <li>{@code PackedMessages}: compression between data centres.
 *   <li>{@code RequestTimes}: the measured times by which a request counts as lost.
 *   <li>{@code Peers}: the distance and the health of each node. {@code LinkWatch} judges them, by
 *       a {@code LinkProbe} for each link.
 *   <li>{@code RequestSenders}: the addresses that have sent requests lately.
 *   <li>{@code TimeoutWheel}: the deadlines of a shard's requests.
 *   <li>{@code ResponseTimes}: decides when an answer is overdue, for speculative retries. {@code
 *       SlowReplicas}: the nodes that reads avoid, like Cassandra's dynamic snitch.
 *   <li>{@code ClusterClock}: the clock that all nodes follow. {@code ClockLead} selects it, and
 *       {@code HybridClock} takes write timestamps from it. {@link CheckedClock}: the wall clock by
 *       which data expire. {@code ClockPeers}: the nodes that exchange their clocks. {@code
 *       ClockPace}: the course of the cluster clock between two exchanges.
 * </ul>
 *
 * <p>Invariant: each request ends once, with a response or at its deadline.
 *
 * <p>Threads: {@code Internode} and the clocks can be used from every shard. Each shard has its own
 * timeouts and response times.
 */
@NullMarked
package io.quorate.coordinator.internode;

import org.jspecify.annotations.NullMarked;

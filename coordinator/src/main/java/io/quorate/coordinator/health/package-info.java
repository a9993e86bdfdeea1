/**
 * The distance, the speed and the health of other nodes, by which requests choose their replicas.
 *
 * <ul>
 *   <li>{@code Peers}: the distance and the health of each node. {@code LinkWatch} judges them, by
 *       a {@code LinkProbe} for each link.
 *   <li>{@code ResponseTimes}: decides when an answer is overdue, for speculative retries.
 *   <li>{@code SlowReplicas}: the nodes that reads avoid, like Cassandra's dynamic snitch.
 * </ul>
 *
 * <p>Threads: {@code Peers} can be used from every shard. Each shard has its own response times.
 */
@NullMarked
package io.quorate.coordinator.health;

import org.jspecify.annotations.NullMarked;

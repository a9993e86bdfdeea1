/**
 * Coordination of requests. This node finds the replicas of a row, asks them, counts their answers
 * and repairs the replicas that lack data. It also answers as a replica when another node
 * coordinates.
 *
 * <p>Each package may use only the packages below it:
 *
 * <pre>
 * coordinator             the entry point, TRUNCATE, the lookup of traces
 * coordinator.stream      streaming of token ranges to this node
 * coordinator.repair      anti-entropy repair
 * coordinator.counter     increments of counters
 * coordinator.read        reads of partitions, of token ranges and through indexes
 * coordinator.write       writes, logged batches, the delivery of hints
 * coordinator.quorum      the replicas of a request, and the counting of their answers
 * coordinator.replica     this node as a replica
 * coordinator.clock       the cluster clock
 * coordinator.internode   messages between nodes, and their timeouts
 * coordinator.health      the distance, the speed and the health of other nodes
 * coordinator.request     the interface to the query language
 * coordinator.index       the terms of secondary indexes
 * coordinator.tracing     traces of single requests
 * </pre>
 *
 * <ul>
 *   <li>{@code RingCoordinator}: implements {@code Coordinator}, and starts one coordination for
 *       each request.
 *   <li>{@code Truncation}: one TRUNCATE.
 *   <li>{@code Drop}: one DROP, which first lets the transactions of its tables end.
 *   <li>{@code EpochBarrier}: waits until other nodes have the metadata of this node.
 *   <li>{@code TraceLookup}: finds traces, also those of other nodes.
 * </ul>
 *
 * <p>Threads: a request belongs to the shard that received it, and its answer arrives there. The
 * classes of one request are not thread-safe. The services that start them can be used from every
 * shard.
 */
@NullMarked
package io.quorate.coordinator;

import org.jspecify.annotations.NullMarked;

/**
 * Messages between nodes.
 *
 * <ul>
 *   <li>{@code Internode}: requests and responses. {@code Verb} names the messages. {@code
 *       ReplicaRefusal}: the reason why a request has no result.
 *   <li>{@code EarlyAnswer}: keeps an answer until its receiver is known.
 *   <li>{@code Wire}: the primitives of all messages, such as ids, lists and bytes.
 *   <li>{@code PackedMessages}: compression between data centres.
 *   <li>{@code RequestTimes}: the measured times by which a request counts as lost.
 *   <li>{@code RequestSenders}: the addresses that have sent requests lately.
 *   <li>{@code TimeoutWheel}: the deadlines of a shard's requests.
 * </ul>
 *
 * <p>Invariant: each request ends once, with a response or at its deadline.
 *
 * <p>Threads: {@code Internode} can be used from every shard. Each shard has its own timeouts.
 */
@NullMarked
package io.quorate.coordinator.internode;

import org.jspecify.annotations.NullMarked;

/**
 * This node's part in changes of ownership: bootstrap, decommission, and the streaming of rows.
 *
 * <ul>
 *   <li>{@code OwnershipParts}: builds the parts of this package.
 *   <li>{@link io.quorate.node.ownership.Joining}: the join of this node, step by step.
 *   <li>{@link io.quorate.node.ownership.Transitions}: follows the changes of ownership in the
 *       metadata. Acknowledges their steps, and fetches the rows that this node will own.
 *   <li>{@code SharedFetch}: the fetches for one change. The new replicas of a data centre divide
 *       the ranges of distant sources among them.
 *   <li>{@link io.quorate.node.ownership.OwnershipLeader}: on the leader of the metadata ring,
 *       proposes the changes that need no operator. {@link io.quorate.node.ownership.NextChange}
 *       chooses them by the {@link io.quorate.node.config.OwnershipPolicy}.
 *   <li>{@link io.quorate.node.ownership.Rebuild}: fetches the rows of this node from another data
 *       centre.
 *   <li>{@link io.quorate.node.ownership.Streaming}: fetches ranges of rows from other nodes.
 *       {@code StreamingLog} remembers the finished parts across restarts, and {@code
 *       StreamingFactory} connects both to the parts of the node.
 *   <li>{@link io.quorate.node.ownership.Cleanup}: removes the rows that this node does not own any
 *       more.
 *   <li>{@link io.quorate.node.ownership.OutdatedRows}: hides and removes the rows that are left in
 *       a range which this node gains again.
 * </ul>
 *
 * <p>The metadata decide who owns which rows. {@link io.quorate.metadata.ring.Transition} says what
 * each step of a change means.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A node acknowledges a step when none of its shards plans requests with the step before, not
 *       even after a power loss.
 *   <li>A node owns a range for reads only after it has fetched the rows of the range.
 * </ul>
 *
 * <p>Threads: everything belongs to the first shard, except for the chunks of a {@code
 * DelegatedFetch}. The progress may be read by any thread.
 */
@NullMarked
package io.quorate.node.ownership;

import org.jspecify.annotations.NullMarked;

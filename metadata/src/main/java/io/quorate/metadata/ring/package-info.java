/**
 * The nodes, and the ranges that they own.
 *
 * <ul>
 *   <li>{@link NodeInfo}: a node. {@link JoiningNode}: a new node that has not joined yet.
 *   <li>{@link Topology}: all nodes, and each {@link Transition}, which changes the owners in
 *       steps. {@link MissedRanges}: the ranges that moved while a replica was down.
 *   <li>{@link TokenRing}: the ranges, and the replicas that follow from a replication. {@link
 *       Ownership}: the replicas of each keyspace on one ring. {@link MissingReplicas}: those for
 *       which there are no nodes.
 *   <li>{@link Placement}: the replicas at one epoch, which are on two rings during a transition.
 *   <li>{@link TokenAllocation}: chooses the tokens of a new node, so that {@code ReplicaShares}
 *       are even.
 *   <li>{@link CanaryTable}: the table with which nodes probe each other.
 * </ul>
 *
 * <p>Invariant: in each step of a transition, the replicas of a write and those of a later read
 * overlap.
 *
 * <p>Threading: everything here is immutable, or belongs to one call.
 */
@NullMarked
package io.quorate.metadata.ring;

import org.jspecify.annotations.NullMarked;

/**
 * The members of the cluster and their liveness. Gossip spreads only liveness, load, and the
 * versions that nodes have. The metadata ring decides which nodes belong to the cluster and which
 * data they own.
 *
 * <ul>
 *   <li>{@link io.quorate.gossip.Membership}: the driver. Requests ask it which nodes are alive.
 *   <li>{@code GossipCore}: the state machine. It reconciles versioned states in three messages,
 *       after van Renesse et al., <i>Efficient Reconciliation and Flow Control for Anti-Entropy
 *       Protocols</i> (2008), like Cassandra's gossiper.
 *   <li>{@code PeerState}: the known state of one node. {@code PhiAccrual}: its failure detector.
 *   <li>{@code GossipMessage}, {@code GossipCodec}: the messages and their encoding.
 *   <li>{@link io.quorate.gossip.Member}: a node, as it describes itself.
 * </ul>
 *
 * <p>A node is declared down in two steps. First its silence becomes improbable, compared with its
 * past heartbeats (phi accrual: Hayashibara et al., SRDS 2004). Then it is pinged directly and by
 * up to three other members (SWIM: Das et al., DSN 2002), and none of them gets an answer.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Of two states of a node, the one with the later (generation, version) wins, whichever
 *       member sent it.
 *   <li>Only a message from the node itself, or a heartbeat that has risen, makes a node alive.
 *   <li>A node that was paused does not blame the others for the silence.
 * </ul>
 *
 * <p>Threading: all state belongs to one shard. The members and their liveness may be read from any
 * thread.
 */
@NullMarked
package io.quorate.gossip;

import org.jspecify.annotations.NullMarked;

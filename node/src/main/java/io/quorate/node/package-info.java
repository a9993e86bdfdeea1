/**
 * The core of the server. This package connects the modules below it to one node.
 *
 * <p>Each package may use only those below it:
 *
 * <pre>
 * node             the node: its assembly, start and stop, and the interface of its features
 * node.disk        the state of the disk, and the files that the node must have
 * node.clients     the server for CQL clients
 * node.access      logins, and the audit log
 * node.repair      anti-entropy: repair rounds, and the refill of damaged rows
 * node.ownership   changes of ownership: joining, leaving, streaming
 * node.data        this node's part in the data ring: replica, coordinator, hints
 * node.metadata    this node's part in the metadata ring: votes and recovery
 * node.identity    the evidence that this node is in its own cluster, and on its own disk
 * node.core        the parts that all features use, and the form of background work
 * node.keys        certificates for TLS, and keys for encryption at rest
 * node.config      quorate.yaml, and changes of its settings at run time
 * node.state       the life cycle of the node and of its services, and its problems
 * </pre>
 *
 * <p>A node, from start to stop:
 *
 * <ul>
 *   <li>{@link io.quorate.node.Node}: reads the disk, and then becomes a {@link
 *       io.quorate.node.RunningNode}, which joins the cluster, serves clients, and leaves or stops.
 *   <li>{@code Assembly}: builds the parts of a node, and then its {@link
 *       io.quorate.node.NodeFeature features}. They get the parts as {@link
 *       io.quorate.node.NodeParts}.
 *   <li>{@code NodeIdentity}: the host ID and the cluster, as stored on disk. {@code IdentityFile}
 *       records that the node has become a member or has left.
 *   <li>{@code StartReserve}: keeps disk space for the next start.
 *   <li>{@code LostFiles}: acts on files that were deleted or replaced.
 *   <li>{@code LocalActivity}: collects the rows of {@code system_views} from the parts.
 * </ul>
 *
 * <p>Other nodes:
 *
 * <ul>
 *   <li>{@code PeerEvents}: tells hints, clock and clients that a node is up or down.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A node serves clients only after it has joined the cluster.
 *   <li>A node that has left the cluster never serves its data again, not even after a restart.
 * </ul>
 *
 * <p>Threads: gossip, the metadata ring, changes of ownership and the delivery of hints run on the
 * first shard.
 */
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;

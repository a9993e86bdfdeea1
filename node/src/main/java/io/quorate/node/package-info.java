/**
 * The server. This package connects all other modules to one node, and talks to CQL clients.
 *
 * <p>Each package may use only those below it:
 *
 * <pre>
 * node             the node, its assembly, its configuration, the server for CQL clients
 * node.admin       the admin port, long-running tasks, the state of the disk
 * node.access      logins, and the audit log
 * node.repair      compares this node's rows with the other replicas
 * node.canary      rows with which the node tests the cluster
 * node.ownership   changes of ownership: joining, leaving, streaming
 * node.metadata    this node's member of the metadata ring
 * </pre>
 *
 * <p>A node, from start to stop:
 *
 * <ul>
 *   <li>{@link io.quorate.node.NodeProcess}: the process. It reads {@code quorate.yaml} ({@link
 *       io.quorate.node.config.ConfigFile}, {@code ConfigValues}) into a {@link
 *       io.quorate.node.config.NodeConfig}.
 *   <li>{@link io.quorate.node.Node}: reads the disk, and then becomes a {@link
 *       io.quorate.node.RunningNode}, which joins the cluster, serves clients, and leaves or stops.
 *   <li>{@code Assembly}: creates the parts of a node ({@code NodeParts}), each after those that it
 *       uses.
 *   <li>{@code NodeIdentity}: the host ID and the cluster, as stored on disk. {@code IdentityFile}
 *       records that the node has become a member or has left.
 *   <li>{@code KeyReloader}: reads the certificates and secrets that {@link
 *       io.quorate.node.config.TlsConfig} names, and reads them again when they change.
 *   <li>{@code Lifecycle}: the {@link io.quorate.node.NodeState}, and the report of the start.
 *   <li>{@link io.quorate.node.config.Spelling}: suggests the right name of a misspelt key or
 *       command.
 * </ul>
 *
 * <p>Clients:
 *
 * <ul>
 *   <li>{@code CqlServer}: the connections of all shards. A {@code CqlConnection} decodes the
 *       requests of one client and sends the answers in their order.
 *   <li>{@code TlsOnlyConnection}: refuses a client without TLS, if TLS is required.
 *   <li>{@code Admission}: decides whether a client may send statements. {@code ClientLogin}: the
 *       admission by password or certificate.
 *   <li>{@code Queries}: passes requests to the query processor. Catches up with the metadata
 *       before a request is refused as invalid.
 *   <li>{@code LoadGate}: refuses requests at once when the node is overloaded.
 *   <li>{@code RequestTracer}: traces requests. {@code SlowQueryLog}: logs slow ones.
 *   <li>{@code Clients}: sends events to clients. {@code MetadataEvents} computes them from two
 *       versions of the metadata. {@code AddressEvents} reports the new owner of an address later
 *       than the removal of the old one.
 * </ul>
 *
 * <p>Other nodes:
 *
 * <ul>
 *   <li>{@code KnownAddresses}: the addresses whose requests this node answers.
 *   <li>{@code PeerEvents}: tells hints, clock and clients that a node is up or down.
 *   <li>{@code HintedHandoff}: stores and delivers the hints of this node. {@code LoggedBatches}:
 *       finishes batches that a crash has interrupted.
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
 * first shard. A connection belongs to the shard that accepted it.
 */
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;

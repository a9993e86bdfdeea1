/**
 * The parts of a node that all its features use.
 *
 * <ul>
 *   <li>{@link NodeCore}: these parts, and the steps that many procedures share.
 *   <li>{@link Worker}: runs background work, which is a {@link io.quorate.environment.Procedure}.
 *       {@code docs/internals/background-work.md} says how to add a job.
 *   <li>{@link DiskReport}: tells the cluster when this node cannot store rows or metadata.
 *   <li>{@link Downtime}: the time for which nodes have been down, or unable to store.
 *   <li>{@link RaftMetadataRing}: applies the changes in the order of the Raft log, and publishes
 *       the {@link io.quorate.metadata.ClusterMetadata}. It also proposes changes.
 *   <li>{@code SchemaFollower}: makes the storage engine create, alter, truncate and drop tables
 *       before new metadata are published. It finds each {@code TableRemoval}.
 *   <li>{@link RemovalManifests}: describes retired tables as snapshots.
 *   <li>{@link SnapshotContents}: the tables of a snapshot. {@link SavedSchema} has their metadata.
 *   <li>{@code KnownAddresses}: the addresses whose requests this node answers.
 *   <li>{@link io.quorate.node.core.RaftNames}: the names of the nodes in the metadata ring.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>All nodes have the same metadata at the same epoch, and the published epoch never
 *       decreases.
 *   <li>When an epoch is published, its new tables can be used, and its truncated tables are empty.
 * </ul>
 *
 * <p>Threads: everything belongs to the first shard. The published metadata are immutable, and any
 * thread may read them.
 */
@NullMarked
package io.quorate.node.core;

import org.jspecify.annotations.NullMarked;

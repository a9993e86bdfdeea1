/**
 * This node's member of the metadata ring: the metadata, and the right to vote about them.
 *
 * <ul>
 *   <li>{@link io.quorate.node.metadata.RaftMetadataRing}: applies the changes in the order of the
 *       Raft log, and publishes the {@link io.quorate.metadata.ClusterMetadata}. It also proposes
 *       changes.
 *   <li>{@link io.quorate.node.metadata.SchemaFollower}: makes the storage engine create, alter,
 *       truncate and drop tables before new metadata are published.
 *   <li>{@link io.quorate.node.metadata.RingEvents}: logs the events of the ring, and tells the
 *       node when its member has started or failed.
 *   <li>{@link io.quorate.node.metadata.PauseMember}: drains the intents of this node while
 *       transactions are paused, and ends a pause that lasts too long.
 *   <li>{@link io.quorate.node.metadata.NodeLookup}: finds a node by its host ID or address.
 * </ul>
 *
 * <p>Voters:
 *
 * <ul>
 *   <li>{@link io.quorate.node.metadata.VotingRight}: decides whether this node may vote. {@code
 *       RingBootstrap} asks the other configured voters whether the cluster is new. {@link
 *       io.quorate.node.metadata.MembershipRecord} is the decision on disk.
 *   <li>{@link io.quorate.node.metadata.MetadataVoters}: changes the voters, at the leader. {@code
 *       VoterChoice} chooses them, with the number from {@link
 *       io.quorate.node.metadata.VoterPolicy}.
 *   <li>{@link io.quorate.node.metadata.MetadataRecovery}: starts a new ring when the majority of
 *       the voters is lost. {@code RecoveryMessage} has the messages for this.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>All nodes have the same metadata at the same epoch, and the published epoch never
 *       decreases.
 *   <li>When an epoch is published, its new tables can be used, and its truncated tables are empty.
 *   <li>A node votes only if it remembers every entry that it has acknowledged.
 * </ul>
 *
 * <p>Threads: everything belongs to the first shard. The published metadata are immutable, and any
 * thread may read them.
 */
@NullMarked
package io.quorate.node.metadata;

import org.jspecify.annotations.NullMarked;

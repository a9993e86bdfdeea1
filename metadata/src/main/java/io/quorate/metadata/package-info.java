/**
 * Cluster metadata: schema, roles, nodes and token ownership, as one immutable value with an epoch.
 *
 * <p>Each package may use only the packages below it:
 *
 * <pre>
 * metadata.restore  the changes that bring back the schema of a backup
 * metadata.codec    the encoding
 * metadata          the value, its changes and their rules
 * metadata.roles    roles and permissions
 * metadata.schema   keyspaces, tables, views and types
 * </pre>
 *
 * <ul>
 *   <li>{@link io.quorate.metadata.ClusterMetadata}: the value; {@code apply} returns the next one.
 *   <li>{@link io.quorate.metadata.MetadataChange}: a command of the metadata ring's log. {@link
 *       io.quorate.metadata.ChangeOutcome}: its result.
 *   <li>{@link io.quorate.metadata.ClusterSettings}: settings that were changed at run time.
 *   <li>{@link io.quorate.metadata.ClusterVersion}: the steps that the last release lacks.
 *   <li>{@link io.quorate.metadata.ChangeFeeds}: the epoch at which each change feed began. {@link
 *       io.quorate.metadata.PastRings}: the former owners, which have its entries.
 *   <li>{@code SchemaRules}: applies the changes of the schema. {@link
 *       io.quorate.metadata.SchemaDiff} lists the differences between two schemas.
 *   <li>{@code MetadataLimits}: bounds the schema and the roles in bytes.
 * </ul>
 *
 * <p>Ownership:
 *
 * <ul>
 *   <li>{@link io.quorate.metadata.NodeInfo}: a node. {@code Topology}: all nodes, and the changes
 *       of ownership in progress. {@link io.quorate.metadata.NodeLookup} finds one by its name.
 *   <li>{@link io.quorate.metadata.TokenRing}: the ranges, and the replicas that follow from a
 *       {@link io.quorate.metadata.schema.Replication}. {@code Ownership}: the replicas of each
 *       keyspace, computed in advance.
 *   <li>{@link io.quorate.metadata.Transition}: a change of ownership, in steps. {@code
 *       TransitionRules} begins it and takes its steps. {@code Overlaps} decides which changes may
 *       run at the same time. {@code MovingRange} says whether a range has its quorums, and {@code
 *       Receivers} which nodes fetch it from which others.
 *   <li>{@link io.quorate.metadata.Newcomer}: a new node that has not joined yet. {@link
 *       io.quorate.metadata.MissedRanges}: the ranges that moved while a replica was down.
 *   <li>{@code TokenAllocation}: chooses the tokens of a new node, so that {@code ReplicaShares}
 *       are even.
 *   <li>{@code DataLossCheck}: finds the rows that may be lost with dead nodes. {@link
 *       MissingReplicas}: the replicas for which there are no nodes.
 * </ul>
 *
 * <p>Repair: {@link io.quorate.metadata.RepairRounds} says until when the replicas are equal, and
 * which tombstones can be purged. {@link io.quorate.metadata.RepairRound} is the round in progress.
 * {@link io.quorate.metadata.HeldRanges} are the ranges that wait for a comparison after a move.
 * {@link io.quorate.metadata.HintWait} is the wait of all ranges for hints and logged batches.
 * {@code RoundRules} applies the changes of the rounds.
 *
 * <p>Backups: {@link io.quorate.metadata.BackupState} has the {@link
 * io.quorate.metadata.BackupSchedule}, the {@link io.quorate.metadata.RunningBackup} and each
 * {@link io.quorate.metadata.KeptBackup}. A {@link io.quorate.metadata.BackupRequest} asks for one.
 * {@code BackupRules} applies the changes.
 *
 * <p>Restores: a {@link io.quorate.metadata.RestoreRequest} asks for a {@link
 * io.quorate.metadata.Restore} of the tables in a {@link io.quorate.metadata.RestoreScope}. {@code
 * RestoreRules} applies the changes.
 *
 * <p>Transactions: {@link io.quorate.metadata.TransactionState} has the tables that may have
 * intents, and each {@link io.quorate.metadata.TransactionPause}. {@code PauseRules} applies the
 * changes.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>{@code apply} is a deterministic function of the value and the change. So all nodes have
 *       the same metadata at the same epoch.
 *   <li>In each step of a transition, the replicas of a write and those of a later read overlap.
 * </ul>
 *
 * <p>Threading: everything here is immutable, or belongs to one call.
 */
@NullMarked
package io.quorate.metadata;

import org.jspecify.annotations.NullMarked;

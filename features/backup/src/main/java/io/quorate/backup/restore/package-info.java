/**
 * Restores of a backup, or of a point in time. The metadata say what is to be done ({@link
 * io.quorate.metadata.backup.Restore}), and the classes here do it.
 *
 * <p>A restore is a fixed series of steps. Either all nodes take a step, or only one, the
 * <i>coordinator</i>. Each reports to the metadata, and the last report begins the next step. A
 * <i>task</i> is the work of a node in one step. An <i>export</i> is the part of a backup from one
 * node.
 *
 * <ul>
 *   <li>{@code RestoreParts}: builds the parts of this package.
 *   <li>{@code RestoreControl}: the commands of an operator.
 *   <li>{@code RestoreMember}: this node's part in the running restore. {@code RestoreTask} has the
 *       steps; begin to read there. {@code RestoreLeader}: ends the wait for nodes that are down.
 *   <li>{@code FolderLease}: keeps another cluster from deleting the backup meanwhile.
 *   <li>{@code RestoreSource}: the state that a restore brings back. {@code LogHistory}: the
 *       metadata at a time after a backup, and the reasons why its rows would be incomplete. {@code
 *       LogCoverage}: the times that the logs cover.
 *   <li>{@code SchemaRestoration}: the changes of the schema, the roles and the settings.
 *   <li>{@code Exposures}: the data that roles would see, and could not see before.
 *   <li>{@code ImportAdmission}: holds the purge before an import.
 *   <li>{@code LocalImports}: reads backups, and imports their rows. {@code ImportTargets}: the
 *       tables that get the rows. {@code ArchivedWrites}: the rows from the logs. {@code
 *       ArchivedBatches} and {@code ArchivedTransactions}: the logged batches and the transactions
 *       that are in progress at the restored time.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No table is truncated before all nodes have verified their files, or after one has begun to
 *       import.
 *   <li>Without a confirmation, no row arrives and no role is restored while there are exposures.
 *   <li>Each node that takes part has the restored masks before any node imports a row.
 *   <li>A node changes the metadata for a restore only in its present task.
 * </ul>
 *
 * <p>Threads: decisions are made on the first shard. Manifests and logs are read on a thread of
 * their own.
 */
@NullMarked
package io.quorate.backup.restore;

import org.jspecify.annotations.NullMarked;

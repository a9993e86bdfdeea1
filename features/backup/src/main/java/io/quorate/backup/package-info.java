/**
 * Backups of the whole cluster. The metadata say what is to be done ({@link
 * io.quorate.metadata.backup.BackupState}), and the classes here do it.
 *
 * <ul>
 *   <li>{@code BackupParts}: builds the parts of this package.
 *   <li>{@link io.quorate.backup.BackupLeader}: begins scheduled backups, and leaves out nodes that
 *       are down.
 *   <li>{@link io.quorate.backup.BackupMember}: this node's part in the running backup. {@code
 *       BackupCut} makes its snapshot, {@code BackupUpload} uploads it, and {@code BackupSeal}
 *       completes the backup. {@code KeptBatches} has the logged batches of the snapshot. A restore
 *       reads each archived one as a {@link io.quorate.backup.StoredBatch}.
 *   <li>{@link io.quorate.backup.BackupSweeper}: starts a {@code BackupSweep}, which deletes the
 *       objects that no backup needs.
 *   <li>{@link io.quorate.backup.BackupControl} and {@link io.quorate.backup.BackupCommands}: the
 *       commands of an operator. {@code BackupListing} lists the backups, and {@code BackupCheck}
 *       verifies one.
 *   <li>{@link io.quorate.backup.BackupFolder}: the objects in the store, and their owner. {@code
 *       BackupId} names a backup there. {@code FolderHeartbeat} keeps a cloned cluster out.
 *   <li>{@link io.quorate.backup.LogArchiver}: uploads the commit log of this node. {@code
 *       ArchivedLogs}: the logs of all nodes in the store.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A backup is kept only after all its objects are in the store. It has each write that was
 *       acknowledged at QUORUM or LOCAL_QUORUM before it began, unless the operator has accepted
 *       gaps.
 *   <li>A backup or a restored time has each transaction completely or not at all, with the same
 *       exception.
 *   <li>No object of a kept or running backup is deleted or changed.
 *   <li>Only the cluster that owns a folder writes or deletes backups there. It deletes none while
 *       another cluster has a lease.
 *   <li>If the names of a node's archived parts cover a time, the parts have all its records of
 *       that time.
 * </ul>
 *
 * <p>Threads: decisions are made on the first shard. Uploads, sweeps, checks and other requests to
 * the store each have a thread of their own.
 */
@NullMarked
package io.quorate.backup;

import org.jspecify.annotations.NullMarked;

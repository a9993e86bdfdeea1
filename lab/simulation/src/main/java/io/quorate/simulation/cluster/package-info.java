/**
 * A cluster of real nodes on simulated hosts, and the means to use it.
 *
 * <ul>
 *   <li>{@link SimulatedCluster}: the nodes, with their {@link SimulatedSettings}. Its {@link
 *       Story} tells what has happened to them.
 *   <li>{@link CqlClient}: sends statements. {@link Registers} and {@link SmallRows} read and write
 *       the tables of workloads. {@link LoggedBatches} meet the cuts of backups, and {@link
 *       BatchCopies} knows their logs. {@link RivalWriters} meet in one row. A {@link RequestWatch}
 *       sees all their requests.
 *   <li>{@link Operator}: adds, removes and replaces nodes. {@link SimulatedBackups} and {@link
 *       SimulatedRestore} take and restore backups. {@link SnapshotImports} imports at single
 *       nodes.
 *   <li>{@link AgingRows}: rows that meet a long history. {@link Chores} delete other things.
 *   <li>{@link ReachedSteps}: counts the steps that destroy data.
 *   <li>{@link BulkRows}: a load that never pauses. {@link LongJobs} run beside it.
 *   <li>{@link MessageTap}: sees and loses single messages. {@link StalledFetches} uses it.
 *   <li>{@link MetadataChecker}: checks each epoch of each node.
 * </ul>
 *
 * <p>Everything is single-threaded.
 */
@NullMarked
package io.quorate.simulation.cluster;

import org.jspecify.annotations.NullMarked;

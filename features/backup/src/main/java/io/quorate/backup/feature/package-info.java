/**
 * Connects backups and restores to a node.
 *
 * <ul>
 *   <li>{@link io.quorate.backup.feature.BackupFeature}: the services, routes, metrics and
 *       problems.
 *   <li>{@code BackupControlApi}: the requests of the admin port for backups of the cluster.
 *   <li>{@code SnapshotApi}: those for snapshots of this node. {@code RestoreApi}: for restores.
 * </ul>
 */
@NullMarked
package io.quorate.backup.feature;

import org.jspecify.annotations.NullMarked;

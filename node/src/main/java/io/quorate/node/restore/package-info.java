/**
 * Restores of a backup, or of a point in time.
 *
 * <ul>
 *   <li>{@link io.quorate.node.restore.RestoreSource}: the state that a restore brings back.
 *   <li>{@code LogHistory}: the metadata at a time after a backup, and the reasons why its rows
 *       would be incomplete. {@code LogCoverage}: the times that the logs cover.
 *   <li>{@code ImportTargets}: the tables that get the rows. {@code ArchivedWrites}: the rows from
 *       the logs. {@code ArchivedTransactions}: the transactions that are in progress at the
 *       restored time.
 * </ul>
 */
@NullMarked
package io.quorate.node.restore;

import org.jspecify.annotations.NullMarked;

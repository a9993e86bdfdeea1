/**
 * The state of backups and restores.
 *
 * <ul>
 *   <li>{@link BackupState} has the {@link BackupSchedule}, the {@link RunningBackup} and each
 *       {@link KeptBackup}. A {@link BackupRequest} asks for a backup.
 *   <li>A {@link RestoreRequest} asks for a {@link Restore} of the tables in a {@link
 *       RestoreScope}.
 * </ul>
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata.backup;

import org.jspecify.annotations.NullMarked;

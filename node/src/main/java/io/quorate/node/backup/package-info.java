/**
 * Backups of the whole cluster.
 *
 * <ul>
 *   <li>{@link io.quorate.node.backup.SavedSchema}: the part of the metadata that a snapshot saves.
 * </ul>
 */
@NullMarked
package io.quorate.node.backup;

import org.jspecify.annotations.NullMarked;

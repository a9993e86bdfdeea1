/**
 * What {@code TRUNCATE} and {@code DROP} leave for their undo.
 *
 * <ul>
 *   <li>{@link RetiredTables}: this part of the metadata.
 *   <li>{@link Removal}: one statement that can be undone.
 *   <li>{@link StoredKeyspaces}: the keyspaces with their retired tables, as replication sees them.
 *   <li>{@link LastAccess}: the masks and readers that a table had at its end.
 * </ul>
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata.retired;

import org.jspecify.annotations.NullMarked;

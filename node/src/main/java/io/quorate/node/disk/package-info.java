/**
 * The data directory of a node, as a whole. These parts exist before the storage engine opens.
 *
 * <ul>
 *   <li>{@link io.quorate.node.disk.StorageWatch}: the state of the disk. {@code StorageReports}
 *       counts the events of the storage engine.
 *   <li>{@code WatchedFiles}: counts the failures of file operations.
 *   <li>{@code Inventory}: the files that the node must have.
 * </ul>
 *
 * <p>Threads: each class is safe for concurrent use.
 */
@NullMarked
package io.quorate.node.disk;

import org.jspecify.annotations.NullMarked;

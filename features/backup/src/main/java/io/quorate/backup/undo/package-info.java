/**
 * The undo of {@code TRUNCATE} and {@code DROP}. The metadata keep the removed tables as retired
 * tables ({@code metadata.retired}), which the core replicates like all others.
 *
 * <ul>
 *   <li>{@link Retention}: ends a removal when it is too old, when there are too many, or when a
 *       disk needs the space.
 *   <li>{@link RemovalSizes}: asks the nodes for the sizes of retired tables.
 *   <li>{@link Arrival}: waits until the last writes of retired tables have reached their replicas.
 *   <li>{@link RetiredRows}: gives their rows to a restore that merges them into other tables.
 * </ul>
 *
 * <p>Threading: all classes are owned by the first shard.
 */
@NullMarked
package io.quorate.backup.undo;

import org.jspecify.annotations.NullMarked;

/**
 * The rules between threads that hold in both the real and the simulated environment.
 *
 * <ul>
 *   <li>{@link io.quorate.environment.threads.TaskBatches}: the order in which a shard delivers its
 *       tasks.
 *   <li>{@link io.quorate.environment.threads.IntendedRace}: marks a data race that does no harm.
 * </ul>
 */
@NullMarked
package io.quorate.environment.threads;

import org.jspecify.annotations.NullMarked;

/**
 * The simulated environment: any number of hosts in one thread, on virtual time, from one seed.
 *
 * <ul>
 *   <li>{@link io.quorate.environment.simulated.SimulatedWorld}: the event queue, the virtual time,
 *       the only source of random numbers, and a hash of all events.
 *   <li>{@link io.quorate.environment.simulated.SimulatedHost}: a machine that can be booted,
 *       crashed, paused and slowed down. Its disk survives a crash.
 *   <li>{@link io.quorate.environment.simulated.SimulatedFileSystem}: a disk that loses unsynced
 *       data, tears writes, flips bits and fills up.
 *   <li>{@link io.quorate.environment.simulated.SimulatedBucket}: object storage with faults.
 *   <li>{@link io.quorate.environment.simulated.SimulatedLinks}: latency, loss and duplication of
 *       messages, and broken links.
 *   <li>{@link io.quorate.environment.simulated.SimulatedMessaging} and {@link
 *       io.quorate.environment.simulated.SimulatedNetwork}: messages over these links, and the
 *       ports of a host.
 *   <li>{@link io.quorate.environment.simulated.Preemption}: lets tests pause a task in the middle.
 * </ul>
 *
 * <p>Everything here is single-threaded. The thread that calls {@code SimulatedWorld.step} runs the
 * tasks of all shards and background threads.
 */
@NullMarked
package io.quorate.environment.simulated;

import org.jspecify.annotations.NullMarked;

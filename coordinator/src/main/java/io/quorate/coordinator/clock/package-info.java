/**
 * The time on which the nodes agree.
 *
 * <ul>
 *   <li>{@code ClusterClock}: the clock that all nodes follow. {@code ClockLead} selects it, and
 *       {@code HybridClock} takes write timestamps from it.
 *   <li>{@link CheckedClock}: the wall clock by which data expire.
 *   <li>{@code ClockPeers}: the nodes that exchange their clocks.
 *   <li>{@code ClockPace}: the course of the cluster clock between two exchanges.
 * </ul>
 *
 * <p>Threads: the clocks can be read on every shard. The exchange runs on one.
 */
@NullMarked
package io.quorate.coordinator.clock;

import org.jspecify.annotations.NullMarked;

/**
 * The faults and the load that the demo and the drills give to a cluster of node processes.
 *
 * <ul>
 *   <li>{@link FaultProxy}: delays or holds back the messages between nodes. A {@link Bottleneck}
 *       limits their rate.
 *   <li>{@link SteadyLoad}: writes and reads at a fixed rate. A {@link Tally} counts the results of
 *       a load.
 * </ul>
 */
@NullMarked
package io.quorate.lab.cluster;

import org.jspecify.annotations.NullMarked;

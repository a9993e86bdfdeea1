/**
 * Experiments on a simulated cluster that measure or explain. They search for no faults.
 *
 * <ul>
 *   <li>{@link Lab}: compares the consistency levels and the metadata ring in a network partition.
 *       {@link Additions}: clients that add to the same numbers.
 *   <li>{@link DatacenterLab}: the same for two data centres.
 *   <li>{@link SizeSimulation}: measures the costs of a node in a cluster of up to a thousand
 *       nodes.
 * </ul>
 *
 * <p>Each lab returns a report. A {@code Timeline} cuts the network while each {@code ClientGroup}
 * works, and counts the requests. A {@link Strip} shows them over time.
 */
@NullMarked
package io.quorate.simulation.lab;

import org.jspecify.annotations.NullMarked;

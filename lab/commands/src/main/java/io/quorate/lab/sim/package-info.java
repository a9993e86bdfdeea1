/**
 * {@code sim} and {@code lab}: runs of the simulator. The module {@code simulation} does the work.
 *
 * <ul>
 *   <li>{@link io.quorate.lab.sim.SimCommand}: runs seeds, and prints their verdicts. {@code
 *       SimSearch} spreads them over threads.
 *   <li>{@code SizeReport}: the costs of a large cluster, for {@code sim --nodes}.
 *   <li>{@link io.quorate.lab.sim.LabCommand}: compares consistency levels under faults. {@code
 *       LabPage} draws such a run.
 * </ul>
 */
@NullMarked
package io.quorate.lab.sim;

import org.jspecify.annotations.NullMarked;

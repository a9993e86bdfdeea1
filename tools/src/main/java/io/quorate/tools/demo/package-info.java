/**
 * {@code demo}: a guided tour of a new cluster. Each claim is checked on the cluster; the command
 * fails when one does not hold.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.demo.DemoCommand}: starts a cluster, runs the tour, stops the
 *       cluster.
 *   <li>{@link io.quorate.tools.demo.Tour}: the chapters.
 *   <li>{@code ContentionChapter}: the chapter about locks, unique names and a stock.
 *   <li>{@link io.quorate.tools.demo.TourOutput}: prints the tour and collects failed claims.
 *   <li>{@link io.quorate.tools.demo.SteadyLoad}: writes and reads in the background.
 * </ul>
 */
@NullMarked
package io.quorate.tools.demo;

import org.jspecify.annotations.NullMarked;

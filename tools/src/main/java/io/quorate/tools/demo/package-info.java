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
 *
 * <p>{@code demo --live} is the playground: a web page on which a person breaks a cluster. The
 * files of the page are the resources in {@code playground}.
 *
 * <ul>
 *   <li>{@code Playground}: the cluster, its tables and its clients.
 *   <li>{@code PlaygroundNode}: one node, the faults that it has, and its last report.
 *   <li>{@code Traffic}: one client, and the outcomes of its requests.
 *   <li>{@code QuorumExperiment}: a traced write and read with chosen N, R and W.
 *   <li>{@code LostUpdate}: two clients that add to one balance, with or without {@code IF}.
 *   <li>{@code Transfers}: two clients that send money, by logged batches or by transactions.
 *   <li>{@code PlaygroundServer}: the HTTP interface for the page.
 * </ul>
 */
@NullMarked
package io.quorate.tools.demo;

import org.jspecify.annotations.NullMarked;

/**
 * {@code demo}: a guided tour of a new cluster. Each claim is checked on the cluster; the command
 * fails when one does not hold.
 *
 * <ul>
 *   <li>{@link io.quorate.lab.demo.DemoCommand}: starts a cluster, runs the tour, stops the
 *       cluster.
 *   <li>{@link io.quorate.lab.demo.Tour}: the chapters.
 *   <li>{@code ContentionChapter}: the chapter about locks, unique names and a stock.
 *   <li>{@link io.quorate.lab.demo.TourOutput}: prints the tour and collects failed claims.
 * </ul>
 *
 * <p>{@code demo --live} is the playground: a web page on which a person breaks a cluster. The
 * files of the page are the resources in {@code playground}.
 *
 * <ul>
 *   <li>{@code Playground}: starts the nodes, and cuts the links between them.
 *   <li>{@code PlaygroundRing}: the nodes by name, and their state for the page. {@code
 *       StableSample} finds the Raft logs of one moment.
 *   <li>{@code PlaygroundNode}: one node, the faults that it has, and its last report.
 *   <li>{@code TracedRequests}: a write, a read or a schema change, and its messages.
 *   <li>{@code SentRequests}: the versions of each row, and the names of the new tables.
 *   <li>{@code Accounts}: two clients that add to one balance, with or without {@code IF}, or that
 *       send money, by logged batches or by transactions.
 *   <li>{@code PlaygroundServer}: the HTTP interface for the page.
 *   <li>{@code DefaultBrowser}: opens the page.
 * </ul>
 */
@NullMarked
package io.quorate.lab.demo;

import org.jspecify.annotations.NullMarked;

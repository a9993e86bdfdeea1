/**
 * {@code drill}: causes faults in real node processes under a steady load, and measures the time of
 * each step of the recovery (F10).
 *
 * <ul>
 *   <li>{@link io.quorate.lab.drill.DrillCommand}: the command; starts a new cluster for each
 *       drill.
 *   <li>{@code Drill}: {@code LeaderKilled}, {@code Cut}, {@code SlowNode}, {@code RollingRestart},
 *       {@code AllKilled}, {@code RackReplaced}, {@code DiskLost}, {@code Bank}, {@code
 *       CongestedLink}, {@code SlowDisk}, {@code Aging}.
 *   <li>{@code Stage}: the cluster of a drill, and the steps that several drills share.
 *   <li>{@code BankWorkload}: transactions that move money, and that check its total.
 *   <li>{@code MixedWorkload}: every kind of statement, on a bounded number of rows.
 *   <li>{@code RandomFaults}: kills, suspends and cuts off nodes.
 *   <li>{@code Vitals}: the figures that must level off. {@code NodeGauges} measures them, and
 *       {@code VitalsChart} draws them.
 *   <li>{@code NodeObserver}: polls a node for its view of the others; {@code EventLog}: the log of
 *       all events.
 *   <li>{@code Report}: progress, timeline and checked guarantees, as text and JSON.
 * </ul>
 *
 * <p>Guarantees are checked against the event log and the rows, not against the nodes' logs.
 */
@NullMarked
package io.quorate.lab.drill;

import org.jspecify.annotations.NullMarked;

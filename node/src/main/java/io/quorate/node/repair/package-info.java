/**
 * Anti-entropy repair: makes the replicas equal. Each replica gets the rows that it lacks.
 *
 * <p>All nodes do this together in repair rounds. {@link io.quorate.metadata.repair.RepairRounds}
 * explains the rounds and holds their state, and {@code docs/internals/repair.md} has their rules.
 * The classes for them are:
 *
 * <ul>
 *   <li>{@link io.quorate.node.repair.RoundMember}: takes part in the rounds for this node. It uses
 *       {@code RoundClosing} for the first step of a round, and {@code RoundComparison} for the
 *       second. {@code ComparisonLog} keeps the progress of the second step across a restart.
 *   <li>{@link io.quorate.node.repair.ClosedRound}: the last round that this node has closed, on
 *       disk.
 *   <li>{@link io.quorate.node.repair.RoundCheck}: lets a feature hold the purge back.
 *   <li>{@code RoundServices}: the services of the node that the rounds use.
 * </ul>
 *
 * <p>The other classes are:
 *
 * <ul>
 *   <li>{@code RepairParts}: builds the parts of this package.
 *   <li>{@link io.quorate.node.repair.TableRepairs}: runs the comparisons of tables, one after the
 *       other. {@link io.quorate.coordinator.repair.TableRepair} is such a comparison.
 *   <li>{@link io.quorate.node.repair.DamagedRows}: fetches the rows of damaged SSTables, each
 *       subrange with a {@code RefillFetch}.
 *   <li>{@link io.quorate.node.repair.RepairCounters}: statistics of the comparisons.
 * </ul>
 *
 * <p>Threads: all work belongs to the first shard.
 */
@NullMarked
package io.quorate.node.repair;

import org.jspecify.annotations.NullMarked;

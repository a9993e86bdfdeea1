/**
 * {@code drill restore}: {@link io.quorate.tools.drill.RestoreDrillCommand} restores a backup into
 * a new node. {@code RowComparison} compares its rows with those of the cluster.
 *
 * <p>The command {@code drill} and the drills that cause faults are in {@code lab/commands}.
 */
@NullMarked
package io.quorate.tools.drill;

import org.jspecify.annotations.NullMarked;

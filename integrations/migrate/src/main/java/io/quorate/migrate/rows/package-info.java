/**
 * Makes the rows of a table in one cluster, the target, equal to those in another, the source.
 *
 * <ul>
 *   <li>{@link io.quorate.migrate.rows.Pass}: all tables once, by token ranges. {@code Checkpoint}
 *       lets it continue, {@code Findings} has its result, and {@code RowTasks} bounds its memory.
 *   <li>{@link io.quorate.migrate.rows.TableCopy}: walks both sides of a range, and decides what
 *       happens to a row that differs. {@code NewRows} are those that it writes in one batch.
 *   <li>{@code TableLayout}, {@code RowAddress}, {@code MovedRow}, {@code MovedCell}: the rows. A
 *       {@code TableRows} gives them; {@code CqlRows} is the one for a cluster.
 *   <li>{@code RowDifference} compares two rows, and {@code TargetWriter} turns that into
 *       statements.
 *   <li>{@link io.quorate.migrate.rows.TableMerge} is the other {@code TableWork}. It merges the
 *       {@code StoredItem}s of files ({@code StoredRows}) into the target. {@code DeletionWriter}
 *       writes their range tombstones.
 *   <li>{@code CqlCluster} limits and repeats requests, and {@code ReadRate} limits the reads.
 *   <li>{@code ScanSample}: a short scan, for an estimate of the size and the time.
 * </ul>
 *
 * <p>The source is only read. Only differences are written, so a repeated pass changes nothing.
 * Both sides are reached by ordinary CQL, so either may be Cassandra or Quorate.
 *
 * <p>All calls block. Each range, and each row that differs, has a virtual thread.
 */
@NullMarked
package io.quorate.migrate.rows;

import org.jspecify.annotations.NullMarked;

/**
 * Histories and models. They say whether the answers of a cluster were right, and need no cluster
 * themselves.
 *
 * <ul>
 *   <li>{@link History}: the reads and writes of registers, and their checkers.
 *   <li>{@link AppendHistory}: checks transactions for strict serializability.
 *   <li>{@link UndoHistory}: checks the rows of a table after a mistake and its undo.
 *   <li>{@link RowLives}: checks rows that were written and deleted long ago.
 *   <li>{@link FeedTable}: the cells of a table with a change feed, and their versions.
 *   <li>{@link ElleHistory}: the conditional updates or transactions of a run, as input for {@code
 *       elle-cli}.
 *   <li>{@link TableModel}: the rows that a table must have. A {@link ModelQuery} computes its
 *       answer from them, except for the rows of an unfinished {@link ModelWrite}.
 *   <li>{@link ModelSearch}: checks the answer of a vector search.
 *   <li>{@link PartitionModel}: the cells of a {@link RandomSchema} after each {@link RandomWrite}.
 *       A {@link ModelRead} checks them.
 *   <li>{@link OwnershipSteps}: the steps that a change of ownership may take.
 * </ul>
 */
@NullMarked
package io.quorate.simulation.model;

import org.jspecify.annotations.NullMarked;

/**
 * A program that reads SSTables of Apache Cassandra with Cassandra's own code. {@code quorate
 * migrate --files} starts it as a child process, so Cassandra's libraries never meet ours.
 *
 * <ul>
 *   <li>{@code ReaderMain}: the process and its requests.
 *   <li>{@code WantedTable}: the columns of the target's table. {@code MatchedFiles} matches the
 *       files of a table with them, so no schema of the source is needed.
 *   <li>{@code DataFile}: one SSTable. {@code OpenFiles} shares its descriptors between scans.
 *   <li>{@code MergedScan}: the partitions of a token range, merged from all files.
 *   <li>{@code RowEncoder}: the answer to a scan.
 *   <li>{@code HeaderTypes}: the user types in the headers. {@code Unreadable}: the one failure.
 * </ul>
 *
 * <p>No file is ever changed. A scan has one row of each file in memory, and a thread of its own.
 */
@NullMarked
package io.quorate.cassandra;

import org.jspecify.annotations.NullMarked;

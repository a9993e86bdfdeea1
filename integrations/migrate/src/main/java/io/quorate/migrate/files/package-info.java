/**
 * SSTables of Apache Cassandra as the source of a migration.
 *
 * <ul>
 *   <li>{@link io.quorate.migrate.files.FileSearch} finds the {@code SourceFiles} of each table in
 *       data directories, snapshots and backups. {@code CassandraFile} is one SSTable.
 *   <li>{@code ReaderProcess} runs the module {@code cassandra-reader}, which merges the files.
 *       {@code FileRows} asks it for the rows of one table, by a {@code ReaderRequest}.
 *   <li>{@code SnapshotSchema} reads the {@code schema.cql} of a snapshot.
 *   <li>{@code CopiedFiles} remembers the files that earlier runs have copied.
 *   <li>{@code BadFiles} is the one failure. Its message names the file.
 * </ul>
 *
 * <p>The files are only read. {@link io.quorate.migrate.rows.TableMerge} writes their rows.
 */
@NullMarked
package io.quorate.migrate.files;

import org.jspecify.annotations.NullMarked;

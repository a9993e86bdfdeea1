/**
 * The command {@code quorate migrate}. The module {@code migrate} does the work.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.migrate.MigrateCommand}: the copy, in passes. {@code
 *       MigrateVerifyCommand}: one pass that compares.
 *   <li>{@code MigrateCheckCommand}: the plan, with its size and time. {@code
 *       MigrateReleaseCommand}: the end of a migration that was given up.
 *   <li>{@code SchemaMove}: the schema, the roles and the hold on tombstones. {@code RemarkText}
 *       prints what is converted or left behind, and {@code ClusterLink} is a connection.
 *   <li>{@code Conclusion}: says what was compared, and what its user must still accept.
 *   <li>{@code MigrateOptions} and {@code SourceLogin}: the two clusters and the tables.
 *   <li>{@code Migration}: the open connections, the state directory, and a pass with its progress.
 *   <li>{@code FileMigration}: a run with {@code --files}. {@code FileOptions} says where they are,
 *       and {@code FileTables} finds their tables in the target. {@code FileOrigins} checks that no
 *       node is missing.
 * </ul>
 */
@NullMarked
package io.quorate.tools.migrate;

import org.jspecify.annotations.NullMarked;

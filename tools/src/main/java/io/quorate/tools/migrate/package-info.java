/**
 * The command {@code quorate migrate}. The module {@code migrate} does the work.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.migrate.MigrateCommand}: the copy, in passes. {@code
 *       MigrateVerifyCommand}: one pass that compares.
 *   <li>{@code MigrateOptions} and {@code SourceLogin}: the two clusters and the tables.
 *   <li>{@code Migration}: the open connections, the state directory, and a pass with its progress.
 * </ul>
 */
@NullMarked
package io.quorate.tools.migrate;

import org.jspecify.annotations.NullMarked;

/**
 * The command line, {@code quorate}.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.Quorate}: the root command. All exceptions become one line and an
 *       exit code here.
 *   <li>{@code Subcommands}: gives the parser only the command that it needs. {@code
 *       CommandSuggestions}: the names that a user may have meant.
 *   <li>{@code CassandraCommands}, {@code CassandraOptions}: explain the parts of Cassandra's
 *       nodetool and cqlsh that Quorate lacks. {@code NodeToolHelp}: groups commands by task.
 *   <li>{@code KubernetesCommands}: steps of the Helm chart. {@code PodRestarts}: its upgrade.
 * </ul>
 *
 * <p>The packages, from the lowest to the highest. Each may use only the ones before it:
 *
 * <ol>
 *   <li>{@code cli}: failures, formats and connections, which all commands share.
 *   <li>{@code cluster}: {@code up}, {@code down}, {@code init} and {@code certificates}, and the
 *       choice of a cluster and its login.
 *   <li>{@code nodetool}.
 *   <li>{@code copy}: the shell's {@code COPY}.
 *   <li>{@code shell} and {@code migrate}: the commands with these names. {@code shell} also has
 *       {@code init-scripts}.
 *   <li>{@code drill}: {@code drill restore}.
 *   <li>This package.
 * </ol>
 *
 * <p>Commands run on the main thread. Exit codes: 0 success, 1 failure with one line on stderr, 2
 * bad usage.
 */
@NullMarked
package io.quorate.tools;

import org.jspecify.annotations.NullMarked;

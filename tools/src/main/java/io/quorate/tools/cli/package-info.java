/**
 * The failures, formats and connections that all commands share. This package has no command.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.cli.QuorateCommand}: the base class of the commands.
 *   <li>{@link io.quorate.tools.cli.CommandFailed}: a failure with a message for the user. {@code
 *       ErrorText} turns any exception into one line.
 *   <li>{@link io.quorate.tools.cli.AdminClient}: the client for a node's admin interface.
 *   <li>{@code ClientCredentials}: the login and the TLS of a connection. {@code LocalLogin}: their
 *       files, for a cluster on this machine.
 *   <li>{@code HostPort}, {@code TimeSpan}, {@code TableName}, {@code FileName}: parse what users
 *       type.
 *   <li>{@code TextTable}, {@code Amounts}, {@code ResultPrinter}: format tables, numbers and the
 *       rows of a result. {@code TextWidth} measures and wraps text.
 *   <li>{@code PrintableWriter}: the output of all commands, which escapes control characters.
 *   <li>{@code UserTerminal}: the terminal, if there is one. {@code Screen} and {@code Colour}: the
 *       output of the shell and of {@code COPY}.
 *   <li>{@code OutputOption}: chooses between a table and JSON.
 *   <li>{@code Pause}: sleeps for a time, or until a condition holds.
 *   <li>{@code Launcher}: the script that starts commands and servers.
 *   <li>{@link io.quorate.tools.cli.SeparateSubcommands}: marks a command whose options do not
 *       apply to its subcommands.
 * </ul>
 */
@NullMarked
package io.quorate.tools.cli;

import org.jspecify.annotations.NullMarked;

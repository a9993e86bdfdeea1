/**
 * The command line, {@code quorate}.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.Quorate}: the root command. All exceptions become one line and an
 *       exit code here. {@code CommandSuggestions}: the names that a user may have meant.
 *   <li>{@link io.quorate.tools.AdminClient}: client for a node's admin interface.
 *   <li>{@link io.quorate.tools.CredentialOptions}: the options for the login and for TLS. They and
 *       a {@link io.quorate.tools.LocalLogin} give the {@link io.quorate.tools.ClientCredentials}.
 *       {@code CertificatesCommand} makes certificates.
 *   <li>{@link io.quorate.tools.ProfileOption}: chooses between a named {@code Profile} and the
 *       nodes of this machine.
 *   <li>{@link io.quorate.tools.TextTable}, {@link io.quorate.tools.Amounts}: formatting.
 *   <li>{@code SimCommand}, {@code LabCommand}: runs of the simulator. {@code LabPage} draws a run
 *       of the lab.
 *   <li>{@link io.quorate.tools.TrainingRun}: makes the startup cache.
 *   <li>{@link io.quorate.tools.Launcher}: the script that starts commands and servers.
 *   <li>{@code KubernetesCommands}: steps of the Helm chart.
 *   <li>Packages: {@code cluster} ({@code up}, {@code down} and {@code init}), {@code nodetool},
 *       {@code shell}, {@code bench}, {@code demo}, {@code drill} (faults in real processes).
 * </ul>
 *
 * <p>Commands run on the main thread. Exit codes: 0 success, 1 failure with one line on stderr, 2
 * bad usage.
 */
@NullMarked
package io.quorate.tools;

import org.jspecify.annotations.NullMarked;

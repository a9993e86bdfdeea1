/**
 * {@code nodetool}: administration of nodes and clusters through the admin interface.
 *
 * <ul>
 *   <li>{@link io.quorate.tools.nodetool.NodeTool}: the root command and the commands for a node as
 *       a whole. {@code TableCommands}, {@code SnapshotCommands} and {@code SettingShortcuts} have
 *       the other single-node commands. {@code TableOrder} sorts for {@code tablestats}.
 *   <li>{@code ClusterCommands}, {@code MetadataCommands}, {@code TaskCommands}, {@code
 *       SettingsCommands}: groups of subcommands. Each command that has a class extends {@code
 *       NodeToolCommand}.
 *   <li>{@code ClusterStatus}: asks all nodes for the state of the others. {@code StatusReport}
 *       formats it.
 *   <li>{@code TopCommand}: the whole cluster on one screen. {@code TopReport} formats it.
 *   <li>{@code DoctorCommand}: the production checklist.
 *   <li>{@code EventsCommand}: the last events of the cluster.
 *   <li>{@code DumpCommand}: reads an SSTable. {@code SSTableJson} prints its entries.
 *   <li>{@code DebugZipCommand}: the state of all nodes in one file, for a bug report.
 *   <li>{@code BackupLease}: keeps a backup from being deleted while a command reads it.
 *   <li>{@code BackupCommand}, {@code RestoreCommand}, {@code ClusterRestore}: backup and restore
 *       of the whole cluster.
 *   <li>{@code TaskWatch}, {@code TransitionWatch}: wait for tasks and for changes of ownership.
 *   <li>{@code Reports}, {@code MetadataReports}, {@code OwnershipReports}, {@code ServiceReports},
 *       {@code SnapshotReports}, {@code TransactionReport}: format answers as text of at most 80
 *       columns; pure. {@code HistogramReports} has the wider tables of Cassandra.
 * </ul>
 */
@NullMarked
package io.quorate.tools.nodetool;

import org.jspecify.annotations.NullMarked;

/**
 * The administration of this node, for {@code nodetool} and for monitoring.
 *
 * <p>A command of {@code nodetool} is one or several HTTP requests. Example: {@code nodetool flush}
 * sends {@code POST /v1/flush}. {@code AdminServer} finds the route, {@code TablesApi} flushes the
 * tables in the storage engine, and replies with JSON.
 *
 * <ul>
 *   <li>{@link io.quorate.node.admin.AdminPort}: the HTTP port. It lists the classes that handle
 *       requests.
 *   <li>{@code AdminServer}: HTTP, and the table of routes. {@code CrossSiteGuard} refuses requests
 *       of web pages.
 *   <li>{@link io.quorate.node.monitor.AdministeredNode}: the parts of the node that requests use.
 * </ul>
 *
 * <p>Requests:
 *
 * <ul>
 *   <li>{@code StatusApi}: health, {@code Metrics}, the state of the node and of its cluster.
 *       {@code RequestMetrics}, {@code TableMetrics}, {@code ProblemMetrics} and {@code
 *       ProcessMetrics} are parts of the metrics.
 *   <li>{@code OverviewApi}: the figures of all nodes ({@code Overview}), and the console for
 *       browsers ({@code ConsolePage}). {@code ClusterPoll} asks the nodes, and each answers with
 *       its {@code NodeFigures}, which {@code OwnFigures} collects.
 *   <li>{@code ClientsApi}: the connections of CQL clients ({@link
 *       io.quorate.node.monitor.ConnectedClient}) and their port.
 *   <li>{@code ThreadsApi}: shards, background threads and the work that waits for them.
 *   <li>{@code LoggingApi}: the levels of the log.
 *   <li>{@code TracingApi}: the share of requests that are traced.
 *   <li>{@code TablesApi}: the tables on this node. {@code CompositeKey} encodes partition keys.
 *   <li>{@code PartitionsApi}: the most used partitions. {@code KeyText} shows their keys.
 *   <li>{@code HistogramsApi}: the distribution of latencies, and of the sizes of partitions.
 *   <li>{@code MaintenanceApi}: compaction and other work on SSTables.
 *   <li>{@code EncryptionApi}: encryption at rest. {@link io.quorate.node.admin.Encryption} checks
 *       and rotates the keys of the {@code DataFiles}.
 *   <li>{@code OwnershipApi}: nodes that join, leave or move.
 *   <li>{@code MetadataRingApi}: the metadata ring and its recovery.
 *   <li>{@code SnapshotApi}, {@code BackupApi}: snapshots of this node, and its part in backups of
 *       the cluster. {@code BackupTimes} remembers the last backup and the last restore drill.
 *       {@code SavedSchema} is the schema in a snapshot, {@code SchemaRestoration} brings it back,
 *       and {@code ImportTargets} finds the tables for its rows.
 * </ul>
 *
 * <p>Observation, which begins before there is a port:
 *
 * <ul>
 *   <li>{@link io.quorate.node.monitor.Tasks}: long-running tasks, which can be listed and
 *       cancelled.
 *   <li>{@link io.quorate.node.monitor.StorageWatch}: the state of the disk. {@link
 *       io.quorate.node.monitor.StorageReports} counts the events of the storage engine, and {@link
 *       io.quorate.node.monitor.WatchedFiles} the failures of file operations.
 *   <li>{@link io.quorate.node.monitor.ShardStats}: the durations and errors of client requests.
 *       Each shard has its own {@link io.quorate.node.monitor.RequestStats}, so that counting costs
 *       little.
 *   <li>{@link io.quorate.node.monitor.ProblemWatch}: the {@link io.quorate.node.monitor.Problem}s
 *       on which an operator has to act. {@link io.quorate.node.monitor.Alert} lists their kinds.
 *       {@code LoadProblems} finds some of them in the {@code Load} between two {@code LoadTotals};
 *       {@code RecentLoad} is the load of the last seconds.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The port opens after all parts of the node exist.
 *   <li>Only {@code POST} requests change anything.
 * </ul>
 *
 * <p>Threads: a request is handled on the shard of its connection. The response may come from any
 * thread.
 */
@NullMarked
package io.quorate.node.admin;

import org.jspecify.annotations.NullMarked;

/**
 * The administration of this node, for {@code nodetool} and for monitoring.
 *
 * <p>A command of {@code nodetool} is one or several HTTP requests. Example: {@code nodetool flush}
 * sends {@code POST /v1/flush}. {@code AdminServer} finds the route, {@code TablesApi} flushes the
 * tables in the storage engine, and replies with JSON.
 *
 * <ul>
 *   <li>{@link io.quorate.admin.http.AdminPort}: the HTTP port. It lists the classes that handle
 *       requests.
 *   <li>{@code AdminServer}: HTTP, and the table of routes. {@code CrossSiteGuard} refuses requests
 *       of web pages. {@code AdminAccess} checks logins and permissions. On a node that lacks the
 *       newest metadata, {@code NewerRoles} lets another node check them too.
 *   <li>{@code ClusterRoutes}: sends a request to all nodes, and combines their answers. {@code
 *       TopRows} does this for lists. {@code NodeQuestions} has the message to one node.
 * </ul>
 *
 * <p>Requests:
 *
 * <ul>
 *   <li>{@code HealthApi}: the probes. {@code Reachability} checks the links for them.
 *   <li>{@code StatusApi}: metrics, the state of the node and of its cluster.
 *   <li>{@code OverviewApi}: the metrics and statements of all nodes, and the console for browsers
 *       ({@code ConsolePage}).
 *   <li>{@code SessionApi}: the login of the console, whose state {@code ConsoleSessions} has.
 *   <li>{@code CheckupApi}: the production checklist.
 *   <li>{@code HistoryApi}: the metrics and the events of the past.
 *   <li>{@code QueryApi}: the statements of the console's query editor. {@code EditorConnection}
 *       sends one to the CQL server. {@code QueryResult} and {@code Cells} format its response.
 *   <li>{@code ClientsApi}: the connections and running requests of CQL clients, and their port.
 *   <li>{@code ThreadsApi}: shards, background threads and the work that waits for them.
 *   <li>{@code SettingsApi}: the settings that can change at run time.
 *   <li>{@code InitScriptsApi}: the progress of the scripts that run once for the cluster.
 *   <li>{@code UpgradeApi}: the versions of the nodes, and the end of an upgrade.
 *   <li>{@code TablesApi}: the tables on this node. {@code TypedKey} parses a partition key.
 *   <li>{@code PartitionsApi}: the most used partitions, and those for which transactions wait.
 *   <li>{@code HistogramsApi}: the distribution of latencies, and of the sizes of partitions.
 *   <li>{@code MaintenanceApi}: compaction and other work on SSTables.
 *   <li>{@code EncryptionApi}: encryption at rest.
 *   <li>{@code OwnershipApi}: nodes that join, leave or move.
 *   <li>{@code MetadataRingApi}: the metadata ring and its recovery. {@code EntryText} describes
 *       the entries of its log.
 *   <li>{@link io.quorate.admin.http.FeatureWithRoutes}: a feature adds its own routes. {@code
 *       SnapshotResults} describes the results of its tasks.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The port opens after all parts of the node exist.
 *   <li>Only {@code POST} requests change anything.
 *   <li>A request takes its {@link io.quorate.metadata.roles.Requester} to the metadata ring and to
 *       other nodes, which check it against their own roles.
 * </ul>
 *
 * <p>Threads: a request is handled on the shard of its connection. The response may come from any
 * thread.
 */
@NullMarked
package io.quorate.admin.http;

import org.jspecify.annotations.NullMarked;

/**
 * Cluster metadata: schema, roles, nodes and token ownership, as one immutable value with an epoch.
 *
 * <p>Each package may use only the packages below it:
 *
 * <pre>
 * metadata.restore       the changes that bring back the schema of a backup
 * metadata.log           the entries of the Raft log: results, and the commands of old releases
 * metadata.old           the frozen reader of these commands
 * metadata.codec         the encoding
 * metadata.rules         what a change does to the value
 * metadata               the value and its changes
 * metadata.feed          change feeds
 * metadata.transactions  pauses of transactions
 * metadata.backup        backups and restores
 * metadata.repair        repair rounds
 * metadata.ring          nodes, tokens and changes of ownership
 * metadata.settings      settings, and the version of the cluster
 * metadata.retired       truncated and dropped tables, for their undo
 * metadata.roles         roles and permissions
 * metadata.schema        keyspaces, tables, views and types
 * </pre>
 *
 * <ul>
 *   <li>{@link ClusterMetadata}: the value, which has a part from each package below.
 *   <li>{@link MetadataChange}: a change that a node proposes. {@link ChangeOutcome}: its result.
 *   <li>{@link SchemaDiff} lists the differences between two schemas. {@link NodeLookup} finds a
 *       node by its name. {@link FeedHistory} tells since when a change feed is unbroken.
 * </ul>
 *
 * <p>Threading: everything here is immutable.
 */
@NullMarked
package io.quorate.metadata;

import org.jspecify.annotations.NullMarked;

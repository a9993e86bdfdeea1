package io.quorate.cql.system;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.TableMetadata;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The tables clients, disk_usage and sstable_tasks of system_views. They have the columns of
 * Cassandra 5.0. A column that has no meaning here is null.
 */
public final class ActivityTables {
  private static final String VIEWS = "system_views";
  private static final Set<String> NAMES =
      Set.of("clients", "disk_usage", "settings", "sstable_tasks");
  private static final long MEBIBYTE = 1 << 20;

  private final ClusterView cluster;
  private final NodeActivity activity;

  ActivityTables(ClusterView cluster, NodeActivity activity) {
    this.cluster = cluster;
    this.activity = activity;
  }

  /**
   * Returns whether a table is one of these, which show the work of other roles, or the {@link
   * SettingsTable}, which shows paths and the roles that are audited.
   */
  public static boolean needsPermission(TableMetadata table) {
    return table.keyspace().equals(VIEWS) && NAMES.contains(table.name());
  }

  List<VirtualTable> all() {
    return List.of(
        VirtualTable.gathered(
            VIEWS,
            "clients",
            "address inet PK, port int CK, client_options frozen<map<text, text>>,"
                + " connection_stage text, driver_name text, driver_version text, hostname text,"
                + " keyspace_name text, protocol_version int, request_count bigint,"
                + " ssl_cipher_suite text, ssl_enabled boolean, ssl_protocol text, username text",
            (rows, done) ->
                activity.clients(clients -> {
                  clients.forEach(client -> client(client, rows));
                  done.run();
                })),
        VirtualTable.of(
            VIEWS,
            "disk_usage",
            "keyspace_name text PK, table_name text PK, mebibytes bigint",
            this::diskUsage),
        VirtualTable.of(
            VIEWS,
            "sstable_tasks",
            "keyspace_name text PK, table_name text CK, task_id timeuuid CK, completion_ratio double,"
                + " kind text, progress bigint, sstables int, target_directory text, total bigint,"
                + " total_compressed bigint, unit text",
            rows -> activity.tasks().forEach(task -> task(task, rows))));
  }

  private static void client(NodeActivity.ClientRow client, VirtualTable.Rows rows) {
    InetAddress address = client.address().getAddress();
    rows.begin()
        .set("address", address)
        .set("port", client.address().getPort())
        .set(
            "connection_stage",
            client.isReady()
                ? "ready"
                : client.protocolVersion() == 0 ? "established" : "authenticating")
        .set("driver_name", client.driverName())
        .set("driver_version", client.driverVersion())
        .set("hostname", address.getHostAddress()) // a lookup of the name would block the shard
        .set("keyspace_name", client.keyspace())
        .set("protocol_version", client.protocolVersion())
        .set("request_count", client.requests())
        .set("ssl_cipher_suite", client.cipherSuite())
        .set("ssl_enabled", client.tlsProtocol() != null)
        .set("ssl_protocol", client.tlsProtocol())
        .set("username", client.role());
  }

  private void diskUsage(VirtualTable.Rows rows) {
    Map<UUID, Long> bytes = activity.diskBytes();
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        rows.begin()
            .set("keyspace_name", table.keyspace())
            .set("table_name", table.name())
            .set("mebibytes", Math.ceilDiv(bytes.getOrDefault(table.id(), 0L), MEBIBYTE));
      }
    }
  }

  private void task(NodeActivity.TaskRow task, VirtualTable.Rows rows) {
    TableMetadata table = cluster.metadata().table(task.tableId());
    if (table == null) {
      return; // an internal table, or one that was dropped
    }
    long total = task.totalBytes();
    rows.begin()
        .set("keyspace_name", table.keyspace())
        .set("table_name", table.name())
        .set(
            "task_id",
            TimeUuids.at(task.startedMicros(), (int) (task.number() & Integer.MAX_VALUE)))
        .set("completion_ratio", total == 0 ? 0 : Math.min(1, (double) task.doneBytes() / total))
        .set("kind", task.kind())
        .set("progress", task.doneBytes())
        .set("total", total)
        .set("unit", "bytes");
  }
}

package io.quorate.cql.system;

import io.quorate.coordinator.index.ViewIndex;
import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.Request;
import io.quorate.sstable.compaction.CompactionHistory;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.net.InetAddress;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The tables about the work of a node: its clients, requests, disk, tasks, snapshots, hints and
 * builds of views. They have the columns of Cassandra 5.0. A column that has no meaning here is
 * null.
 */
public record ActivityTables(ClusterView cluster, NodeActivity activity) {
  private static final String VIEWS = "system_views";
  private static final Set<String> NAMES =
      Set.of(
          "clients",
          "disk_usage",
          "pending_hints",
          "queries",
          "settings",
          "snapshots",
          "sstable_tasks");
  private static final String COMPACTIONS = "compaction_history";
  private static final long MEBIBYTE = 1 << 20;

  /**
   * Returns whether a table is one of these, which show the work of other roles, or the {@link
   * SettingsTable}, which shows paths and the roles that are audited.
   */
  public static boolean needsPermission(TableMetadata table) {
    return table.keyspace().equals(VIEWS)
        ? NAMES.contains(table.name())
        : table.keyspace().equals("system") && table.name().equals(COMPACTIONS);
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
        VirtualTable.gathered(
            VIEWS,
            "queries",
            "thread_id text PK, address inet, application text, port int, queued_micros bigint,"
                + " running_micros bigint, task text, username text",
            (rows, done) ->
                activity.queries(queries -> {
                  queries.forEach(query -> query(query, rows));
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
            rows -> activity.tasks().forEach(task -> task(task, rows))),
        VirtualTable.gathered(
            VIEWS,
            "snapshots",
            "name text PK, keyspace_name text CK, table_name text CK, created_at timestamp,"
                + " ephemeral boolean, expires_at timestamp, size_on_disk bigint, true_size bigint",
            (rows, done) ->
                activity.snapshots(snapshots -> {
                  snapshots.forEach(snapshot -> snapshot(snapshot, rows));
                  done.run();
                })),
        VirtualTable.of(
            VIEWS,
            "pending_hints",
            "host_id uuid PK, address inet, dc text, files int, newest timestamp, oldest timestamp,"
                + " port int, rack text, status text",
            rows -> activity.hints().forEach(hints -> hints(hints, rows))),
        VirtualTable.of(
            "system",
            COMPACTIONS,
            "id timeuuid PK, bytes_in bigint, bytes_out bigint, columnfamily_name text,"
                + " compacted_at timestamp, compaction_properties frozen<map<text, text>>,"
                + " keyspace_name text, rows_merged map<int, bigint>",
            rows -> activity.compactions().forEach(entry -> compaction(entry, rows))),
        VirtualTable.of(
            "system",
            "view_builds_in_progress",
            "keyspace_name text PK, view_name text CK, start_token text CK, end_token text CK,"
                + " keys_built bigint, last_token text",
            rows -> views().filter(view -> !isBuiltHere(view)).forEach(view -> build(view, rows))),
        VirtualTable.of(
            "system_distributed",
            "view_build_status",
            "keyspace_name text PK, view_name text PK, host_id uuid CK, status text",
            rows -> views().forEach(view -> buildStatus(view, rows))));
  }

  private Stream<TableMetadata> views() {
    return cluster.metadata().keyspaces().stream().flatMap(keyspace -> keyspace.views().stream());
  }

  private boolean isBuiltHere(TableMetadata view) {
    return cluster.isBuilt(view.stored(), new ViewIndex(view.keys()));
  }

  /** A view is built file by file, so its build always concerns all tokens. */
  private static void build(TableMetadata view, VirtualTable.Rows rows) {
    rows.begin()
        .set("keyspace_name", view.keyspace())
        .set("view_name", view.name())
        .set("start_token", Long.toString(Long.MIN_VALUE))
        .set("end_token", Long.toString(Long.MAX_VALUE));
  }

  private void buildStatus(TableMetadata view, VirtualTable.Rows rows) {
    for (NodeInfo node : cluster.metadata().nodes()) {
      UUID host = node.hostId();
      boolean isBuilt =
          host.equals(cluster.localHostId())
              ? isBuiltHere(view)
              : activity.hasBuilt(host, view.id());
      rows.begin()
          .set("keyspace_name", view.keyspace())
          .set("view_name", view.name())
          .set("host_id", host)
          .set("status", isBuilt ? "SUCCESS" : "STARTED");
    }
  }

  private static void snapshot(SnapshotManifest snapshot, VirtualTable.Rows rows) {
    long expires = snapshot.expiresMillis();
    Set<String> listed = new HashSet<>();
    for (SnapshotManifest.SavedTable table : snapshot.tables()) {
      int dot = table.name().indexOf('.');
      if (dot > 0 && listed.add(table.name())) { // no internal table, and no second entry
        rows.begin()
            .set("name", snapshot.name())
            .set("keyspace_name", table.name().substring(0, dot))
            .set("table_name", table.name().substring(dot + 1))
            .set("created_at", Instant.ofEpochMilli(snapshot.createdMillis()))
            .set("ephemeral", false)
            .set("expires_at", expires == 0 ? null : Instant.ofEpochMilli(expires))
            .set("size_on_disk", table.files().stream().mapToLong(file -> file.bytes()).sum());
      }
    }
  }

  private void hints(NodeActivity.HintsRow hints, VirtualTable.Rows rows) {
    VirtualTable.Row row =
        rows.begin()
            .set("host_id", hints.host())
            .set("files", hints.files())
            .set("oldest", Instant.ofEpochMilli(hints.oldestMillis()))
            .set("status", hints.isAlive() ? "UP" : "DOWN");
    NodeInfo node = cluster.metadata().member(hints.host());
    if (node != null) {
      row.set("address", NodeTables.internodeAddress(node))
          .set("port", node.internode().port())
          .set("dc", node.datacenter())
          .set("rack", node.rack());
    }
  }

  private void compaction(CompactionHistory.Entry entry, VirtualTable.Rows rows) {
    TableMetadata table = cluster.metadata().table(entry.tableId());
    if (table != null) {
      rows.begin()
          .set("id", TimeUuids.at(entry.endedMicros(), table.id().hashCode() & Integer.MAX_VALUE))
          .set("bytes_in", entry.inputBytes())
          .set("bytes_out", entry.writtenBytes())
          .set("columnfamily_name", table.name())
          .set("compacted_at", Instant.ofEpochMilli(entry.endedMicros() / 1_000))
          .set("keyspace_name", table.keyspace());
    }
  }

  private static void client(NodeActivity.ClientRow client, VirtualTable.Rows rows) {
    InetAddress address = client.address().getAddress();
    rows.begin()
        .set("address", address)
        .set("port", client.address().getPort())
        .set(
            "client_options",
            client.application() == null
                ? null
                : Map.of(Request.Startup.APPLICATION_NAME, client.application()))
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

  /** No thread belongs to a request, so Cassandra's key column has the request's ID. */
  private static void query(NodeActivity.QueryRow query, VirtualTable.Rows rows) {
    rows.begin()
        .set("thread_id", query.id())
        .set("address", query.address().getAddress())
        .set("application", query.application())
        .set("port", query.address().getPort())
        .set("queued_micros", query.queuedMicros())
        .set("running_micros", query.runningMicros())
        .set("task", query.statement())
        .set("username", query.role());
  }

  private void diskUsage(VirtualTable.Rows rows) {
    Map<UUID, Long> bytes = activity.diskBytes();
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        rows.begin()
            .about(table)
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
        .about(table)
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

package io.quorate.cql.system;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.ViewIndex;
import io.quorate.coordinator.request.ClusterView;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.Literals;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The tables with information about nodes: system.local, peers and peers_v2; others are empty. */
record NodeTables(ClusterView cluster, String clusterName) {
  private static final String SYSTEM = "system";
  private static final String PARTITIONER = "org.apache.cassandra.dht.Murmur3Partitioner";
  private static final String CQL_VERSION = "3.4.7";

  List<VirtualTable> all() {
    return List.of(
        VirtualTable.of(
            SYSTEM,
            "local",
            "key text PK, bootstrapped text, broadcast_address inet, broadcast_port int,"
                + " cluster_name text, cql_version text, data_center text, gossip_generation int,"
                + " host_id uuid, listen_address inet, listen_port int, native_protocol_version"
                + " text, partitioner text, rack text, release_version text, rpc_address inet,"
                + " rpc_port int, schema_version uuid, tokens set<text>, truncated_at map<uuid,"
                + " blob>",
            this::local),
        VirtualTable.of(
            SYSTEM,
            "peers",
            "peer inet PK, data_center text, host_id uuid, preferred_ip inet, rack text,"
                + " release_version text, rpc_address inet, schema_version uuid, tokens set<text>",
            this::peers),
        VirtualTable.of(
            SYSTEM,
            "peers_v2",
            "peer inet PK, peer_port int CK, data_center text, host_id uuid, native_address inet,"
                + " native_port int, preferred_ip inet, preferred_port int, rack text,"
                + " release_version text, schema_version uuid, tokens set<text>",
            this::peersV2),
        empty(
            "prepared_statements", "prepared_id blob PK, logged_keyspace text, query_string text"),
        VirtualTable.of(
            SYSTEM,
            "IndexInfo",
            "table_name text PK, index_name text CK, value blob",
            this::builtIndexes),
        VirtualTable.of(
            SYSTEM,
            "built_views",
            "keyspace_name text PK, view_name text CK, status_replicated boolean",
            this::builtViews));
  }

  private static VirtualTable empty(String name, String columns) {
    return VirtualTable.of(SYSTEM, name, columns, rows -> {});
  }

  /** Lists the indexes that this node has built. As in Cassandra, table_name is the keyspace. */
  private void builtIndexes(VirtualTable.Rows rows) {
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        for (ColumnIndex index : ColumnIndex.of(table)) {
          if (cluster.isBuilt(table, index.in(cluster.metadata()))) {
            rows.begin()
                .set("table_name", keyspace.name())
                .set("index_name", index.metadata().name());
          }
        }
      }
    }
  }

  /** Lists the views whose postings all SSTables of this node have. */
  private void builtViews(VirtualTable.Rows rows) {
    for (KeyspaceMetadata keyspace : cluster.metadata().keyspaces()) {
      for (TableMetadata view : keyspace.views()) {
        if (cluster.isBuilt(view.stored(), new ViewIndex(view.keys()))) {
          rows.begin()
              .set("keyspace_name", keyspace.name())
              .set("view_name", view.name())
              .set("status_replicated", true);
        }
      }
    }
  }

  private void local(VirtualTable.Rows rows) {
    ClusterMetadata metadata = cluster.metadata();
    NodeInfo node = metadata.node(cluster.localHostId());
    VirtualTable.Row row =
        rows.begin()
            .set("key", "local")
            .set("bootstrapped", node == null ? "NEEDS_BOOTSTRAP" : "COMPLETED")
            .set("cluster_name", clusterName)
            .set("cql_version", CQL_VERSION)
            .set("host_id", cluster.localHostId())
            .set("native_protocol_version", "5")
            .set("partitioner", PARTITIONER)
            .set("gossip_generation", 1)
            .set("schema_version", metadata.schemaVersion());
    if (node != null) {
      Object internode = internodeAddress(node);
      row.set("broadcast_address", internode)
          .set("broadcast_port", node.internode().port())
          .set("listen_address", internode)
          .set("listen_port", node.internode().port())
          .set("rpc_address", address(rows.addresses().of(node)))
          .set("rpc_port", rows.addresses().of(node).port())
          .set("data_center", node.datacenter())
          .set("rack", node.rack())
          .set("release_version", NodeInfo.CASSANDRA_VERSION)
          .set("tokens", tokens(node));
    }
  }

  private List<NodeInfo> others(ClientAddresses addresses) {
    return cluster.metadata().nodes().stream()
        .filter(node -> !node.hostId().equals(cluster.localHostId()))
        .filter(node -> cluster.isAlive(node.hostId()) || !hasLostAddress(node, addresses))
        .toList();
  }

  /**
   * Returns whether another node, which is alive, has the address for clients of a node that is
   * down. Drivers would take them for one node.
   */
  private boolean hasLostAddress(NodeInfo down, ClientAddresses addresses) {
    return cluster.metadata().nodes().stream()
        .anyMatch(other ->
            !other.hostId().equals(down.hostId())
                && addresses.of(other).equals(addresses.of(down))
                && cluster.isAlive(other.hostId()));
  }

  /**
   * Has no ports, so it lists each address once, and not that of this node. This holds for both
   * addresses of a node: the driver for Node.js would give one node the data centre of another.
   */
  private void peers(VirtualTable.Rows rows) {
    NodeInfo self = cluster.metadata().member(cluster.localHostId());
    Set<@Nullable Object> listed = new HashSet<>();
    Set<@Nullable Object> listedForClients = new HashSet<>();
    if (self != null) {
      listed.add(internodeAddress(self));
      listedForClients.add(address(rows.addresses().of(self)));
    }
    for (NodeInfo node : others(rows.addresses())) {
      Object address = internodeAddress(node);
      Object forClients = address(rows.addresses().of(node));
      if (address != null && listed.add(address) && listedForClients.add(forClients)) {
        peer(node, address, rows).set("rpc_address", forClients);
      }
    }
  }

  private void peersV2(VirtualTable.Rows rows) {
    for (NodeInfo node : others(rows.addresses())) {
      Object address = internodeAddress(node);
      if (address != null) {
        peer(node, address, rows)
            .set("peer_port", node.internode().port())
            .set("native_address", address(rows.addresses().of(node)))
            .set("native_port", rows.addresses().of(node).port());
      }
    }
  }

  /** Begins a row with the columns that both tables of peers have. */
  private VirtualTable.Row peer(NodeInfo node, Object address, VirtualTable.Rows rows) {
    return rows.begin()
        .set("peer", address)
        .set("data_center", node.datacenter())
        .set("host_id", node.hostId())
        .set("rack", node.rack())
        .set("release_version", NodeInfo.CASSANDRA_VERSION)
        .set("schema_version", cluster.metadata().schemaVersion())
        .set("tokens", tokens(node));
  }

  private static Set<String> tokens(NodeInfo node) {
    Set<String> tokens = new LinkedHashSet<>();
    node.tokens().forEach(token -> tokens.add(Long.toString(token)));
    return tokens;
  }

  /**
   * Returns the address of a node for other nodes. If they use a host name, drivers get the address
   * for clients, because they need an IP address here, too.
   */
  static @Nullable Object internodeAddress(NodeInfo node) {
    Object address = address(node.internode());
    return address == null ? address(node.nativeTransport()) : address;
  }

  /** Returns a literal address, or null for a host name, which would need a DNS lookup. */
  private static @Nullable Object address(Endpoint endpoint) {
    String host = endpoint.host().equals("localhost") ? "127.0.0.1" : endpoint.host();
    try {
      return JavaValues.decode(Scalar.INET, Literals.parse(Scalar.INET, host));
    } catch (InvalidValueException e) {
      return null;
    }
  }
}

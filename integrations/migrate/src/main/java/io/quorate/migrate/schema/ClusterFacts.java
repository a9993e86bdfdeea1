package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The kind and the nodes of a cluster.
 *
 * @param version of Cassandra, or of the Cassandra that the server presents itself as
 * @param showsElementTimes true if {@code writetime} and {@code ttl} work on collections
 * @param nodes the number of nodes in each data centre; empty if it is not known
 */
public record ClusterFacts(
    Product product,
    String version,
    String partitioner,
    boolean showsElementTimes,
    SortedMap<String, Integer> nodes) {
  static final String MURMUR3 = "Murmur3Partitioner";

  /** A target that does not run yet. */
  public static final ClusterFacts FUTURE_TARGET =
      new ClusterFacts(Product.QUORATE, "5.0", MURMUR3, true, Collections.emptySortedMap());

  /** The servers that a migration knows. */
  public enum Product {
    CASSANDRA,
    SCYLLADB,
    QUORATE
  }

  public static ClusterFacts read(Catalog catalog) {
    Entry local = catalog.table("system.local").getFirst();
    List<Entry> keyspaces = catalog.table("system_schema.keyspaces");
    if (keyspaces.isEmpty()) {
      throw new MigrationRefused(
          "Cassandra " + local.text("release_version") + " is too old: upgrade it to 3.11 first");
    }
    Product product =
        keyspaces.getFirst().values().containsKey("commitlog_sync")
            ? Product.QUORATE
            : local.values().containsKey("supported_features")
                ? Product.SCYLLADB
                : Product.CASSANDRA;
    return new ClusterFacts(
        product,
        local.text("release_version"),
        CqlWords.simpleName(local.text("partitioner")),
        product != Product.SCYLLADB
            && !local.text("release_version").matches("[34]\\..*")
            && !isFirstRelease(catalog),
        countNodes(catalog));
  }

  /** The first release of Quorate presents itself as Cassandra 5, but has no system_views. */
  private static boolean isFirstRelease(Catalog catalog) {
    return catalog.table("system_virtual_schema.keyspaces").size() == 1;
  }

  private static SortedMap<String, Integer> countNodes(Catalog catalog) {
    SortedMap<String, Integer> nodes = new TreeMap<>();
    addresses(catalog).forEach((datacenter, own) -> nodes.put(datacenter, own.size()));
    return nodes;
  }

  /** Returns the addresses of the nodes that have tokens, by data centre and by host id. */
  public static Map<String, Map<String, String>> addresses(Catalog catalog) {
    Map<String, Entry> byId = new HashMap<>();
    // A node lists all nodes but itself, and each query may go to another node.
    for (int i = 0; i < 2; i++) {
      List<Entry> peers = catalog.table("system.peers_v2");
      (peers.isEmpty() ? catalog.table("system.peers") : peers)
          .forEach(peer -> byId.put(peer.text("host_id"), peer));
    }
    catalog.table("system.local").forEach(local -> byId.put(local.text("host_id"), local));
    Map<String, Map<String, String>> datacenters = new TreeMap<>();
    byId.forEach((id, node) -> {
      if (!node.texts("tokens").isEmpty()) {
        String address = node.text("peer") + node.text("broadcast_address");
        datacenters
            .computeIfAbsent(node.text("data_center"), _ -> new TreeMap<>())
            .put(id, address.replaceFirst("^.*/", ""));
      }
    });
    return datacenters;
  }

  boolean isQuorate() {
    return product == Product.QUORATE;
  }

  /** Returns whether the server knows constraints, COMMENT ON and SECURITY LABEL. */
  boolean hasConstraints() {
    return isQuorate() || (product == Product.CASSANDRA && !version.matches("[345]\\..*"));
  }

  int nodeCount() {
    return nodes.values().stream().mapToInt(count -> count).sum();
  }

  @Override
  public String toString() {
    String name =
        switch (product) {
          case CASSANDRA -> "Cassandra " + version;
          case SCYLLADB -> "ScyllaDB";
          case QUORATE -> "Quorate";
        };
    StringJoiner text = new StringJoiner(", ").add(name);
    nodes.forEach((datacenter, count) ->
        text.add(count + (count == 1 ? " node in " : " nodes in ") + datacenter));
    return text.toString();
  }
}

package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The properties of a keyspace in a {@code WITH} clause; null if not given. */
record KeyspaceOptions(
    @Nullable Replication replication,
    @Nullable Boolean durableWrites,
    @Nullable SyncMode commitLogSync) {

  /** No cluster has so many nodes in a data centre. A higher factor is a mistake. */
  private static final int MAX_FACTOR = 1_000;

  /**
   * @param old the keyspace that is altered; null for a new one
   */
  static KeyspaceOptions of(
      String keyspace,
      @Nullable KeyspaceMetadata old,
      Map<String, Object> properties,
      ClusterMetadata metadata) {
    Replication replication = null;
    Boolean durableWrites = null;
    SyncMode commitLogSync = null;
    for (Map.Entry<String, Object> property : properties.entrySet()) {
      switch (property.getKey()) {
        case "replication" ->
            replication = replication(keyspace, old, property.getValue(), metadata);
        case "durable_writes" ->
            durableWrites = TableProperties.bool("durable_writes", property.getValue());
        case "commitlog_sync" -> commitLogSync = commitLogSync(property.getValue());
        case "fast_path" -> {} // DESCRIBE of Cassandra 6 prints it. It has no effect
        default -> throw RequestException.syntax("Unknown property '" + property.getKey() + "'");
      }
    }
    return new KeyspaceOptions(replication, durableWrites, commitLogSync);
  }

  /** Returns a warning for each replication factor that exceeds the number of nodes. */
  List<String> warnings(String keyspace, ClusterMetadata metadata) {
    List<String> warnings = new ArrayList<>();
    Map<String, String> factors =
        new TreeMap<>(replication == null ? Map.of() : replication.asMap());
    factors.remove("class");
    boolean isSimple = replication instanceof Replication.Simple;
    factors.forEach((datacenter, factor) -> {
      long nodes =
          metadata.nodes().stream()
              .filter(node ->
                  !node.tokens().isEmpty() && (isSimple || node.datacenter().equals(datacenter)))
              .count();
      if (Integer.parseInt(factor) > nodes) {
        warnings.add(
            "Your replication factor %s for keyspace %s is higher than the number of nodes %d%s"
                .formatted(
                    factor, keyspace, nodes, isSimple ? "" : " for datacenter " + datacenter));
      }
    });
    return warnings;
  }

  private static SyncMode commitLogSync(Object value) {
    SyncMode sync = SyncMode.named(String.valueOf(value));
    if (sync == null) {
      throw RequestException.config(
          "commitlog_sync is '" + value + "'; allowed are group, batch, periodic, default");
    }
    return sync;
  }

  private static Replication replication(
      String keyspace, @Nullable KeyspaceMetadata old, Object value, ClusterMetadata metadata) {
    Map<String, String> options = TableProperties.map("replication", value);
    String strategy = options.remove("class");
    if (strategy == null) {
      throw RequestException.config("Missing replication strategy class");
    }
    String name = strategy.substring(strategy.lastIndexOf('.') + 1);
    if (old == null && options.isEmpty()) {
      options.put("replication_factor", "1");
    } else if (old != null && (options.isEmpty() || options.containsKey("replication_factor"))) {
      keepFactors(old.replication(), name, options);
    }
    return switch (name) {
      case "SimpleStrategy" -> simple(keyspace, options);
      case "NetworkTopologyStrategy" -> networkTopology(keyspace, options, metadata);
      case "LocalStrategy", "EverywhereStrategy" ->
          throw RequestException.invalid(
              "Unable to use given strategy class: " + name + " is reserved for internal use.");
      default ->
          throw RequestException.config(
              "Unable to find replication strategy class '"
                  + (strategy.equals(name) ? "org.apache.cassandra.locator." : "")
                  + strategy
                  + "'");
    };
  }

  /**
   * Adds the factors that a keyspace has, unless it changes its strategy. As in Cassandra, {@code
   * replication_factor} does not change a data centre that has replicas already.
   */
  private static void keepFactors(Replication old, String strategy, Map<String, String> options) {
    Map<String, String> factors = new TreeMap<>(old.asMap());
    if (String.valueOf(factors.remove("class")).endsWith("." + strategy)) {
      factors.forEach(options::putIfAbsent);
    }
  }

  private static Replication simple(String keyspace, Map<String, String> options) {
    String factor = options.remove("replication_factor");
    if (factor == null) {
      throw RequestException.config(
          "SimpleStrategy requires a replication_factor strategy option.");
    }
    if (!options.isEmpty()) {
      throw RequestException.config(
          "Unrecognized strategy option {"
              + options.keySet().iterator().next()
              + "} passed to SimpleStrategy for keyspace "
              + keyspace);
    }
    return new Replication.Simple(factor(factor));
  }

  /** {@code replication_factor} applies to every data centre without a factor of its own. */
  private static Replication networkTopology(
      String keyspace, Map<String, String> options, ClusterMetadata metadata) {
    SortedMap<String, Integer> factors = new TreeMap<>();
    String common = options.remove("replication_factor");
    if (common != null) {
      for (NodeInfo node : metadata.nodes()) {
        factors.put(node.datacenter(), factor(common));
      }
    }
    SortedSet<String> known = new TreeSet<>();
    metadata.nodes().forEach(node -> known.add(node.datacenter()));
    options.forEach((datacenter, factor) -> {
      // Scripts take a data centre out by the factor 0, also after its nodes have left.
      if (!known.isEmpty() && !known.contains(datacenter) && !factor.equals("0")) {
        throw RequestException.config(
            "Unrecognized strategy option {"
                + datacenter
                + "} passed to NetworkTopologyStrategy for keyspace "
                + keyspace
                + ". The cluster has the data centre"
                + (known.size() == 1 ? " '" : "s '")
                + String.join("', '", known)
                + "'");
      }
      factors.put(datacenter, factor(factor));
    });
    factors.values().removeIf(factor -> factor == 0);
    if (factors.isEmpty()) {
      throw RequestException.config("Configuration for at least one datacenter must be present");
    }
    return new Replication.NetworkTopology(factors);
  }

  private static int factor(String text) {
    int factor;
    try {
      factor = Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw RequestException.config("Replication factor must be numeric; found " + text);
    }
    if (factor < 0) {
      throw RequestException.config("Replication factor must be non-negative, found " + text);
    }
    if (factor > MAX_FACTOR) {
      throw RequestException.config(
          "Replication factor must be at most " + MAX_FACTOR + "; found " + text);
    }
    return factor;
  }
}

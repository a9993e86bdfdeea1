package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Translates the data centres and replication factors of the source for the target. Immutable. */
public final class DatacenterMap {
  /** The factor in place of a strategy that the target lacks. */
  private static final int USUAL_FACTOR = 3;

  private final ClusterFacts source;
  private final ClusterFacts target;
  private final Map<String, String> names;

  /**
   * @param given the new name of each data centre; an empty name leaves the data centre out
   */
  public DatacenterMap(ClusterFacts source, ClusterFacts target, Map<String, String> given) {
    this.source = source;
    this.target = target;
    this.names = new HashMap<>(given);
    given.forEach((old, now) -> {
      require(source, "source", old);
      if (!now.isEmpty() && !target.nodes().isEmpty()) {
        require(target, "target", now);
      }
    });
    if (source.nodes().size() == 1 && target.nodes().size() == 1) {
      names.putIfAbsent(source.nodes().firstKey(), target.nodes().firstKey());
    }
  }

  private static void require(ClusterFacts cluster, String side, String datacenter) {
    if (!cluster.nodes().containsKey(datacenter)) {
      throw new MigrationRefused(
          "--datacenter: the %s has no data centre %s, only %s"
              .formatted(side, datacenter, String.join(", ", cluster.nodes().keySet())));
    }
  }

  /** Returns the name in the target; empty if the data centre is left out. */
  String name(String old) {
    return names.getOrDefault(old, old);
  }

  /** Returns whether the target has a data centre, or is not known yet. */
  boolean exists(String name) {
    return !name.isEmpty() && (target.nodes().isEmpty() || target.nodes().containsKey(name));
  }

  /** Returns the option {@code replication} for a row of {@code system_schema.keyspaces}. */
  Map<String, Object> replication(Entry keyspace, Consumer<Remark> remarks) {
    String subject = keyspace.keyspace();
    Map<String, String> old = keyspace.map("replication");
    String strategy = CqlWords.simpleName(Objects.toString(old.remove("class"), ""));
    Map<String, Object> now = new LinkedHashMap<>();
    if (strategy.equals("SimpleStrategy")) {
      int factor = factor(old.getOrDefault("replication_factor", "1"));
      now.put("class", strategy);
      now.put("replication_factor", limited(subject, factor, target.nodeCount(), remarks));
      return now;
    }

    Map<String, Integer> factors = new TreeMap<>();
    if (strategy.equals("NetworkTopologyStrategy")) {
      old.forEach((datacenter, text) -> {
        if (factor(text) > 0) {
          renamed(subject, datacenter, remarks)
              .ifPresent(name -> factors.merge(name, factor(text), Math::max));
        }
      });
    } else {
      remarks.accept(Remark.converted(subject, strategy + " becomes NetworkTopologyStrategy"));
      (target.nodes().isEmpty() ? source : target)
          .nodes()
          .forEach((name, _) -> factors.put(name, USUAL_FACTOR));
    }
    if (factors.isEmpty()) {
      remarks.accept(
          Remark.conflict(
              subject, "no data centre of the target would have replicas; see --datacenter"));
    }
    now.put("class", "NetworkTopologyStrategy");
    factors.forEach((name, factor) ->
        now.put(name, limited(subject, factor, target.nodes().getOrDefault(name, 0), remarks)));
    return now;
  }

  private Optional<String> renamed(String keyspace, String old, Consumer<Remark> remarks) {
    String name = name(old);
    if (exists(name)) {
      if (!name.equals(old)) {
        remarks.accept(Remark.converted(keyspace, "the data centre " + old + " becomes " + name));
      }
      return Optional.of(name);
    }
    remarks.accept(
        name.isEmpty() || !source.nodes().containsKey(old)
            ? Remark.converted(keyspace, "the data centre " + old + " is left out")
            : Remark.conflict(
                keyspace,
                "the target has no data centre %1$s. Add --datacenter %1$s=%2$s, or --datacenter %1$s= to leave it out"
                    .formatted(old, String.join("|", target.nodes().keySet()))));
    return Optional.empty();
  }

  /** Transient replicas ({@code 3/1}) become full ones, and ScyllaDB may list racks instead. */
  private static int factor(String text) {
    return text.matches("\\d+(/\\d+)?")
        ? Integer.parseInt(text.replaceFirst("/.*", ""))
        : USUAL_FACTOR;
  }

  /** With more replicas than nodes, requests at {@code QUORUM} could fail. */
  private static int limited(String keyspace, int factor, int nodes, Consumer<Remark> remarks) {
    if (nodes == 0 || factor <= nodes) {
      return factor;
    }
    remarks.accept(
        Remark.converted(
            keyspace,
            "the replication factor %d becomes %d, the number of nodes. Raise it with ALTER KEYSPACE when you add nodes"
                .formatted(factor, nodes)));
    return nodes;
  }
}

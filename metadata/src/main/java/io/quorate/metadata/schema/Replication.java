package io.quorate.metadata.schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The replication strategy of a keyspace. */
public sealed interface Replication {

  /** Returns the options as in {@code system_schema.keyspaces.replication}, {@code class} first. */
  Map<String, String> asMap();

  /** Returns the number of replicas in all data centres, assuming that there are enough nodes. */
  int totalFactor();

  /** Returns whether a data centre may have replicas. */
  default boolean includes(String datacenter) {
    return !(this instanceof NetworkTopology topology)
        || topology.factors().getOrDefault(datacenter, 0) > 0;
  }

  /** The next {@code factor} nodes on the ring, in any data centre and rack. */
  record Simple(int factor) implements Replication {
    @Override
    public Map<String, String> asMap() {
      Map<String, String> map = new LinkedHashMap<>();
      map.put("class", "org.apache.cassandra.locator.SimpleStrategy");
      map.put("replication_factor", Integer.toString(factor));
      return map;
    }

    @Override
    public int totalFactor() {
      return factor;
    }
  }

  /**
   * A replication factor for each data centre, in which replicas are spread over as many racks as
   * possible.
   */
  record NetworkTopology(SortedMap<String, Integer> factors) implements Replication {
    public NetworkTopology {
      factors = Collections.unmodifiableSortedMap(new TreeMap<>(factors));
    }

    @Override
    public Map<String, String> asMap() {
      Map<String, String> map = new LinkedHashMap<>();
      map.put("class", "org.apache.cassandra.locator.NetworkTopologyStrategy");
      factors.forEach((datacenter, factor) -> map.put(datacenter, Integer.toString(factor)));
      return map;
    }

    @Override
    public int totalFactor() {
      return factors.values().stream().mapToInt(Integer::intValue).sum();
    }
  }

  /** Each node has its own rows, as in the system keyspaces. */
  record Local() implements Replication {
    @Override
    public Map<String, String> asMap() {
      return Map.of("class", "org.apache.cassandra.locator.LocalStrategy");
    }

    @Override
    public int totalFactor() {
      return 1;
    }
  }
}

package io.quorate.metadata.ring;

import io.quorate.metadata.schema.Replication;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicas that a keyspace asks for, but for which the cluster has no nodes. As in Cassandra,
 * consistency levels count them as replicas that are down. So {@code QUORUM} with the factor 3
 * needs two answers, also in a cluster of one node.
 *
 * @param byDatacenter positive numbers; empty if the strategy ignores data centres
 */
public record MissingReplicas(int total, SortedMap<String, Integer> byDatacenter) {
  public static final MissingReplicas NONE = new MissingReplicas(0, Collections.emptySortedMap());

  /**
   * @param owners all nodes that own ranges, or the replicas of one range
   */
  public static MissingReplicas of(Replication replication, List<NodeInfo> owners) {
    if (!(replication instanceof Replication.NetworkTopology topology)) {
      return new MissingReplicas(
          Math.max(0, replication.totalFactor() - owners.size()), NONE.byDatacenter);
    }
    SortedMap<String, Integer> missing = new TreeMap<>(topology.factors());
    owners.forEach(node -> missing.merge(node.datacenter(), -1, Integer::sum));
    missing.values().removeIf(count -> count <= 0);
    return new MissingReplicas(
        missing.values().stream().mapToInt(Integer::intValue).sum(),
        Collections.unmodifiableSortedMap(missing));
  }

  /** Returns the number that counts for a request in one data centre. */
  public int in(String datacenter) {
    return total == 0 || byDatacenter.isEmpty() ? total : byDatacenter.getOrDefault(datacenter, 0);
  }
}

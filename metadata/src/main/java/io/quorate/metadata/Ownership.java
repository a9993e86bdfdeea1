package io.quorate.metadata;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The ownership of ranges for one set of nodes: their ring, and the replicas of each range in each
 * keyspace. Computed in advance, since each request needs it, and reused when only keyspaces
 * change. Immutable.
 */
final class Ownership {
  private final List<NodeInfo> nodes;
  private final TokenRing ring;
  private final Map<Replication, List<List<NodeInfo>>> replicasByReplication = new HashMap<>();
  private final Map<String, List<List<NodeInfo>>> replicasByKeyspace = new HashMap<>();

  Ownership(Collection<NodeInfo> nodes, Collection<KeyspaceMetadata> keyspaces) {
    this(List.copyOf(nodes), new TokenRing(nodes), Map.of(), keyspaces);
  }

  private Ownership(
      List<NodeInfo> nodes,
      TokenRing ring,
      Map<Replication, List<List<NodeInfo>>> known,
      Collection<KeyspaceMetadata> keyspaces) {
    this.nodes = nodes;
    this.ring = ring;
    for (KeyspaceMetadata keyspace : keyspaces) {
      List<List<NodeInfo>> replicas =
          replicasByReplication.computeIfAbsent(
              keyspace.replication(),
              replication -> {
                List<List<NodeInfo>> before = known.get(replication);
                return before == null ? ring.replicas(replication) : before;
              });
      replicasByKeyspace.put(keyspace.name(), replicas);
    }
  }

  /** Returns the ownership of the same nodes for other keyspaces. */
  Ownership in(Collection<KeyspaceMetadata> keyspaces) {
    return new Ownership(nodes, ring, replicasByReplication, keyspaces);
  }

  boolean isOf(Collection<NodeInfo> others) {
    return nodes.equals(List.copyOf(others));
  }

  TokenRing ring() {
    return ring;
  }

  /**
   * Returns the replicas of a token in a keyspace, primary first; none if the keyspace is unknown.
   */
  List<NodeInfo> replicas(String keyspace, long token) {
    List<List<NodeInfo>> replicas = replicasByKeyspace.get(keyspace);
    return replicas == null || replicas.isEmpty() ? List.of() : replicas.get(ring.rangeOf(token));
  }

  /** Returns whether two lists have the same nodes in the same order, ignoring their attributes. */
  static boolean isSame(List<NodeInfo> some, List<NodeInfo> others) {
    if (some.size() != others.size()) {
      return false;
    }
    for (int i = 0; i < some.size(); i++) {
      if (!some.get(i).hostId().equals(others.get(i).hostId())) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether all ranges of a keyspace have the same replicas in both, on the same ring. */
  boolean isSameIn(String keyspace, Ownership other) {
    for (int range = 0; range < ring.rangeCount(); range++) {
      long token = ring.token(range);
      if (!isSame(replicas(keyspace, token), other.replicas(keyspace, token))) {
        return false;
      }
    }
    return true;
  }

  boolean isReplica(UUID hostId, String keyspace, long token) {
    for (NodeInfo replica : replicas(keyspace, token)) {
      if (replica.hostId().equals(hostId)) {
        return true;
      }
    }
    return false;
  }
}

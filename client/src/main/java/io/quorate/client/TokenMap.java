package io.quorate.client;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/**
 * The nodes of the cluster and their tokens, as read from the system tables. Immutable.
 *
 * @param replications the replication of each keyspace
 */
record TokenMap(List<Node> nodes, Map<String, Replication> replications) {
  static final TokenMap NONE = new TokenMap(List.of(), Map.of());

  /** A node with its address for clients. */
  record Node(
      String hostId,
      InetSocketAddress address,
      String datacenter,
      String rack,
      List<Long> tokens) {}

  /**
   * The replication of a keyspace.
   *
   * @param factor the number of replicas, in all data centres if {@code isSimple}, otherwise in the
   *     local one
   * @param isSimple whether replicas are the next nodes on the ring, in any data centre and rack;
   *     otherwise they are spread over racks
   */
  record Replication(int factor, boolean isSimple) {}

  TokenMap {
    nodes = List.copyOf(nodes);
    replications = Map.copyOf(replications);
  }
}

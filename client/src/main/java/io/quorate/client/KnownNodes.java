package io.quorate.client;

import io.quorate.client.TokenMap.Node;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the last topology, by host id. An address is only a hint: it may have gone to
 * another node, or belong to a load balancer. Any node can coordinate a statement, so a node may
 * answer at the address of another one. But it must be of the same data centre, where it counts the
 * {@code LOCAL_} levels. Not thread-safe.
 */
final class KnownNodes {
  private final Map<String, Node> byId = new HashMap<>();
  private final Map<InetSocketAddress, Node> byAddress = new LinkedHashMap<>();

  /** The host id that has last answered at each address. */
  private final Map<InetSocketAddress, String> answered = new HashMap<>();

  /**
   * Replaces the nodes, and returns one for each address. A node that is down keeps its address in
   * the system tables, even if another node has it now.
   */
  List<Node> replace(List<Node> nodes) {
    byId.clear();
    byAddress.clear();
    for (Node node : nodes) {
      byId.put(node.hostId(), node);
      if (!byAddress.containsKey(node.address())
          || node.hostId().equals(answered.get(node.address()))) {
        byAddress.put(node.address(), node);
      }
    }
    answered.keySet().retainAll(byAddress.keySet());
    return List.copyOf(byAddress.values());
  }

  boolean contains(String hostId) {
    return byId.containsKey(hostId);
  }

  /** Returns the data centre of the node that should be at an address; null if there is none. */
  @Nullable String datacenterAt(InetSocketAddress address) {
    Node node = byAddress.get(address);
    return node == null ? null : node.datacenter();
  }

  /** Notes the node that has answered at an address. Returns whether another one was expected. */
  boolean noteAnswer(InetSocketAddress address, @Nullable String hostId) {
    if (hostId == null) {
      answered.remove(address);
      return false;
    }
    answered.put(address, hostId);
    Node expected = byAddress.get(address);
    return expected != null && !expected.hostId().equals(hostId);
  }

  /** Returns why the node that has last answered at an address must get no statements, or null. */
  @Nullable String refusal(InetSocketAddress address) {
    String hostId = answered.get(address);
    if (hostId == null || byId.isEmpty()) {
      return null;
    }
    Node node = byId.get(hostId);
    if (node == null) {
      return "is node " + hostId + ", which the cluster does not know";
    }
    return node.datacenter().equals(datacenterAt(address))
        ? null
        : "is now a node of the data centre " + node.datacenter();
  }
}

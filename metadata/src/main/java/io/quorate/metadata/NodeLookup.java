package io.quorate.metadata;

import io.quorate.metadata.ring.NodeInfo;
import java.util.List;

/** Finds nodes by the names that operators use for them. */
public final class NodeLookup {
  private NodeLookup() {}

  /**
   * Finds a node by its host ID, its name, its address, or address and port. A joining node may
   * have the name or address of the node that it replaces; then that node is meant.
   *
   * @throws IllegalArgumentException if there is none, or more than one
   */
  public static NodeInfo find(ClusterMetadata metadata, String name) {
    List<NodeInfo> found = metadata.members().stream().filter(info -> isNamed(info, name)).toList();
    if (found.stream().anyMatch(info -> metadata.node(info.hostId()) != null)) {
      found = found.stream().filter(info -> metadata.node(info.hostId()) != null).toList();
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "there is no node '" + name + "' in the cluster (see 'nodetool status')");
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException("'" + name + "' matches several nodes: use the host ID");
    }
    return found.getFirst();
  }

  /** Returns whether a text is the host ID, the name, the address or the endpoint of a node. */
  public static boolean isNamed(NodeInfo node, String name) {
    return node.hostId().toString().equals(name)
        || node.internode().toString().equals(name)
        || node.internode().host().equals(name)
        || (!name.isEmpty() && node.name().equals(name));
  }
}

package io.quorate.node.metadata;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import java.util.List;

/** Finds nodes by the names that operators use for them. */
public final class NodeLookup {
  private NodeLookup() {}

  /**
   * Finds a node by its host ID, its address, or address and port.
   *
   * @throws IllegalArgumentException if there is none, or more than one
   */
  public static NodeInfo find(ClusterMetadata metadata, String name) {
    List<NodeInfo> found =
        metadata.members().stream()
            .filter(info ->
                info.hostId().toString().equals(name)
                    || info.internode().toString().equals(name)
                    || info.internode().host().equals(name))
            .toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException("there is no node '" + name + "' in the cluster");
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException("'" + name + "' matches several nodes: use the host ID");
    }
    return found.getFirst();
  }
}

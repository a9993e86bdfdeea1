package io.quorate.node.state;

import java.util.List;

/**
 * The parts of one feature of a node, such as repair or backups. Each feature is a record in its
 * own package, whose method {@code of} builds these parts. It starts nothing.
 */
public interface NodeFeature {
  /** Returns the services that start, in this order, when the node has read its metadata log. */
  default List<NodeService> metadataServices() {
    return List.of();
  }

  /** Returns the services that start when the node serves clients; never on a witness. */
  default List<NodeService> dataServices() {
    return List.of();
  }
}

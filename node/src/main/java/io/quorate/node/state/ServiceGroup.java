package io.quorate.node.state;

import java.util.List;

/**
 * Parts of a node that have background services, such as those for repair. In the core, each group
 * is a record in its own package, whose method {@code of} builds these parts. It starts nothing.
 */
public interface ServiceGroup {
  /** Returns the services that start, in this order, when the node has read its metadata log. */
  default List<NodeService> metadataServices() {
    return List.of();
  }

  /** Returns the services that start when the node serves clients; never on a witness. */
  default List<NodeService> dataServices() {
    return List.of();
  }
}

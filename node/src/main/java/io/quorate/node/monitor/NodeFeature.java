package io.quorate.node.monitor;

import io.quorate.node.core.Procedure;
import io.quorate.node.state.ServiceGroup;

/**
 * A part of the server that the core does not know, such as backups. Each node has its own
 * instance. A feature is not optional at run time: every release has all of them, and only a test
 * builds a node with fewer.
 */
public interface NodeFeature extends ServiceGroup {
  /**
   * Builds the parts of this feature, and starts nothing. Called once, before all other methods.
   */
  void build(NodeParts core);

  /** Returns the last steps of a node that has left the cluster, and has flushed its tables. */
  default Procedure beforeLeaving() {
    return Procedure.NOTHING;
  }

  /** Releases what the parts hold. Called when all services of the node have stopped. */
  default void close() {}
}

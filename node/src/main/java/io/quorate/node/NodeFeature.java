package io.quorate.node;

import io.quorate.environment.Environment;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.Procedure;
import io.quorate.node.state.ServiceGroup;
import java.io.IOException;

/**
 * A part of the server that the core does not know, such as backups. Each node has its own
 * instance. A feature is not optional at run time: every release has all of them, and only a test
 * builds a node with fewer.
 *
 * <p>The methods are in the order in which the node calls them. From {@link #build} on, it calls
 * them on its first shard.
 */
public interface NodeFeature extends ServiceGroup {
  /**
   * The data directory of a node that is starting.
   *
   * @param encrypted the environment for files with data of users
   */
  record Disk(NodeConfig config, Environment encrypted) {}

  /** Reads the files of this feature, before the storage engine opens. May block. */
  default void open(Disk disk) throws IOException {}

  /** Builds the parts of this feature, and starts nothing. */
  void build(NodeParts core);

  /**
   * Starts the work that needs neither the metadata nor other nodes. All features are built by
   * then. The {@linkplain ServiceGroup services} start later.
   *
   * @throws IOException ends the start of the node with its message
   */
  default void start() throws IOException {}

  /** Returns the last steps of a node that has left the cluster, and has flushed its tables. */
  default Procedure beforeLeaving() {
    return Procedure.NOTHING;
  }

  /** Releases what the parts hold, after all services have stopped. The engine is still open. */
  default Procedure stop() {
    return Procedure.NOTHING;
  }
}

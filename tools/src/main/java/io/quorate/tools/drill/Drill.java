package io.quorate.tools.drill;

import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;
import java.util.Map;

/** A fault or an operation on a cluster under load, and the checks of what must hold meanwhile. */
interface Drill {
  /** The name on the command line. */
  String name();

  /** A description in one line. */
  String title();

  /** Returns whether the drill cuts nodes off, which needs a {@link NodeNetwork}. */
  default boolean needsNetwork() {
    return false;
  }

  /** Returns the settings of each node of the cluster. */
  default List<Map<String, String>> nodes() {
    return Stage.THREE_NODES;
  }

  /** Prepares the configured nodes before they start. */
  default void prepare(List<NodeDirectory> nodes) {}

  /** Runs the drill on the running nodes. The results go to the report of the stage. */
  void run(Stage stage);

  /** Frees the resources of {@link #prepare}. */
  default void close() {}
}

package io.quorate.lab.drill;

import io.quorate.lab.cluster.FaultProxy;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A fault or an operation on a cluster under load, and the checks of what must hold meanwhile. */
abstract class Drill {
  /** The name on the command line. */
  final String name;

  /** A description in one line. */
  final String title;

  /** The proxies that the drill has put in front of its nodes. */
  final List<FaultProxy> proxies = new ArrayList<>();

  Drill(String name, String title) {
    this.name = name;
    this.title = title;
  }

  /** Returns why the drill cannot run on this machine; null if it can. */
  @Nullable String unsupported() {
    return null;
  }

  /** Returns the settings of each node of the cluster. */
  List<Map<String, String>> nodes() {
    return Collections.nCopies(3, Map.of());
  }

  /** Prepares the configured nodes before they start. */
  void prepare(List<NodeDirectory> nodes) {}

  /** Runs the drill on the running nodes. The results go to the report of the stage. */
  abstract void run(Stage stage);

  /** Closes the proxies. */
  void close() {
    proxies.forEach(FaultProxy::close);
  }
}

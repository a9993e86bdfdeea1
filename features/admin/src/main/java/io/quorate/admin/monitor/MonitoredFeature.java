package io.quorate.admin.monitor;

import io.quorate.node.NodeFeature;
import io.quorate.node.state.Problem;
import java.util.List;

/** A {@link NodeFeature} with metrics and problems of its own. */
public interface MonitoredFeature extends NodeFeature {
  void addMetrics(Metrics metrics);

  /** Returns the present problems of this node. Any thread. */
  List<Problem> ownProblems();

  /** Returns the present problems of the cluster, which all nodes see alike. Any thread. */
  List<Problem> clusterProblems();
}

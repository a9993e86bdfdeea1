package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.FeedLag;
import io.quorate.node.NodeFeature;
import io.quorate.node.state.Problem;
import java.util.List;

/** A {@link NodeFeature} with metrics and problems of its own. Called on any thread. */
public interface MonitoredFeature extends NodeFeature {
  void addMetrics(Metrics metrics);

  /** Returns the present problems of this node. */
  default List<Problem> ownProblems() {
    return List.of();
  }

  /** Returns the present problems of the cluster, which all nodes see alike. */
  default List<Problem> clusterProblems() {
    return List.of();
  }

  /** Returns the problems that take time to find. Called every ten seconds, never on a shard. */
  default List<Problem> searchProblems() {
    return List.of();
  }

  /** Returns the warnings for an operator who removes some nodes at once. */
  default List<String> warningsOfRemoval(int nodes) {
    return List.of();
  }

  /** Returns the lags of the consumers of change feeds, for the overview of the cluster. */
  default List<FeedLag> feedLags() {
    return List.of();
  }
}

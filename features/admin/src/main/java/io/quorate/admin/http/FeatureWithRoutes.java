package io.quorate.admin.http;

import io.quorate.node.NodeFeature;

/** A {@link NodeFeature} that answers requests on the admin port. */
public interface FeatureWithRoutes extends NodeFeature {
  /**
   * @param cluster takes the routes that can also ask all nodes
   */
  void addRoutes(AdminServer server, ClusterRoutes cluster);
}

package io.quorate.node.admin;

import io.quorate.node.monitor.NodeFeature;

/** A {@link NodeFeature} that answers requests on the admin port. */
public interface FeatureWithRoutes extends NodeFeature {
  void addRoutes(AdminServer server);
}

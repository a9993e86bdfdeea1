package io.quorate.admin.http;

import io.quorate.node.NodeFeature;

/** A {@link NodeFeature} that answers requests on the admin port. */
public interface FeatureWithRoutes extends NodeFeature {
  void addRoutes(AdminServer server);
}

package io.quorate.all;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.node.monitor.NodeFeature;
import java.util.List;

/** The features of a release. */
public final class AllFeatures {
  private AllFeatures() {}

  /** Returns new features for one node. Each may use those before it. */
  public static List<NodeFeature> create() {
    return List.of(new BackupFeature());
  }
}

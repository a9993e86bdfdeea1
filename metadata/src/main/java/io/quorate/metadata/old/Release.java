package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import java.util.Collection;

/** The releases that have changed a rule. Their rules hold once a cluster is finalized for them. */
enum Release {
  V0_2(200),
  V0_3(300),
  V0_4(400),
  V0_5(511),
  /** The first release that stores results. */
  V0_6(600);

  private final int version;

  Release(int version) {
    this.version = version;
  }

  boolean isIn(int clusterVersion) {
    return clusterVersion >= version;
  }

  boolean isIn(ClusterMetadata metadata) {
    return isIn(metadata.version());
  }

  /** Two rules changed as soon as a node ran the release, before its upgrade was finalized. */
  boolean hasRunOn(Collection<NodeInfo> members) {
    return members.stream().anyMatch(node -> isIn(node.clusterVersion()));
  }
}

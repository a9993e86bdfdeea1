package io.quorate.coordinator.quorum;

import io.quorate.coordinator.internode.SlowReplicas;
import io.quorate.metadata.NodeInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Sorts the replicas of a read by preference. */
public final class ReplicaOrder {
  private ReplicaOrder() {}

  /**
   * Returns the live replicas that count: this node first, then its data centre, then the others.
   * In each data centre, {@link SlowReplicas} come last. Nodes whose answers count in several sets
   * come first unless they are slow. While ownership changes, these are both old and new owners.
   */
  public static List<NodeInfo> forRead(Replicas replicas, RequestQuorum quorum) {
    SlowReplicas slow = replicas.internode().slowReplicas();
    long now = replicas.nowNanos();
    List<NodeInfo> targets = quorum.targets();
    int count = targets.size();
    // Each number is a rank and, for replicas of the same rank, the position in the targets.
    int[] order = new int[count];
    int live = 0;
    for (int i = 0; i < count; i++) {
      NodeInfo replica = targets.get(i);
      int weight = quorum.weight(replica);
      if (weight > 0 && replicas.canAnswer(replica, quorum)) {
        int rank = rank(distance(replicas, replica), weight, slow.contains(replica, now));
        order[live++] = rank * count + i;
      }
    }
    Arrays.sort(order, 0, live);
    List<NodeInfo> sorted = new ArrayList<>(live);
    for (int i = 0; i < live; i++) {
      sorted.add(targets.get(order[i] % count));
    }
    return sorted;
  }

  /** Returns a number that is lower for a better replica. */
  private static int rank(int distance, int weight, boolean isSlow) {
    boolean isFastInSeveralSets = weight > 1 && !isSlow;
    return (isFastInSeveralSets ? 0 : 100) + 10 * distance + (isSlow ? 1 : 0);
  }

  private static int distance(Replicas replicas, NodeInfo replica) {
    if (replicas.isLocal(replica)) {
      return 0;
    }
    return replica.datacenter().equals(replicas.localDatacenter()) ? 1 : 2;
  }
}

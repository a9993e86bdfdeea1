package io.quorate.admin.consistency;

import io.quorate.admin.api.ConsistencyAnswers.ReplicaRole;
import io.quorate.coordinator.quorum.QuorumTracker;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The replicas that answer a write and a read, chosen so that they have as few in common as the two
 * levels allow. If they still have one, each such read sees each such write: R + W &gt; N.
 *
 * @param counted the replicas that count for both levels. N is their number
 * @param isPossible false if a level needs more replicas than there are. Its requests fail
 */
record ReplicaOverlap(
    List<NodeInfo> replicas,
    List<NodeInfo> counted,
    List<NodeInfo> written,
    List<NodeInfo> read,
    boolean isPossible) {

  /**
   * Finds the worst case. The write first takes replicas that the read does not need, and then any
   * others. The read first takes the replicas that are left. This greedy choice is enough, because
   * a level treats all replicas of a data centre alike.
   */
  static ReplicaOverlap least(List<NodeInfo> replicas, QuorumTracker write, QuorumTracker read) {
    // A hint is enough for a write at ANY, so no replica may have it.
    boolean needsReplicas = write.level() != ConsistencyLevel.ANY;
    List<NodeInfo> written = new ArrayList<>();
    List<NodeInfo> rest = new ArrayList<>(replicas);
    rest.sort(Comparator.comparing(replica -> counts(read, replica)));
    for (boolean sparesRead : new boolean[] {true, false}) {
      for (NodeInfo replica : List.copyOf(rest)) {
        List<NodeInfo> others = rest.stream().filter(each -> !each.equals(replica)).toList();
        if (needsReplicas
            && write.wants(written, replica)
            && (!sparesRead || read.isReachedBy(others))) {
          written.add(replica);
          rest.remove(replica);
        }
      }
    }
    List<NodeInfo> asked = new ArrayList<>();
    for (NodeInfo replica : Stream.concat(rest.stream(), written.stream()).toList()) {
      if (read.wants(asked, replica)) {
        asked.add(replica);
      }
    }
    return new ReplicaOverlap(
        replicas,
        replicas.stream().filter(each -> counts(write, each) && counts(read, each)).toList(),
        written,
        asked,
        write.isReachedBy(replicas) && read.isReachedBy(replicas));
  }

  private static boolean counts(QuorumTracker quorum, NodeInfo replica) {
    return quorum.wants(List.of(), replica);
  }

  /** Returns whether a read can miss a write. */
  boolean hasGap() {
    return isPossible && Collections.disjoint(written, read);
  }

  /** Returns W + R - N. */
  int margin() {
    return among(written) + among(read) - counted.size();
  }

  private int among(List<NodeInfo> some) {
    return (int) some.stream().filter(counted::contains).count();
  }

  /** Returns W, R and N, such as {@code 2 + 1 = 3}. */
  String sum() {
    if (counted.isEmpty()) {
      return "other data centres";
    }
    String relation = margin() > 0 ? ">" : margin() == 0 ? "=" : "<";
    return "%d + %d %s %d".formatted(among(written), among(read), relation, counted.size());
  }

  List<ReplicaRole> roles() {
    return replicas.stream()
        .map(
            each -> new ReplicaRole(each.datacenter(), written.contains(each), read.contains(each)))
        .sorted(
            Comparator.comparing(ReplicaRole::datacenter)
                .thenComparing(role -> !role.written())
                .thenComparing(ReplicaRole::read))
        .toList();
  }
}

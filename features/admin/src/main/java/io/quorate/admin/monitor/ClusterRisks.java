package io.quorate.admin.monitor;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.ownership.NextChange;
import io.quorate.node.ownership.Streaming;
import io.quorate.node.ownership.Transitions;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The problems that make no request fail yet: stalled changes of ownership, quorums without a spare
 * replica, and the {@link RaftProblems}. Owned by the thread of {@link ProblemWatch}.
 */
final class ClusterRisks {
  /** A minute, so that the restart of a node does not count. */
  private static final int STALLED_CHECKS = 7;

  private final NodeCore node;
  private final Transitions transitions;
  private final RaftProblems raft = new RaftProblems();
  private final LastingProblems stalls = new LastingProblems(STALLED_CHECKS);
  private Map<Long, Streaming.Progress> lastProgress = Map.of();
  private @Nullable Availability lastAvailability;
  private List<String> keyspacesAtRisk = List.of();

  ClusterRisks(NodeParts parts) {
    this.node = parts.core();
    this.transitions = parts.ownership().transitions();
  }

  /** Called every ten seconds. */
  List<Problem> find() {
    ClusterMetadata metadata = node.metadata();
    Set<UUID> down = new TreeSet<>();
    Set<PeerId> up = new TreeSet<>();
    for (NodeInfo member : metadata.members()) {
      if (node.isAlive(member.hostId())) {
        up.add(node.raftNames().label(member));
      } else {
        down.add(member.hostId());
      }
    }
    List<Problem> problems = new ArrayList<>(stalls.among(waitingChanges(metadata)));
    if (!node.life().isNormal()) {
      return problems; // a node that starts has not heard of the others yet
    }
    problems.addAll(raft.find(node.raftNames().labelledStatus(), up, node.clock().nanos()));
    Availability now = new Availability(metadata, node.self().datacenter(), down, Set.of());
    if (lastAvailability == null || !now.isSameAs(lastAvailability)) {
      keyspacesAtRisk = now.keyspacesAtRisk();
    }
    lastAvailability = now;
    if (!keyspacesAtRisk.isEmpty()) {
      problems.add(
          Alert.QUORUM_AT_RISK.because(
              "if one more replica fails, rows in "
                  + SomeNames.of(keyspacesAtRisk)
                  + " lose their quorum"));
    }
    return problems;
  }

  private List<Problem> waitingChanges(ClusterMetadata metadata) {
    Predicate<UUID> isDown = hostId -> NextChange.countsAsDown(node, hostId);
    Map<Long, Streaming.Progress> progress = Map.copyOf(transitions.progress());
    List<String> waiting = new ArrayList<>();
    for (Transition change : metadata.transitions()) {
      String obstacle = TransitionAdvice.obstacle(metadata, change, isDown);
      if (obstacle != null) {
        waiting.add(change.name() + " " + obstacle);
      } else if (!change.awaited().isEmpty()) {
        waiting.add(
            change.name()
                + " is waiting for "
                + SomeNames.of(RepairStatus.hosts(metadata, change.awaited())));
      } else if (isStuck(lastProgress.get(change.number()), progress.get(change.number()))) {
        waiting.add(change.name() + " cannot stream rows to this node");
      }
    }
    lastProgress = progress;
    if (metadata.transitions().isEmpty() && !metadata.joiningNodes().isEmpty()) {
      JoiningNode first =
          metadata.joiningNodes().values().iterator().next(); // the check is expensive
      String why = NextChange.whyWaiting(metadata, first, isDown);
      if (why != null) {
        waiting.add("the new node " + first.node().internode().brief() + " " + why);
      }
    }
    return waiting.stream()
        .limit(ProblemWatch.MAX_OF_A_KIND)
        .map(Alert.CHANGE_STALLED::because)
        .toList();
  }

  private static boolean isStuck(
      Streaming.@Nullable Progress before, Streaming.@Nullable Progress now) {
    return before != null && now != null && now.trouble() != null && now.bytes() == before.bytes();
  }
}

package io.quorate.node.metadata;

import static io.quorate.environment.Procedure.steps;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.config.VoterPolicy;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.raft.ConfigurationOutcome;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftRole;
import io.quorate.raft.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adjusts the voters of the metadata ring to {@link VoterChoice}, by one joint configuration change
 * at a time (Raft dissertation, section 4.3). Only the leader of the ring does this. While
 * ownership changes, voters are not replaced, except for those that are lost or leave the cluster.
 *
 * <p>Owned by the first shard.
 */
public final class MetadataVoters implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(MetadataVoters.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Time for which the choice must be stable before it is applied: three heartbeats. By then the
   * leader notices voters that died at the same moment, and a change that needs them is refused.
   */
  private static final long STABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /**
   * The same for a choice of fewer voters. A new leader does not know yet which nodes can take a
   * vote. Example: five nodes vote, one of them leaves, and a sixth has not answered the new
   * leader. Three voters chosen then survive the death of one node only, although five nodes can
   * vote.
   */
  private static final long STABLE_NANOS_FOR_FEWER = TimeUnit.SECONDS.toNanos(3);

  private final NodeCore core;
  private final RaftNode raft;
  private final VoterPolicy policy;
  private final Worker changes;

  /** The latest choice, and the time since when it is unchanged. */
  private Set<PeerId> considered = Set.of();

  private long consideredSinceNanos;

  /** Since when the leader misses each voter, on the environment's monotonic clock. */
  private final Map<PeerId, Long> missedSinceNanos = new TreeMap<>();

  /** The addresses in the metadata, and those of voters that this node has seen there. */
  private final Set<PeerId> registered = new TreeSet<>();

  MetadataVoters(NodeCore core) {
    this.core = core;
    this.raft = core.ring().raft();
    this.policy = core.config().metadataRing().voterPolicy();
    this.changes = core.worker();
  }

  @Override
  public void start() {
    core.ring().onNodes(this::noteRegistered);
    noteRegistered(core.metadata());
    // React at once: a leaving node may be gone within a second.
    core.onMetadata(this::reconcile);
    changes.every(CHECK_INTERVAL_NANOS, this::reconcile);
  }

  private void noteRegistered(ClusterMetadata metadata) {
    registered.retainAll(raft.status().voters());
    metadata.members().forEach(node -> registered.add(RaftMetadataRing.peer(node)));
  }

  private void reconcile() {
    RaftStatus status = raft.status();
    if (status.role() != RaftRole.LEADER) {
      missedSinceNanos.clear();
      considered = Set.of();
      return;
    }
    ClusterMetadata metadata = core.metadata();
    Set<PeerId> followers = followers(status);
    // A member with a stalled disk answers heartbeats, but takes no entries.
    metadata.members().stream()
        .filter(member -> core.internode().peers().isStalled(member.hostId()))
        .forEach(member -> followers.remove(RaftMetadataRing.peer(member)));
    Set<PeerId> current = new TreeSet<>(status.voters());
    Set<PeerId> lost = lost(metadata, current, followers);
    if (!changes.isIdle() || !status.outgoingVoters().isEmpty()) {
      return;
    }
    Set<PeerId> leaving = leaving(metadata);
    boolean isChangingNodes =
        metadata.transitions().stream().anyMatch(transition -> transition.alteration() == null);
    if (isChangingNodes && lost.isEmpty() && leaving.stream().noneMatch(current::contains)) {
      return;
    }
    List<NodeInfo> staying = new ArrayList<>();
    for (NodeInfo node : metadata.members()) {
      boolean isOfTheCluster =
          metadata.node(node.hostId()) != null || takesAVote(metadata, node, current);
      if (isOfTheCluster && !leaving.contains(RaftMetadataRing.peer(node))) {
        staying.add(node);
      }
    }
    lost.addAll(leaving);
    Set<PeerId> wanted = new VoterChoice(staying, current, lost, followers).choose(policy);
    if (wanted.equals(current)) {
      considered = Set.of();
    } else {
      consider(wanted, wanted.size() < current.size() ? STABLE_NANOS_FOR_FEWER : STABLE_NANOS);
    }
  }

  /**
   * Returns whether a joining node replaces a voter. It gets the vote before the rows, which take
   * long.
   */
  private static boolean takesAVote(ClusterMetadata metadata, NodeInfo node, Set<PeerId> voters) {
    JoiningNode joiningNode = metadata.joiningNodes().get(node.hostId());
    NodeInfo replaced =
        joiningNode == null || joiningNode.replaced() == null
            ? null
            : metadata.node(joiningNode.replaced());
    return replaced != null
        && metadata.transitionOf(node.hostId()) != null
        && (voters.contains(RaftMetadataRing.peer(replaced))
            || voters.contains(RaftMetadataRing.peer(node)));
  }

  /**
   * Returns the voters that have been silent for longer than the policy allows, and those that have
   * left the cluster or their address. Until the first node is removed, a voter that was never seen
   * in the metadata counts as one that has not registered yet.
   */
  private Set<PeerId> lost(ClusterMetadata metadata, Set<PeerId> voters, Set<PeerId> followers) {
    Set<PeerId> members = new TreeSet<>();
    metadata.members().forEach(node -> members.add(RaftMetadataRing.peer(node)));
    Set<PeerId> present = new TreeSet<>(members);
    present.retainAll(followers);
    missedSinceNanos.keySet().retainAll(voters);
    missedSinceNanos.keySet().removeAll(present);
    long now = core.clock().nanos();
    long graceNanos = TimeUnit.MILLISECONDS.toNanos(policy.graceMillis());
    Set<PeerId> lost = new TreeSet<>();
    for (PeerId voter : voters) {
      if (!present.contains(voter)) {
        long since = missedSinceNanos.computeIfAbsent(voter, v -> now);
        boolean isOut =
            !members.contains(voter)
                && (registered.contains(voter) || !metadata.removed().isEmpty());
        if (isOut || now - since >= graceNanos) {
          lost.add(voter);
        }
      }
    }
    return lost;
  }

  /** Returns this node and the peers that it has heard from recently. */
  private static Set<PeerId> followers(RaftStatus status) {
    Set<PeerId> followers = new TreeSet<>();
    followers.add(status.self());
    for (RaftStatus.PeerStatus peer : status.peers()) {
      if (peer.isActive()) {
        followers.add(peer.peer());
      }
    }
    return followers;
  }

  private void consider(Set<PeerId> wanted, long stableNanos) {
    long now = core.clock().nanos();
    if (!wanted.equals(considered)) {
      considered = wanted;
      consideredSinceNanos = now;
      core.shard().schedule(stableNanos, this::reconcile);
    } else if (now - consideredSinceNanos >= stableNanos) {
      considered = Set.of();
      change(wanted);
    }
  }

  private void change(Set<PeerId> wanted) {
    long deadlineNanos = core.clock().nanos() + TIMEOUT_NANOS;
    changes.start(
        steps()
            .<ConfigurationOutcome>receive(
                outcome -> raft.changeVoters(wanted, deadlineNanos, outcome),
                outcome -> steps().run(() -> report(wanted, outcome))));
  }

  private static void report(Set<PeerId> wanted, ConfigurationOutcome outcome) {
    switch (outcome) {
      case ConfigurationOutcome.Changed changed ->
          log.info("the voters of the metadata ring are now {}", wanted);
      case ConfigurationOutcome.Refused refused ->
          log.info(
              "cannot change the voters of the metadata ring to {} yet: {}",
              wanted,
              refused.reason());
      case ConfigurationOutcome.Unknown unknown ->
          log.info(
              "the outcome of changing the voters of the metadata ring to {} is unknown;"
                  + " checking again",
              wanted);
    }
  }

  /** Returns the nodes that will have left the cluster after the current changes of ownership. */
  private static Set<PeerId> leaving(ClusterMetadata metadata) {
    Set<PeerId> leaving = new TreeSet<>();
    for (Transition transition : metadata.transitions()) {
      for (UUID host : transition.leaving()) {
        NodeInfo node = metadata.node(host);
        if (node != null) {
          leaving.add(RaftMetadataRing.peer(node));
        }
      }
    }
    return leaving;
  }
}

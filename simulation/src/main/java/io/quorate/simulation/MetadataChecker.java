package io.quorate.simulation;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Replication;
import io.quorate.node.RunningNode;
import io.quorate.node.state.NodeState;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftCore;
import io.quorate.raft.RaftNode;
import io.quorate.raft.SafetyChecker;
import io.quorate.raft.StateHash;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the metadata of all nodes after each step of a host:
 *
 * <ul>
 *   <li>The five safety properties of Raft hold ({@link SafetyChecker}).
 *   <li>Nodes with the same applied index have the same state.
 *   <li>At the same epoch, all nodes have the same replicas for each range.
 *   <li>The replicas of a row are in as many racks as possible.
 *   <li>A step of an ownership change adds a second set of replicas to a range, or removes one. It
 *       never replaces one set by another ({@link OwnershipSteps}).
 *   <li>No node serves requests with owners that are two steps old.
 * </ul>
 */
final class MetadataChecker {
  private final SimulatedCluster cluster;
  private final SafetyChecker raft = new SafetyChecker();
  private final TreeMap<Long, StateHash> states = new TreeMap<>();
  private final TreeMap<Long, Long> owners = new TreeMap<>();
  private final Map<SimulatedHost, Seen> seen = new LinkedHashMap<>();

  private final OwnershipSteps steps = new OwnershipSteps();
  private int snapshotsTaken;
  private int snapshotsInstalled;

  /** The state of a node at its last check. */
  private static final class Seen {
    final PeerId member;
    @Nullable RaftCore core;
    long appliedIndex;
    long snapshotIndex;
    @Nullable ClusterMetadata published;

    Seen(PeerId member) {
      this.member = member;
    }
  }

  MetadataChecker(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Checks the node of a host. */
  @SuppressWarnings("ReferenceEquality") // immutable values that are replaced on change
  void look(SimulatedHost host) {
    RunningNode node = cluster.process(host);
    RaftCore core = node == null ? null : node.raft().core();
    Seen before = seen.computeIfAbsent(host, added -> new Seen(new PeerId(added.name())));
    raft.check(before.member, core);
    if (node == null) {
      seen.remove(host);
      return;
    }
    if (core != null) {
      RaftNode ring = node.raft();
      if (before.core != core) {
        before.core = core;
        before.appliedIndex = 0;
        before.snapshotIndex = core.snapshot().index();
      }
      countSnapshot(before, core.snapshot().index());
      if (ring.appliedIndex() != before.appliedIndex) {
        before.appliedIndex = ring.appliedIndex();
        checkState(host, ring);
      }
    }
    ClusterMetadata published = node.coordinator().metadata();
    if (published != before.published) {
      before.published = published;
      checkOwners(host, published);
    }
    checkFence(host, node);
  }

  private void countSnapshot(Seen before, long index) {
    if (index != before.snapshotIndex) {
      before.snapshotIndex = index;
      if (index > before.appliedIndex) {
        snapshotsInstalled++;
      } else {
        snapshotsTaken++;
      }
    }
  }

  /** Records that an ownership change does not wait for a dead node any more. */
  void skip(long change, UUID hostId) {
    steps.skip(change, hostId);
  }

  /** The number of metadata snapshots that nodes have taken themselves. */
  int snapshotsTaken() {
    return snapshotsTaken;
  }

  /** The number of metadata snapshots that nodes have received from a leader. */
  int snapshotsInstalled() {
    return snapshotsInstalled;
  }

  private void checkState(SimulatedHost host, RaftNode ring) {
    StateHash hash = ring.stateHash();
    StateHash other = states.putIfAbsent(ring.appliedIndex(), hash);
    if (other != null && !other.equals(hash)) {
      throw new SafetyChecker.Violation(
          host.name() + " has a different metadata state after entry " + ring.appliedIndex());
    }
  }

  private void checkOwners(SimulatedHost host, ClusterMetadata metadata) {
    long hash = hashOfOwners(metadata);
    Long other = owners.putIfAbsent(metadata.epoch(), hash);
    if (other != null && other != hash) {
      throw new SafetyChecker.Violation(
          host.name() + " has different owners at epoch " + metadata.epoch());
    }
    if (other == null && !metadata.isChanging()) {
      checkRacks(metadata);
    }
    long floor = steps.floor();
    steps.take(metadata);
    if (steps.floor() > floor) {
      for (SimulatedHost any : cluster.hosts()) {
        RunningNode node = cluster.process(any);
        if (node != null) {
          checkFence(any, node);
        }
      }
    }
  }

  /** Checks that the replicas of each row are in as many racks as possible. */
  private static void checkRacks(ClusterMetadata metadata) {
    Set<String> racks = racks(metadata.nodes());
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      if (keyspace.replication() instanceof Replication.NetworkTopology) {
        for (int range = 0; range < metadata.ring().rangeCount(); range++) {
          List<NodeInfo> replicas =
              metadata.replicas(keyspace.name(), metadata.ring().token(range));
          if (racks(replicas).size() < Math.min(racks.size(), replicas.size())) {
            throw new SafetyChecker.Violation(
                "at epoch " + metadata.epoch() + " replicas are in too few racks: " + replicas);
          }
        }
      }
    }
  }

  private static Set<String> racks(Collection<NodeInfo> nodes) {
    return nodes.stream().map(NodeInfo::rack).collect(Collectors.toCollection(TreeSet::new));
  }

  private static long hashOfOwners(ClusterMetadata metadata) {
    long hash = metadata.ownershipEpoch();
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      hash = hash * 31 + keyspace.name().hashCode();
      for (int range = 0; range < metadata.ring().rangeCount(); range++) {
        long token = metadata.ring().token(range);
        for (NodeInfo replica : metadata.replicas(keyspace.name(), token)) {
          hash = hash * 31 + replica.hostId().hashCode();
        }
        for (NodeInfo replica : metadata.otherReplicas(keyspace.name(), token)) {
          hash = hash * 37 + replica.hostId().hashCode();
        }
      }
    }
    return hash;
  }

  private void checkFence(SimulatedHost host, RunningNode node) {
    if (node.state() != NodeState.NORMAL || cluster.isWitness(host)) {
      return; // a witness has no rows and coordinates no requests, so no change waits for it
    }
    UUID hostId = node.coordinator().localHostId();
    long own = node.coordinator().metadata().ownershipEpoch();
    if (own >= steps.floor() || own >= steps.floorOf(hostId) || isExcused(hostId)) {
      return;
    }
    throw new SafetyChecker.Violation(
        host.name()
            + " serves requests with the owners of epoch "
            + own
            + ", but all nodes should have reached epoch "
            + steps.floorOf(hostId));
  }

  /** Returns whether a node is or was removed as dead, so that no change waits for it. */
  private boolean isExcused(UUID hostId) {
    for (Seen other : seen.values()) {
      ClusterMetadata metadata = other.published;
      if (metadata != null) {
        boolean isTakenOut =
            metadata.transitions().stream().anyMatch(each -> each.dead().contains(hostId));
        if (isTakenOut || metadata.isRemoved(hostId)) {
          return true;
        }
      }
    }
    return false;
  }
}

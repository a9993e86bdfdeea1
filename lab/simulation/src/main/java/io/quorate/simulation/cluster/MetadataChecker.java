package io.quorate.simulation.cluster;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.RunningNode;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftCore;
import io.quorate.raft.RaftNode;
import io.quorate.raft.SafetyChecker;
import io.quorate.raft.StateHash;
import io.quorate.simulation.model.OwnershipSteps;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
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
 *   <li>When reads move to new replicas, no quorum of the old ones has missed the change.
 * </ul>
 */
public final class MetadataChecker {
  private final SimulatedCluster cluster;
  private final SafetyChecker raft = new SafetyChecker();
  private final TreeMap<Long, StateHash> states = new TreeMap<>();
  private final TreeMap<Long, Long> owners = new TreeMap<>();
  private final Map<SimulatedHost, Seen> seen = new LinkedHashMap<>();

  private final OwnershipSteps steps = new OwnershipSteps();
  private final SortedMap<String, Set<Long>> changes = new TreeMap<>();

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

  public MetadataChecker(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Checks the node of a host. */
  @SuppressWarnings("ReferenceEquality") // immutable values that are replaced on change
  public void check(SimulatedHost host) {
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
  }

  private void countSnapshot(Seen before, long index) {
    if (index != before.snapshotIndex) {
      before.snapshotIndex = index;
      cluster.story().count(index > before.appliedIndex ? "snapshot_installed" : "snapshot_taken");
    }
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
      metadata.nodes().stream()
          .map(NodeInfo::datacenter)
          .distinct()
          .forEach(datacenter -> checkRacks(metadata, datacenter));
    }
    steps.take(metadata, this::serving);
    for (Transition transition : metadata.transitions()) {
      if (transition.step() == Transition.Step.READ_NEW) {
        count("LEFT_OUT", transition, !transition.absent().isEmpty());
        count(
            "LEFT_WHILE_DOWN",
            transition,
            !Collections.disjoint(transition.absent(), transition.leaving()));
        count("CATCH_UP", transition, transition.kind() == Transition.Kind.CATCH_UP);
        count(transition.kind() + "_SEVERAL", transition, transition.nodes().size() > 1);
      }
    }
  }

  private void count(String what, Transition transition, boolean counts) {
    if (counts
        && changes.computeIfAbsent(what, added -> new TreeSet<>()).add(transition.number())) {
      cluster.story().count(what.toLowerCase(Locale.ROOT));
    }
  }

  private Map<UUID, ClusterMetadata> serving() {
    Map<UUID, ClusterMetadata> serving = new TreeMap<>();
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        RingCoordinator coordinator = cluster.node(host).coordinator();
        serving.put(coordinator.localHostId(), coordinator.metadata());
      }
    }
    return serving;
  }

  /** Checks that the replicas of each row are in as many racks as possible. */
  private static void checkRacks(ClusterMetadata metadata, String datacenter) {
    Set<String> racks = racks(within(datacenter, metadata.nodes()));
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      if (keyspace.replication() instanceof Replication.NetworkTopology) {
        for (int range = 0; range < metadata.ring().rangeCount(); range++) {
          List<NodeInfo> replicas =
              within(datacenter, metadata.replicas(keyspace.name(), metadata.ring().token(range)));
          if (racks(replicas).size() < Math.min(racks.size(), replicas.size())) {
            throw new SafetyChecker.Violation(
                "at epoch " + metadata.epoch() + " replicas are in too few racks: " + replicas);
          }
        }
      }
    }
  }

  private static List<NodeInfo> within(String datacenter, List<NodeInfo> nodes) {
    return nodes.stream().filter(node -> node.datacenter().equals(datacenter)).toList();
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
        for (NodeInfo replica : metadata.placement().otherReplicas(keyspace.name(), token)) {
          hash = hash * 37 + replica.hostId().hashCode();
        }
      }
    }
    return hash;
  }
}

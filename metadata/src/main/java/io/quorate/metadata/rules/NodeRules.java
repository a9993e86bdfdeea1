package io.quorate.metadata.rules;

import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Persistent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The rules by which nodes register, and joining nodes are added and dropped. Deterministic. */
final class NodeRules {
  private final Topology topology;
  private final SortedMap<UUID, NodeInfo> nodes;
  private final SortedMap<UUID, JoiningNode> joiningNodes;
  private final long epoch;

  /**
   * @param epoch epoch of the change
   */
  NodeRules(Topology topology, long epoch) {
    this.topology = topology;
    this.nodes = topology.nodes();
    this.joiningNodes = topology.joiningNodes();
    this.epoch = epoch;
  }

  /**
   * Adds or updates a node. A new node owns its ranges at once, which is correct only if there are
   * no rows.
   */
  RingOutcome register(NodeInfo node, boolean rowsMayExist) {
    NodeInfo known = nodes.get(node.hostId());
    if (node.equals(known)) {
      return new RingOutcome.Unchanged();
    }
    if (known != null && known.isWitness() != node.isWitness()) {
      return new RingOutcome.Refused(
          "node "
              + node.hostId()
              + " has another role in the cluster; remove it, and let it join with an empty data"
              + " directory");
    }
    if (known != null && !node.isWitness() && !known.samePlacement(node)) {
      return new RingOutcome.Refused(
          "node "
              + node.hostId()
              + " is already in the cluster in another data centre or rack, or with other tokens:"
              + " check datacenter and rack in its configuration");
    }
    if (known == null
        && !node.isWitness()
        && (rowsMayExist || !topology.transitions().isEmpty() || !joiningNodes.isEmpty())) {
      return new RingOutcome.Conflict(); // it has to join by a transition
    }
    RingOutcome rejection = rejection(node, topology.replacementsOf(node.hostId()));
    if (rejection != null) {
      return rejection;
    }
    SortedMap<UUID, NodeInfo> changed = Persistent.map(nodes).plus(node.hostId(), node);
    long owned = known == null && !node.isWitness() ? epoch : topology.ownershipEpoch();
    return new RingOutcome.Changed(topology.withNodes(changed).ownedSince(owned));
  }

  /**
   * Returns the reason why a node cannot be added or changed as requested; null if it can.
   *
   * @param samePlace nodes that may have the same address, name and tokens
   */
  @Nullable RingOutcome rejection(NodeInfo node, Set<UUID> samePlace) {
    if (topology.removed().contains(node.hostId())) {
      return new RingOutcome.Refused(
          "node "
              + node.hostId()
              + " was removed from the cluster; to join again as a new node it needs an empty data"
              + " directory");
    }
    List<NodeInfo> others = new ArrayList<>(topology.members().values());
    topology
        .transitions()
        .forEach(transition -> others.addAll(transition.nodes())); // with future tokens
    others.removeIf(
        other -> other.hostId().equals(node.hostId()) || samePlace.contains(other.hostId()));
    // A node that keeps its Raft name may take any address. For a new node, the address of another
    // one is the sign of a lost disk.
    NodeInfo known = topology.members().get(node.hostId());
    boolean keepsName = known != null && known.raftName().equals(node.raftName());
    for (NodeInfo other : topology.members().values()) {
      if (!keepsName && other.internode().equals(node.internode()) && others.contains(other)) {
        return new RingOutcome.Refused(
            "address "
                + node.internode()
                + " belongs to node "
                + other.hostId()
                + "; to take its place, if it is dead for good: replace_node: "
                + node.internode());
      }
      if (!keepsName && other.raftName().equals(node.raftName()) && others.contains(other)) {
        return new RingOutcome.Conflict();
      }
      if (!node.name().isEmpty() && node.name().equals(other.name()) && others.contains(other)) {
        return new RingOutcome.Refused(
            "node_name "
                + node.name()
                + " belongs to the node at "
                + other.internode()
                + "; give each node a name of its own");
      }
    }
    // A conflict means that the ring has changed since the tokens were chosen.
    Set<Long> tokens = new HashSet<>(node.tokens());
    return others.stream().flatMap(other -> other.tokens().stream()).anyMatch(tokens::contains)
        ? new RingOutcome.Conflict()
        : null;
  }

  /** Adds a node to those that wait for a change of ownership. */
  RingOutcome add(MetadataChange.AddJoiningNode change) {
    JoiningNode joiningNode = change.joiningNode();
    UUID replaced = joiningNode.replaced();
    SortedMap<UUID, NodeInfo> members = topology.members();
    if (members.containsKey(joiningNode.hostId())) {
      return new RingOutcome.Unchanged();
    }
    if (replaced == null ? change.knownMembers() != members.size() : !nodes.containsKey(replaced)) {
      return new RingOutcome.Conflict();
    }
    if (replaced != null && !topology.replacementsOf(replaced).isEmpty()) {
      return new RingOutcome.Refused(
          "another new node replaces node " + replaced + " already: stop one of the two");
    }
    RingOutcome rejection =
        rejection(joiningNode.node(), replaced == null ? Set.of() : Set.of(replaced));
    if (rejection != null) {
      return rejection;
    }
    SortedMap<UUID, JoiningNode> more = new TreeMap<>(joiningNodes);
    more.put(joiningNode.hostId(), joiningNode);
    return new RingOutcome.Changed(topology.with(more));
  }

  /**
   * Removes a joining node. If its change has begun, the other joining nodes of that change wait
   * again.
   */
  RingOutcome drop(UUID hostId) {
    if (!joiningNodes.containsKey(hostId)) {
      return new RingOutcome.Unchanged();
    }
    Topology dropped = topology.withoutJoiningNodes(hostId::equals);
    Transition joining = topology.transitionOf(hostId);
    return joining == null
        ? new RingOutcome.Changed(dropped)
        : new NodeRules(dropped, epoch).cancel(joining.number(), true);
  }

  /** Cancels a transition, which is possible until reads go to the new owners. */
  RingOutcome cancel(long number, boolean keepsJoiningNodes) {
    Transition now = topology.transition(number);
    if (now == null) {
      return new RingOutcome.Refused(
          "there is no such change of ownership in progress; see 'nodetool cluster status'");
    }
    if (now.step() != Transition.Step.WRITE_BOTH) {
      return new RingOutcome.Refused(
          "the new owners already serve reads, so the change can no longer be cancelled:"
              + " wait for its end");
    }
    Topology cancelled = topology.without(now).ownedSince(epoch);
    return new RingOutcome.Changed(
        keepsJoiningNodes ? cancelled : cancelled.withoutJoiningNodes(now::isOf));
  }
}

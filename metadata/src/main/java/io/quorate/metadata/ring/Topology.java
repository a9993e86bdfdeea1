package io.quorate.metadata.ring;

import io.quorate.metadata.ring.Transition.Step;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster and the changes of ownership in progress. Immutable.
 *
 * @param nodes members of the cluster including witnesses, by host ID
 * @param transitions changes of ownership in progress, oldest first
 * @param joiningNodes new nodes that wait for a change of ownership or are in one, by host ID
 * @param missed the ranges that moved while one of their replicas was left out
 * @param ownershipEpoch epoch of the last change of replicas; requests that were planned earlier
 *     are refused
 * @param removed host IDs of removed nodes, which can never rejoin
 */
public record Topology(
    SortedMap<UUID, NodeInfo> nodes,
    List<Transition> transitions,
    SortedMap<UUID, JoiningNode> joiningNodes,
    MissedRanges missed,
    long ownershipEpoch,
    SortedSet<UUID> removed) {

  public static final Topology EMPTY =
      new Topology(
          new TreeMap<>(), List.of(), new TreeMap<>(), MissedRanges.NONE, 0, new TreeSet<>());

  public Topology {
    nodes = Persistent.map(nodes);
    transitions = List.copyOf(transitions);
    joiningNodes = Persistent.map(joiningNodes);
    removed = Persistent.set(removed);
  }

  /** Returns the nodes, including those that are joining. */
  public SortedMap<UUID, NodeInfo> members() {
    SortedMap<UUID, NodeInfo> all = new TreeMap<>(nodes);
    joiningNodes.forEach((hostId, joiningNode) -> all.put(hostId, joiningNode.node()));
    for (Transition transition : transitions) {
      transition.nodes().forEach(node -> all.putIfAbsent(node.hostId(), node));
    }
    return all;
  }

  /**
   * Returns whether an earlier topology has the same nodes, and the same transitions at the same
   * steps. Compares the sets of nodes by identity, so it may also return false for equal ones.
   */
  @SuppressWarnings("ReferenceEquality")
  public boolean hasSameNodes(Topology earlier) {
    return nodes == earlier.nodes
        && joiningNodes == earlier.joiningNodes
        && removed == earlier.removed
        && steps().equals(earlier.steps());
  }

  /** Returns whether an earlier topology differs at most in the addresses and versions of nodes. */
  @SuppressWarnings("ReferenceEquality") // only a shortcut
  public boolean hasSameOwners(Topology earlier) {
    return this == earlier
        || (ownershipEpoch == earlier.ownershipEpoch
            && nodes.keySet().equals(earlier.nodes.keySet())
            && transitions.equals(earlier.transitions)
            && joiningNodes.equals(earlier.joiningNodes)
            && missed.equals(earlier.missed)
            && removed.equals(earlier.removed));
  }

  private List<Map.Entry<Long, Step>> steps() {
    return transitions.stream().map(each -> Map.entry(each.number(), each.step())).toList();
  }

  /** Returns the nodes after all transitions. */
  public SortedMap<UUID, NodeInfo> nodesAfter() {
    return nodesAfter(transitions);
  }

  /** Returns the nodes after some of the transitions. */
  public SortedMap<UUID, NodeInfo> nodesAfter(Collection<Transition> ended) {
    SortedMap<UUID, NodeInfo> after = nodes;
    for (Transition transition : ended) {
      after = transition.nodesAfter(after);
    }
    return after;
  }

  /** Returns the nodes after the transitions that are at a step. */
  public SortedMap<UUID, NodeInfo> nodesAfter(Step step) {
    return nodesAfter(
        transitions.stream().filter(transition -> transition.step() == step).toList());
  }

  /** Returns the keyspaces with the replication that applies after the transitions at a step. */
  Collection<KeyspaceMetadata> keyspacesAfter(Step step, Collection<KeyspaceMetadata> keyspaces) {
    Collection<KeyspaceMetadata> then = keyspaces;
    for (Transition transition : transitions) {
      Transition.Alteration alteration = transition.alteration();
      if (alteration != null && transition.step() != step) {
        then = then.stream().map(alteration::undoneIn).toList();
      }
    }
    return then;
  }

  /** Returns the transition that changes the replication of a keyspace; null if there is none. */
  public @Nullable Transition alterationOf(String keyspace) {
    for (Transition transition : transitions) {
      Transition.Alteration alteration = transition.alteration();
      if (alteration != null && alteration.keyspace().equals(keyspace)) {
        return transition;
      }
    }
    return null;
  }

  /** Returns a transition by its number; null if there is none. */
  public @Nullable Transition transition(long number) {
    return transitions.stream().filter(each -> each.number() == number).findFirst().orElse(null);
  }

  /** Returns the joining nodes that ask for the place of a node. They may have its name. */
  public Set<UUID> replacementsOf(UUID hostId) {
    return joiningNodes.values().stream()
        .filter(joiningNode -> hostId.equals(joiningNode.replaced()))
        .map(JoiningNode::hostId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the transition that changes the placement of a node; null if there is none. */
  public @Nullable Transition transitionOf(UUID hostId) {
    return transitions.stream().filter(each -> each.isOf(hostId)).findFirst().orElse(null);
  }

  /** Returns the topology after a transition is complete. */
  public Topology after(Transition ended, long epoch) {
    SortedSet<UUID> gone = ended.leaving();
    SortedSet<UUID> allRemoved = new TreeSet<>(removed);
    allRemoved.addAll(gone);
    SortedMap<UUID, JoiningNode> waiting = new TreeMap<>(joiningNodes);
    waiting.keySet().removeIf(ended::isOf);
    gone.forEach(hostId -> waiting.keySet().removeAll(replacementsOf(hostId)));
    return new Topology(
        ended.nodesAfter(nodes),
        without(ended).transitions,
        waiting,
        missed.withoutNodes(ended.kind() == Transition.Kind.CATCH_UP ? ended.subjects() : gone),
        epoch,
        allRemoved);
  }

  /** Returns the topology after all transitions. */
  public Topology settled() {
    Topology settled = this;
    for (Transition transition : transitions) {
      settled = settled.after(transition, ownershipEpoch);
    }
    return settled;
  }

  /** Returns the topology after a keyspace was dropped. */
  public Topology withoutKeyspace(String keyspace) {
    Transition alteration = alterationOf(keyspace);
    return (alteration == null ? this : without(alteration)).with(missed.withoutKeyspace(keyspace));
  }

  /** Returns this topology with a new fence. */
  public Topology ownedSince(long epoch) {
    return new Topology(nodes, transitions, joiningNodes, missed, epoch, removed);
  }

  /** Adds a transition, or updates it. */
  public Topology with(Transition next) {
    List<Transition> changed = new ArrayList<>(without(next).transitions);
    changed.add(next);
    changed.sort(Comparator.comparingLong(Transition::number));
    return new Topology(nodes, changed, joiningNodes, missed, ownershipEpoch, removed);
  }

  public Topology without(Transition transition) {
    List<Transition> rest =
        transitions.stream().filter(other -> other.number() != transition.number()).toList();
    return new Topology(nodes, rest, joiningNodes, missed, ownershipEpoch, removed);
  }

  public Topology with(MissedRanges changed) {
    return new Topology(nodes, transitions, joiningNodes, changed, ownershipEpoch, removed);
  }

  public Topology withNodes(SortedMap<UUID, NodeInfo> changed) {
    return new Topology(changed, transitions, joiningNodes, missed, ownershipEpoch, removed);
  }

  public Topology with(SortedMap<UUID, JoiningNode> changed) {
    return new Topology(nodes, transitions, changed, missed, ownershipEpoch, removed);
  }

  public Topology withoutJoiningNodes(Predicate<UUID> isDropped) {
    SortedMap<UUID, JoiningNode> rest = new TreeMap<>(joiningNodes);
    rest.keySet().removeIf(isDropped);
    return with(rest);
  }
}

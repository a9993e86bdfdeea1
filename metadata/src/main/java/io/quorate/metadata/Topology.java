package io.quorate.metadata;

import io.quorate.metadata.Transition.Step;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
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
 * The nodes of the cluster and the changes of ownership in progress. Immutable. All methods are
 * deterministic, since they run on every member of the metadata ring.
 *
 * @param nodes members of the cluster including witnesses, by host ID
 * @param transitions changes of ownership in progress, oldest first
 * @param newcomers new nodes that wait for a change of ownership or are in one, by host ID
 * @param missed the ranges that moved while one of their replicas was left out
 * @param ownershipEpoch epoch of the last change of replicas; requests that were planned earlier
 *     are refused
 * @param removed host IDs of removed nodes, which can never rejoin
 */
public record Topology(
    SortedMap<UUID, NodeInfo> nodes,
    List<Transition> transitions,
    SortedMap<UUID, Newcomer> newcomers,
    MissedRanges missed,
    long ownershipEpoch,
    SortedSet<UUID> removed) {

  static final Topology EMPTY =
      new Topology(
          new TreeMap<>(), List.of(), new TreeMap<>(), MissedRanges.NONE, 0, new TreeSet<>());

  public Topology {
    nodes = Persistent.map(nodes);
    transitions = List.copyOf(transitions);
    newcomers = Persistent.map(newcomers);
    removed = Persistent.set(removed);
  }

  /** The result of a change. */
  sealed interface Outcome {
    record Changed(Topology topology) implements Outcome {}

    record Unchanged() implements Outcome {}

    record Conflict() implements Outcome {}

    record Refused(String why) implements Outcome {}
  }

  /** Returns the nodes, including those that are joining. */
  SortedMap<UUID, NodeInfo> members() {
    SortedMap<UUID, NodeInfo> all = new TreeMap<>(nodes);
    newcomers.forEach((hostId, newcomer) -> all.put(hostId, newcomer.node()));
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
  boolean hasSameNodes(Topology earlier) {
    return nodes == earlier.nodes
        && newcomers == earlier.newcomers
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
            && newcomers.equals(earlier.newcomers)
            && missed.equals(earlier.missed)
            && removed.equals(earlier.removed));
  }

  private List<Map.Entry<Long, Step>> steps() {
    return transitions.stream().map(each -> Map.entry(each.number(), each.step())).toList();
  }

  /** Returns the nodes after all transitions. */
  SortedMap<UUID, NodeInfo> nodesAfter() {
    return nodesAfter(transitions);
  }

  /** Returns the nodes after some of the transitions. */
  SortedMap<UUID, NodeInfo> nodesAfter(Collection<Transition> ended) {
    SortedMap<UUID, NodeInfo> after = nodes;
    for (Transition transition : ended) {
      after = transition.nodesAfter(after);
    }
    return after;
  }

  /** Returns the nodes after the transitions that are at a step. */
  SortedMap<UUID, NodeInfo> nodesAfter(Step step) {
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
  @Nullable Transition alterationOf(String keyspace) {
    for (Transition transition : transitions) {
      Transition.Alteration alteration = transition.alteration();
      if (alteration != null && alteration.keyspace().equals(keyspace)) {
        return transition;
      }
    }
    return null;
  }

  /** Returns a transition by its number; null if there is none. */
  @Nullable Transition transition(long number) {
    for (Transition transition : transitions) {
      if (transition.number() == number) {
        return transition;
      }
    }
    return null;
  }

  /**
   * Adds or updates a node. A new node owns its ranges at once, which is correct only if there are
   * no rows.
   *
   * @param epoch epoch of the change
   */
  Outcome register(NodeInfo node, boolean rowsMayExist, long epoch) {
    NodeInfo known = nodes.get(node.hostId());
    if (node.equals(known)) {
      return new Outcome.Unchanged();
    }
    if (known != null && known.isWitness() != node.isWitness()) {
      return new Outcome.Refused(
          "node "
              + node.hostId()
              + " has another role in the cluster; remove it, and let it join with an empty data"
              + " directory");
    }
    if (known != null && !node.isWitness() && !known.samePlacement(node)) {
      return new Outcome.Refused(
          "node "
              + node.hostId()
              + " is already in the cluster in another data centre or rack, or with other tokens:"
              + " check datacenter and rack in its configuration");
    }
    if (known == null
        && !node.isWitness()
        && (rowsMayExist || !transitions.isEmpty() || !newcomers.isEmpty())) {
      return new Outcome.Conflict(); // it has to join by a transition
    }
    Outcome rejection = rejection(node, replacementsOf(node.hostId()));
    if (rejection != null) {
      return rejection;
    }
    SortedMap<UUID, NodeInfo> changed = Persistent.map(nodes).plus(node.hostId(), node);
    long owned = known == null && !node.isWitness() ? epoch : ownershipEpoch;
    return new Outcome.Changed(
        new Topology(changed, transitions, newcomers, missed, owned, removed));
  }

  /** Returns the newcomers that ask for the place of a node. They may have its name. */
  private Set<UUID> replacementsOf(UUID hostId) {
    return newcomers.values().stream()
        .filter(newcomer -> hostId.equals(newcomer.replaced()))
        .map(Newcomer::hostId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the reason why a node cannot be added or changed as requested; null if it can.
   *
   * @param samePlace nodes that may have the same address, name and tokens
   */
  @Nullable Outcome rejection(NodeInfo node, Set<UUID> samePlace) {
    if (removed.contains(node.hostId())) {
      return new Outcome.Refused(
          "node "
              + node.hostId()
              + " was removed from the cluster; to join again as a new node it needs an empty data"
              + " directory");
    }
    List<NodeInfo> others = new ArrayList<>(members().values());
    transitions.forEach(transition -> others.addAll(transition.nodes())); // with future tokens
    others.removeIf(
        other -> other.hostId().equals(node.hostId()) || samePlace.contains(other.hostId()));
    // A node that keeps its Raft name may take any address. For a new node, the address of another
    // one is the sign of a lost disk.
    NodeInfo known = members().get(node.hostId());
    boolean keepsName = known != null && known.raftName().equals(node.raftName());
    for (NodeInfo other : members().values()) {
      if (!keepsName && other.internode().equals(node.internode()) && others.contains(other)) {
        return new Outcome.Refused(
            "address "
                + node.internode()
                + " belongs to node "
                + other.hostId()
                + "; to take its place, if it is dead for good: replace_node: "
                + node.internode());
      }
      if (!keepsName && other.raftName().equals(node.raftName()) && others.contains(other)) {
        return new Outcome.Conflict();
      }
      if (!node.name().isEmpty() && node.name().equals(other.name()) && others.contains(other)) {
        return new Outcome.Refused(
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
        ? new Outcome.Conflict()
        : null;
  }

  /** Adds a node to those that wait for a change of ownership. */
  Outcome add(MetadataChange.AddNewcomer change) {
    Newcomer newcomer = change.newcomer();
    UUID replaced = newcomer.replaced();
    SortedMap<UUID, NodeInfo> members = members();
    if (members.containsKey(newcomer.hostId())) {
      return new Outcome.Unchanged();
    }
    if (replaced == null ? change.knownMembers() != members.size() : !nodes.containsKey(replaced)) {
      return new Outcome.Conflict();
    }
    if (replaced != null && !replacementsOf(replaced).isEmpty()) {
      return new Outcome.Refused(
          "another new node replaces node " + replaced + " already: stop one of the two");
    }
    Outcome rejection = rejection(newcomer.node(), replaced == null ? Set.of() : Set.of(replaced));
    if (rejection != null) {
      return rejection;
    }
    SortedMap<UUID, Newcomer> more = new TreeMap<>(newcomers);
    more.put(newcomer.hostId(), newcomer);
    return new Outcome.Changed(with(more));
  }

  /** Removes a newcomer. If its change has begun, the other newcomers of that change wait again. */
  Outcome drop(UUID hostId, long epoch) {
    if (!newcomers.containsKey(hostId)) {
      return new Outcome.Unchanged();
    }
    Topology dropped = withoutNewcomers(hostId::equals);
    Transition joining = transitionOf(hostId);
    return joining == null
        ? new Outcome.Changed(dropped)
        : dropped.cancel(joining.number(), true, epoch);
  }

  /** Returns the transition that changes the placement of a node; null if there is none. */
  @Nullable Transition transitionOf(UUID hostId) {
    return transitions.stream().filter(each -> each.isOf(hostId)).findFirst().orElse(null);
  }

  /** Cancels a transition, which is possible until reads go to the new owners. */
  Outcome cancel(long number, boolean keepsNewcomers, long epoch) {
    Transition now = transition(number);
    if (now == null) {
      return new Outcome.Refused(
          "there is no such change of ownership in progress; see 'nodetool cluster status'");
    }
    if (now.step() != Step.WRITE_BOTH) {
      return new Outcome.Refused(
          "the new owners already serve reads, so the change can no longer be cancelled:"
              + " wait for its end");
    }
    Topology cancelled = without(now).ownedSince(epoch);
    return new Outcome.Changed(keepsNewcomers ? cancelled : cancelled.withoutNewcomers(now::isOf));
  }

  /** Returns the topology after a transition is complete. */
  Topology after(Transition ended, long epoch) {
    SortedSet<UUID> gone = ended.leaving();
    SortedSet<UUID> allRemoved = new TreeSet<>(removed);
    allRemoved.addAll(gone);
    SortedMap<UUID, Newcomer> waiting = new TreeMap<>(newcomers);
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
  Topology settled() {
    Topology settled = this;
    for (Transition transition : transitions) {
      settled = settled.after(transition, ownershipEpoch);
    }
    return settled;
  }

  /** Returns the topology after a keyspace was dropped. */
  Topology withoutKeyspace(String keyspace) {
    Transition alteration = alterationOf(keyspace);
    return (alteration == null ? this : without(alteration)).with(missed.withoutKeyspace(keyspace));
  }

  /** Returns this topology with a new fence. */
  Topology ownedSince(long epoch) {
    return new Topology(nodes, transitions, newcomers, missed, epoch, removed);
  }

  /** Adds a transition, or updates it. */
  Topology with(Transition next) {
    List<Transition> changed = new ArrayList<>(without(next).transitions);
    changed.add(next);
    changed.sort(Comparator.comparingLong(Transition::number));
    return new Topology(nodes, changed, newcomers, missed, ownershipEpoch, removed);
  }

  Topology without(Transition transition) {
    List<Transition> rest =
        transitions.stream().filter(other -> other.number() != transition.number()).toList();
    return new Topology(nodes, rest, newcomers, missed, ownershipEpoch, removed);
  }

  Topology with(MissedRanges changed) {
    return new Topology(nodes, transitions, newcomers, changed, ownershipEpoch, removed);
  }

  private Topology with(SortedMap<UUID, Newcomer> changed) {
    return new Topology(nodes, transitions, changed, missed, ownershipEpoch, removed);
  }

  private Topology withoutNewcomers(Predicate<UUID> isDropped) {
    SortedMap<UUID, Newcomer> rest = new TreeMap<>(newcomers);
    rest.keySet().removeIf(isDropped);
    return with(rest);
  }
}

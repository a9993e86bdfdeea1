package io.quorate.metadata;

import io.quorate.metadata.Transition.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster and the changes of ownership in progress. Immutable. All methods are
 * deterministic, since they run on every member of the metadata ring.
 *
 * @param nodes members of the cluster including witnesses, by host ID
 * @param transitions changes of ownership in progress, oldest first
 * @param ownershipEpoch epoch of the last change of replicas; requests that were planned earlier
 *     are refused
 * @param removed host IDs of removed nodes, which can never rejoin
 */
record Topology(
    SortedMap<UUID, NodeInfo> nodes,
    List<Transition> transitions,
    long ownershipEpoch,
    SortedSet<UUID> removed) {

  static final Topology EMPTY = new Topology(new TreeMap<>(), List.of(), 0, new TreeSet<>());

  Topology {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    transitions = List.copyOf(transitions);
    removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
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
    for (Transition transition : transitions) {
      NodeInfo node = transition.node();
      if (node != null) {
        all.putIfAbsent(node.hostId(), node);
      }
    }
    return all;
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
              + " is already in the cluster with other tokens or in another rack");
    }
    if (known == null && !node.isWitness() && (rowsMayExist || !transitions.isEmpty())) {
      return new Outcome.Conflict(); // it has to join by a transition
    }
    Outcome rejection = rejection(node, null);
    if (rejection != null) {
      return rejection;
    }
    SortedMap<UUID, NodeInfo> changed = new TreeMap<>(nodes);
    changed.put(node.hostId(), node);
    long owned = known == null && !node.isWitness() ? epoch : ownershipEpoch;
    return new Outcome.Changed(new Topology(changed, transitions, owned, removed));
  }

  /** Returns the reason why a node cannot be added or changed as requested; null if it can. */
  private @Nullable Outcome rejection(NodeInfo node, @Nullable UUID replaced) {
    if (removed.contains(node.hostId())) {
      return new Outcome.Refused(
          "node "
              + node.hostId()
              + " was removed from the cluster; to join again as a new node it needs an empty data"
              + " directory");
    }
    for (NodeInfo other : members().values()) {
      if (other.hostId().equals(node.hostId()) || other.hostId().equals(replaced)) {
        continue;
      }
      if (other.internode().equals(node.internode())) {
        return new Outcome.Refused(
            "address "
                + node.internode()
                + " belongs to node "
                + other.hostId()
                + "; to take its place, if it is dead for good: replace_node: "
                + node.internode());
      }
      if (!Collections.disjoint(other.tokens(), node.tokens())) {
        return new Outcome.Conflict(); // the ring has changed since the tokens were chosen
      }
    }
    for (Transition transition : transitions) {
      NodeInfo moving = transition.node();
      if (moving != null
          && !moving.hostId().equals(node.hostId())
          && !Collections.disjoint(moving.tokens(), node.tokens())) {
        return new Outcome.Conflict();
      }
    }
    return null;
  }

  /** Starts a transition. */
  Outcome begin(
      MetadataChange.BeginTransition change, Collection<KeyspaceMetadata> keyspaces, long epoch) {

    Transition begun = begun(change, epoch);
    String waits = waitsFor(begun, keyspaces);
    if (waits != null) {
      return new Outcome.Refused("another change of ownership is under way: " + waits);
    }
    Outcome rejection = rejection(begun, change.forced(), keyspaces);
    if (rejection != null) {
      return rejection;
    }
    Ownership before = new Ownership(nodes.values(), keyspaces);
    if (begun.kind() == Transition.Kind.REMOVE && !change.acceptsLoss()) {
      String losses = DataLossCheck.of(before, keyspaces, begun.dead());
      if (!losses.isEmpty()) {
        return new Outcome.Refused(losses);
      }
    }
    Ownership after = new Ownership(begun.nodesAfter(nodes).values(), keyspaces);
    Transition first = begun.at(Step.WRITE_BOTH, begun.participants(nodes));
    List<Transition> more = new ArrayList<>(transitions);
    more.add(first.receivedBy(Receivers.of(before, after, keyspaces)));
    return changed(more, epoch);
  }

  private static Transition begun(MetadataChange.BeginTransition change, long epoch) {
    return new Transition(
        epoch,
        change.kind(),
        change.node(),
        change.replaced(),
        change.others(),
        null,
        Step.WRITE_BOTH,
        new TreeSet<>(),
        new TreeSet<>());
  }

  /**
   * Starts to change the replication of a keyspace, whose rows new replicas have to fetch. The
   * result is unchanged if each range keeps its replicas.
   *
   * @param keyspaces all keyspaces, this one with its new replication
   */
  Outcome alter(
      Transition.Alteration alteration, Collection<KeyspaceMetadata> keyspaces, long epoch) {

    Transition begun =
        new Transition(
            epoch,
            Transition.Kind.REPLICATION,
            null,
            null,
            new TreeSet<>(),
            alteration,
            Step.WRITE_BOTH,
            new TreeSet<>(),
            new TreeSet<>());
    String waits = waitsFor(begun, keyspaces);
    if (waits != null) {
      return new Outcome.Refused(
          "the replication of keyspace "
              + alteration.keyspace()
              + " cannot be changed before another change of ownership has ended: "
              + waits);
    }
    Ownership after = new Ownership(nodes.values(), keyspaces);
    Ownership before = after.in(keyspaces.stream().map(alteration::undoneIn).toList());
    boolean hasNodeChanges = transitions.stream().anyMatch(each -> each.node() != null);
    if (!hasNodeChanges && after.isSameIn(alteration.keyspace(), before)) {
      return new Outcome.Unchanged();
    }
    SortedSet<UUID> receivers = new TreeSet<>();
    Receivers.fetches(nodes.values(), alteration, keyspaces)
        .forEach(fetch -> receivers.add(fetch.receiver()));
    List<Transition> more = new ArrayList<>(transitions);
    more.add(begun.at(Step.WRITE_BOTH, begun.participants(nodes)).receivedBy(receivers));
    return changed(more, epoch);
  }

  /** Describes the change that a new one has to wait for; null if it can start. */
  private @Nullable String waitsFor(Transition begun, Collection<KeyspaceMetadata> keyspaces) {
    return transitions.isEmpty() ? null : Overlaps.refusal(begun, nodes, transitions, keyspaces);
  }

  /** Describes the change that a new one has to wait for; null if it can start. */
  @Nullable String waitsFor(
      MetadataChange.BeginTransition change, Collection<KeyspaceMetadata> keyspaces) {

    return waitsFor(begun(change, 0), keyspaces);
  }

  private @Nullable Outcome rejection(
      Transition begun, boolean forced, Collection<KeyspaceMetadata> keyspaces) {
    NodeInfo node = Objects.requireNonNull(begun.node());
    NodeInfo known = nodes.get(node.hostId());
    boolean isNew = begun.kind() == Transition.Kind.JOIN || begun.kind() == Transition.Kind.REPLACE;
    if (isNew && known != null) {
      return new Outcome.Refused("node " + node.hostId() + " is already in the cluster");
    }
    if (!isNew && known == null) {
      return new Outcome.Refused("node " + node.hostId() + " is not in the cluster");
    }
    for (UUID other : begun.others()) {
      if (begun.kind() != Transition.Kind.REMOVE) {
        return new Outcome.Refused("only a removal can concern several nodes");
      }
      if (!nodes.containsKey(other)) {
        return new Outcome.Refused("node " + other + " is not in the cluster");
      }
    }
    if (begun.kind() == Transition.Kind.MOVE && known != null) {
      if (known.isWitness() || node.isWitness()) {
        return new Outcome.Refused("a witness cannot be moved: it owns no ranges");
      }
      if (!known.datacenter().equals(node.datacenter())) {
        return new Outcome.Refused(
            "a node cannot move to another data centre: let a new node join there");
      }
      if (known.samePlacement(node)) {
        return new Outcome.Refused(
            "node " + node.hostId() + " already has this rack and these tokens");
      }
    }
    UUID replaced = begun.replaced();
    if (begun.kind() == Transition.Kind.REPLACE) {
      NodeInfo dead = replaced == null ? null : nodes.get(replaced);
      if (dead == null) {
        return new Outcome.Refused("node " + replaced + " is not in the cluster");
      }
      if (!dead.tokens().equals(node.tokens()) || !dead.datacenter().equals(node.datacenter())) {
        return new Outcome.Conflict();
      }
    }
    if (isNew && node.isWitness()) {
      return new Outcome.Refused(
          "a witness needs no transition: it owns no ranges and joins by registration");
    }
    boolean leaves =
        begun.kind() == Transition.Kind.LEAVE || begun.kind() == Transition.Kind.REMOVE;
    if (leaves) {
      return forced ? null : tooFew(begun, keyspaces);
    }
    return rejection(node, replaced);
  }

  private @Nullable Outcome tooFew(Transition begun, Collection<KeyspaceMetadata> keyspaces) {
    SortedSet<UUID> gone = begun.leaving();
    transitions.forEach(transition -> gone.addAll(transition.leaving()));
    // Joining nodes do not count, since their transitions may be cancelled.
    List<NodeInfo> after =
        nodes.values().stream()
            .filter(node -> !node.isWitness() && !gone.contains(node.hostId()))
            .toList();
    SortedSet<String> datacenters = new TreeSet<>();
    for (UUID leaving : begun.leaving()) {
      NodeInfo node = nodes.get(leaving);
      if (node != null && !node.isWitness()) {
        datacenters.add(node.datacenter());
      }
    }
    for (KeyspaceMetadata keyspace : keyspaces) {
      boolean enough =
          datacenters.isEmpty()
              || switch (keyspace.replication()) {
                case Replication.Simple simple -> after.size() >= simple.factor();
                case Replication.NetworkTopology topology ->
                    datacenters.stream()
                        .allMatch(datacenter ->
                            count(after, datacenter)
                                >= topology.factors().getOrDefault(datacenter, 0));
                case Replication.Local local -> true;
              };
      if (!enough) {
        return new Outcome.Refused(
            "too few nodes would be left for the replicas of keyspace "
                + keyspace.name()
                + " ("
                + keyspace.replication().asMap()
                + "); "
                + (begun.kind() == Transition.Kind.REMOVE
                    ? "force it, and lower its replication afterwards"
                    : "lower its replication first, or force it"));
      }
    }
    return null;
  }

  private static long count(List<NodeInfo> nodes, String datacenter) {
    return nodes.stream().filter(node -> node.datacenter().equals(datacenter)).count();
  }

  private Outcome changed(List<Transition> next, long epoch) {
    return new Outcome.Changed(new Topology(nodes, next, epoch, removed));
  }

  /** Records that a node has applied a step. */
  Outcome acknowledge(long number, Step step, UUID hostId, long epoch) {
    Transition now = transition(number);
    if (now == null || now.step() != step) {
      return new Outcome.Unchanged();
    }
    return advance(now, now.without(hostId, NO_NODE), epoch);
  }

  private static final UUID NO_NODE = new UUID(0, 0);

  /** Records that a new owner has fetched all its ranges. */
  Outcome streamed(long number, UUID hostId, long epoch) {
    Transition now = transition(number);
    if (now == null || !now.mayStream()) {
      return new Outcome.Unchanged();
    }
    return advance(now, now.without(NO_NODE, hostId), epoch);
  }

  private Outcome advance(Transition now, Transition next, long epoch) {
    return next.equals(now) ? new Outcome.Unchanged() : new Outcome.Changed(advanced(next, epoch));
  }

  /** Updates a transition, and moves it to the next step when all nodes are ready. */
  private Topology advanced(Transition next, long epoch) {
    if (!next.awaited().isEmpty()) {
      return with(next, ownershipEpoch);
    }
    if (next.step() == Step.WRITE_BOTH) {
      return next.receivers().isEmpty()
          ? with(next.at(Step.READ_NEW, next.participants(nodes)), epoch)
          : with(next, ownershipEpoch);
    }
    return ended(next, epoch);
  }

  private Topology with(Transition next, long newOwnershipEpoch) {
    List<Transition> changed = new ArrayList<>(transitions);
    changed.replaceAll(transition -> transition.number() == next.number() ? next : transition);
    return new Topology(nodes, changed, newOwnershipEpoch, removed);
  }

  private List<Transition> without(Transition transition) {
    return transitions.stream().filter(other -> other.number() != transition.number()).toList();
  }

  /**
   * Completes a transition. The other transitions no longer wait for nodes that have left the
   * cluster: these own no ranges that another change concerns, and their requests are refused.
   */
  private Topology ended(Transition transition, long epoch) {
    SortedMap<UUID, NodeInfo> after = transition.nodesAfter(nodes);
    SortedSet<UUID> gone = new TreeSet<>(nodes.keySet());
    gone.removeAll(after.keySet());
    SortedSet<UUID> allRemoved = new TreeSet<>(removed);
    allRemoved.addAll(gone);
    Topology ended = new Topology(after, without(transition), epoch, allRemoved);
    for (Transition each : without(transition)) {
      Transition other =
          ended.transition(each.number()); // may have completed in an earlier iteration
      Transition fewer = other == null ? null : other.withoutAwaiting(gone);
      if (fewer != null && !fewer.equals(other)) {
        ended = ended.advanced(fewer, epoch);
      }
    }
    return ended;
  }

  /** Ends a transition whose keyspace was dropped. */
  Topology withoutAlterationOf(String keyspace) {
    Transition alteration = alterationOf(keyspace);
    return alteration == null
        ? this
        : new Topology(nodes, without(alteration), ownershipEpoch, removed);
  }

  /** Cancels a transition, which is possible until reads go to the new owners. */
  Outcome cancel(long number, long epoch) {
    Transition now = transition(number);
    if (now == null) {
      return new Outcome.Refused("there is no such change of ownership in progress");
    }
    if (now.step() != Step.WRITE_BOTH) {
      return new Outcome.Refused(
          "the new owners already serve reads, so the change can no longer be cancelled");
    }
    return changed(without(now), epoch);
  }
}

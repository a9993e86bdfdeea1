package io.quorate.metadata.rules;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Kind;
import io.quorate.metadata.ring.Transition.Step;
import io.quorate.metadata.rules.Receivers.Fetch;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which a {@link Transition} begins and goes through its steps. One object for each
 * change of the metadata. Deterministic.
 */
final class TransitionRules {
  private final Topology topology;
  private final SortedMap<UUID, NodeInfo> nodes;
  private final Collection<KeyspaceMetadata> keyspaces;
  private final long epoch;

  /**
   * @param epoch epoch of the change
   */
  TransitionRules(Topology topology, Collection<KeyspaceMetadata> keyspaces, long epoch) {
    this.topology = topology;
    this.nodes = topology.nodes();
    this.keyspaces = keyspaces;
    this.epoch = epoch;
  }

  /** Returns the rules for the next change of some metadata. */
  static TransitionRules of(ClusterMetadata metadata) {
    return new TransitionRules(
        metadata.topology(), metadata.storedKeyspaces(), metadata.epoch() + 1);
  }

  private TransitionRules on(Topology changed) {
    return new TransitionRules(changed, keyspaces, epoch);
  }

  // ---------------------------------------------------------------------------------------------
  // The beginning

  /** Starts a change of nodes. Changes that give way to it are cancelled. */
  RingOutcome begin(MetadataChange.BeginTransition change) {
    Transition begun = new Transition(epoch, change.kind(), change.nodes(), change.dead(), null);
    TransitionRules cleared = clearedFor(begun);
    Overlaps.Blocker blocker = cleared.blocker(begun);
    if (blocker != null) {
      return new RingOutcome.Refused(
          "another change of ownership is under way: " + blocker.describe());
    }
    RingOutcome rejection = cleared.rejection(begun, change);
    return rejection != null ? rejection : cleared.started(begun);
  }

  /**
   * Starts to change the replication of a keyspace, which has its new replication already. The
   * result is unchanged if each range keeps its replicas.
   */
  RingOutcome alter(Transition.Alteration alteration) {
    Transition begun =
        new Transition(epoch, Kind.REPLICATION, List.of(), new TreeSet<>(), alteration);
    TransitionRules cleared = clearedFor(begun);
    Overlaps.Blocker blocker = cleared.blocker(begun);
    if (blocker != null) {
      return new RingOutcome.Refused(
          "the replication of keyspace "
              + alteration.keyspace()
              + " cannot be changed before another change of ownership has ended: "
              + blocker.describe());
    }
    Ownership after = new Ownership(nodes.values(), keyspaces);
    Ownership before = after.in(keyspaces.stream().map(alteration::undoneIn).toList());
    boolean hasNodeChanges =
        topology.transitions().stream().anyMatch(each -> each.alteration() == null);
    return !hasNodeChanges && after.isSameIn(alteration.keyspace(), before)
        ? new RingOutcome.Unchanged()
        : cleared.started(begun);
  }

  /** Returns the change that a new one has to wait for; null if it can start. */
  Overlaps.@Nullable Blocker blocker(MetadataChange.BeginTransition change) {
    Transition begun = new Transition(epoch, change.kind(), change.nodes(), change.dead(), null);
    return clearedFor(begun).blocker(begun);
  }

  private Overlaps.@Nullable Blocker blocker(Transition begun) {
    return Overlaps.blocker(begun, nodes, topology.transitions(), keyspaces);
  }

  /** Returns the rules without the changes that are in the way of a new one, and give way. */
  private TransitionRules clearedFor(Transition begun) {
    Overlaps.Blocker blocker = blocker(begun);
    return blocker != null && givesWay(blocker.transition(), begun)
        ? without(blocker.transition()).clearedFor(begun)
        : this;
  }

  private TransitionRules without(Transition cancelled) {
    Transition.Alteration alteration = cancelled.alteration();
    return new TransitionRules(
        topology.without(cancelled),
        alteration == null ? keyspaces : keyspaces.stream().map(alteration::undoneIn).toList(),
        epoch);
  }

  /**
   * Returns whether a running change is cancelled so that a new one can start. A join and a
   * catch-up begin again by themselves. So they give way to the removal or replacement of dead
   * nodes, which is more urgent, and a catch-up also to an operator. A node that leaves or moves
   * gives way only if it cannot go on without the dead nodes. A change of the replication never
   * does, because its statement has been acknowledged.
   */
  private boolean givesWay(Transition running, Transition begun) {
    if (running.step() != Step.WRITE_BOTH || running.alteration() != null) {
      return false;
    }
    if (running.kind() == Kind.CATCH_UP) {
      return begun.kind() != Kind.JOIN && begun.kind() != Kind.CATCH_UP;
    }
    return !begun.dead().isEmpty()
        && (running.kind() == Kind.JOIN
            || obstacle(running, hostId -> begun.dead().contains(hostId)) != null);
  }

  private RingOutcome started(Transition begun) {
    List<MovingRange> moving = moving(begun);
    NodeInfo behind = neededBehind(begun, moving);
    if (behind != null) {
      return new RingOutcome.Refused(
          "too few replicas would have the rows: " + MissedRanges.catchUpFirst(behind));
    }
    SortedSet<UUID> receivers = new TreeSet<>();
    fetches(begun, moving).forEach(fetch -> receivers.add(fetch.receiver()));
    Transition first = begun.at(Step.WRITE_BOTH, MovingRange.hostIds(moving)).receivedBy(receivers);
    return new RingOutcome.Changed(on(topology.with(first).ownedSince(epoch)).waitingFor(first));
  }

  /**
   * Returns a node that lacks the rows of a range, which has no quorum without it; null if there is
   * none. For dead nodes, {@link DataLossCheck} decides this.
   */
  private @Nullable NodeInfo neededBehind(Transition begun, List<MovingRange> moving) {
    if (begun.kind() == Kind.CATCH_UP || !begun.dead().isEmpty()) {
      return null;
    }
    return moving.stream()
        .filter(range -> !range.lacking().isEmpty() && !range.hasQuorums(begun))
        .findFirst()
        .map(range -> nodes.get(range.lacking().getFirst()))
        .orElse(null);
  }

  /**
   * A step takes an epoch of its own even if no replica has to acknowledge it. Then it waits for
   * the nodes that stay, of which any can be left out.
   */
  private Topology waitingFor(Transition next) {
    if (!next.awaited().isEmpty()) {
      return topology;
    }
    SortedSet<UUID> staying = new TreeSet<>(next.nodesAfter(nodes).keySet());
    staying.removeAll(next.absent());
    topology.transitions().forEach(each -> staying.removeAll(each.dead()));
    return staying.isEmpty() ? advanced(next) : topology.with(next.awaiting(staying));
  }

  private @Nullable RingOutcome rejection(Transition begun, MetadataChange.BeginTransition change) {
    for (NodeInfo node : begun.nodes()) {
      RingOutcome rejection = rejection(begun, node);
      if (rejection != null) {
        return rejection;
      }
    }
    for (UUID dead : begun.dead()) {
      if (!nodes.containsKey(dead)) {
        return new RingOutcome.Refused("node " + dead + " is not in the cluster");
      }
    }
    boolean leaves = begun.kind() == Kind.LEAVE || begun.kind() == Kind.REMOVE;
    RingOutcome tooFew = leaves && !change.forced() ? tooFew(begun) : null;
    if (tooFew != null || begun.dead().isEmpty() || (leaves && change.acceptsLoss())) {
      return tooFew;
    }
    String losses =
        DataLossCheck.of(
            new Ownership(nodes.values(), keyspaces),
            keyspaces,
            topology.missed(),
            begun.dead(),
            change.acceptsLoss() ? 2 : 1);
    return losses.isEmpty() ? null : new RingOutcome.Refused(losses);
  }

  private @Nullable RingOutcome rejection(Transition begun, NodeInfo node) {
    NodeInfo known = nodes.get(node.hostId());
    if (known == null) {
      return begun.addsNodes()
          ? rejectionOfNew(begun, node)
          : new RingOutcome.Refused("node " + node.hostId() + " is not in the cluster");
    }
    return switch (begun.kind()) {
      case JOIN, REPLACE ->
          new RingOutcome.Refused("node " + node.hostId() + " is already in the cluster");
      case MOVE -> rejectionOfMove(known, node);
      case CATCH_UP ->
          topology.missed().nodes().contains(node.hostId()) ? null : new RingOutcome.Unchanged();
      case LEAVE, REMOVE, REPLICATION -> null;
    };
  }

  private @Nullable RingOutcome rejectionOfNew(Transition begun, NodeInfo node) {
    if (node.isWitness()) {
      return new RingOutcome.Refused(
          "a witness needs no transition: it owns no ranges and joins by registration");
    }
    boolean fits = false;
    for (UUID hostId : begun.dead()) {
      NodeInfo dead = nodes.get(hostId); // the caller refuses an unknown node
      fits |=
          dead == null
              || (dead.tokens().equals(node.tokens())
                  && dead.datacenter().equals(node.datacenter()));
    }
    return begun.kind() == Kind.REPLACE && !fits
        ? new RingOutcome.Conflict()
        : new NodeRules(topology, epoch).rejection(node, begun.dead());
  }

  private @Nullable RingOutcome rejectionOfMove(NodeInfo known, NodeInfo moved) {
    if (known.isWitness() || moved.isWitness()) {
      return new RingOutcome.Refused("a witness cannot be moved: it owns no ranges");
    }
    if (!known.datacenter().equals(moved.datacenter())) {
      return new RingOutcome.Refused(
          "a node cannot move to another data centre: let a new node join there");
    }
    if (known.samePlacement(moved)) {
      return new RingOutcome.Refused(
          "node " + moved.hostId() + " already has this rack and these tokens");
    }
    return new NodeRules(topology, epoch).rejection(moved, Set.of());
  }

  private @Nullable RingOutcome tooFew(Transition begun) {
    SortedSet<UUID> gone = new TreeSet<>(begun.leaving());
    topology.transitions().forEach(transition -> gone.addAll(transition.leaving()));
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
                            MovingRange.in(datacenter, after).size()
                                >= topology.factors().getOrDefault(datacenter, 0));
                case Replication.Local local -> true;
              };
      if (!enough) {
        return new RingOutcome.Refused(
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

  // ---------------------------------------------------------------------------------------------
  // The steps

  /** Records that a node has applied a step. */
  RingOutcome acknowledge(MetadataChange.AcknowledgeStep change) {
    Transition now = topology.transition(change.transition());
    return now == null || now.step() != change.step() || !now.awaited().contains(change.hostId())
        ? new RingOutcome.Unchanged()
        : new RingOutcome.Changed(advanced(now.acknowledgedBy(Set.of(change.hostId()))));
  }

  /** Records that a receiver has fetched all its ranges. */
  RingOutcome finish(MetadataChange.FinishStreaming change) {
    Transition now = topology.transition(change.transition());
    boolean counts =
        now != null
            && now.mayStream()
            && now.receivers().contains(change.hostId())
            && now.absent().size() == change.absentCount();
    return counts
        ? new RingOutcome.Changed(advanced(Objects.requireNonNull(now).fetchedBy(change.hostId())))
        : new RingOutcome.Unchanged();
  }

  /** Continues a transition without a node that is down. */
  RingOutcome leaveOut(MetadataChange.LeaveOutOfTransition change) {
    Transition now = topology.transition(change.transition());
    UUID hostId = change.hostId();
    if (now == null || !now.takesPart(hostId)) {
      return new RingOutcome.Unchanged();
    }
    List<MovingRange> moving = moving(now);
    String refusal =
        maySpareJoiningNode(now, hostId, moving) ? null : refusalToLeaveOut(now, hostId, moving);
    if (refusal != null) {
      return new RingOutcome.Refused(now.name() + " " + refusal);
    }
    return without(now, Set.of(hostId), moving);
  }

  /**
   * Continues a change of the replication without nodes of the data centres that leave the
   * keyspace. The other replicas may lack writes that these nodes have acknowledged. The nodes hand
   * such writes over if they come back ({@link MissedRanges}).
   */
  RingOutcome giveUp(Transition now, Set<UUID> hostIds, Replication after) {
    Set<UUID> given = new TreeSet<>(hostIds);
    given.removeIf(hostId -> {
      NodeInfo node = nodes.get(hostId);
      return node == null || after.includes(node.datacenter()) || !now.takesPart(hostId);
    });
    List<MovingRange> moving = moving(now);
    for (MovingRange range : now.step() == Step.WRITE_BOTH ? moving : List.<MovingRange>of()) {
      if (range.present(range.old(), now).stream()
          .map(NodeInfo::hostId)
          .allMatch(given::contains)) {
        return new RingOutcome.Refused(
            "all replicas of some rows of keyspace "
                + range.keyspace()
                + " are down, so the new replicas would be empty. Start these nodes, or remove them"
                + " before the replication changes (nodetool removenode --force --accept-data-loss)");
      }
    }
    return given.isEmpty() ? new RingOutcome.Unchanged() : without(now, given, moving);
  }

  private RingOutcome without(Transition now, Set<UUID> hostIds, List<MovingRange> moving) {
    Transition next = now;
    for (UUID hostId : hostIds) {
      next = next.leavingOut(hostId);
    }
    if (now.step() == Step.READ_NEW) {
      MissedRanges missed = MovingRange.missedAfter(topology.missed(), moving, hostIds, Set.of());
      return new RingOutcome.Changed(on(topology.with(missed)).advanced(next));
    }
    // A receiver that has finished fetches again if it has to stand in for the absent node.
    Set<Fetch> known = new HashSet<>(fetches(now, moving));
    SortedSet<UUID> receivers = new TreeSet<>(next.receivers());
    for (Fetch fetch : fetches(next, moving)) {
      if (fetch.onlyMissing() && !known.contains(fetch)) {
        receivers.add(fetch.receiver());
      }
    }
    return new RingOutcome.Changed(advanced(next.receivedBy(receivers)));
  }

  /** A joining node is like any other absent receiver, if the join still serves another one. */
  private boolean maySpareJoiningNode(Transition now, UUID hostId, List<MovingRange> moving) {
    Transition next = now.leavingOut(hostId);
    return now.kind() == Kind.JOIN
        && now.isOf(hostId)
        && next.subjects().stream().anyMatch(next::takesPart)
        && moving.stream().allMatch(range -> range.hasQuorums(next));
  }

  /**
   * Returns false if the join of a node makes writes at a quorum fail while some nodes are down.
   */
  boolean takesWrites(Transition joining, UUID joiningNode, Predicate<UUID> isDown) {
    return moving(joining).stream().allMatch(range -> range.takesWrites(joiningNode, isDown));
  }

  /**
   * Returns why a change cannot go on without a node, and the remedy; null if it can. At {@code
   * READ_NEW} it always can: the fence stands, and the new replicas have the rows.
   */
  private @Nullable String refusalToLeaveOut(
      Transition now, UUID hostId, List<MovingRange> moving) {
    if (now.step() == Step.READ_NEW) {
      return null;
    }
    NodeInfo node = topology.members().get(hostId);
    String waits =
        "waits for "
            + (node == null ? hostId : node.internode())
            + ", which is down or cannot store";
    if (now.isOf(hostId)) {
      return waits + "; start it, or cancel the change";
    }
    Transition next = now.leavingOut(hostId);
    return moving.stream()
        .filter(range -> range.hostIds().anyMatch(hostId::equals))
        .filter(range -> !range.withoutGivenUp(now).hasQuorums(next))
        .findFirst()
        .map(range ->
            waits
                + ": without it, rows of keyspace "
                + range.keyspace()
                + " have no quorum; "
                + remedy(now, node))
        .orElse(null);
  }

  private String remedy(Transition now, @Nullable NodeInfo down) {
    if (!now.dead().isEmpty()) {
      // A removal and a replacement are never one change, and each would wait for the other's node.
      return "start it. If it is gone for good, replace all dead nodes (replace_node), or remove"
          + " all of them with one 'nodetool removenode'. That gives up the writes that only"
          + " they have";
    }
    Transition.Alteration alteration = now.alteration();
    if (alteration == null) {
      return "start it, replace it (replace_node), or remove it (nodetool removenode)";
    }
    boolean isLeaving =
        down != null
            && keyspaces.stream()
                .filter(keyspace -> keyspace.name().equals(alteration.keyspace()))
                .noneMatch(keyspace -> keyspace.replication().includes(down.datacenter()));
    return isLeaving
        ? "start it, or remove it (nodetool removenode). That gives up the writes that only its data"
            + " centre has"
        : "start it. If it is gone for good, it has to be replaced or removed before the replication"
            + " changes; 'nodetool cluster cancel' ends a change that has begun";
  }

  /** Returns the nodes that a transition still waits for, or fetches from. */
  SortedSet<UUID> needed(Transition transition) {
    return needed(transition, moving(transition));
  }

  private SortedSet<UUID> needed(Transition transition, List<MovingRange> moving) {
    SortedSet<UUID> needed = new TreeSet<>(transition.awaited());
    needed.addAll(transition.receivers());
    for (Fetch fetch : fetches(transition, moving)) {
      if (transition.receivers().contains(fetch.receiver())) {
        fetch.sources().forEach(source -> needed.add(source.hostId()));
      }
    }
    return needed;
  }

  /** Returns why a transition cannot go on while some nodes are down; null if it can. */
  @Nullable String obstacle(Transition transition, Predicate<UUID> isDown) {
    List<MovingRange> moving = moving(transition);
    Transition rest = transition;
    while (true) {
      UUID down = needed(rest, moving).stream().filter(isDown).findFirst().orElse(null);
      String refusal = down == null ? null : refusalToLeaveOut(rest, down, moving);
      if (down == null || refusal != null) {
        return refusal;
      }
      rest = rest.leavingOut(down);
    }
  }

  /** Updates a transition, and moves it to the next step when its nodes are ready. */
  private Topology advanced(Transition next) {
    if (!next.awaited().isEmpty() || !next.receivers().isEmpty()) {
      return topology.with(next);
    }
    if (next.step() == Step.READ_NEW) {
      return ended(next);
    }
    List<MovingRange> moving = moving(next);
    MissedRanges missed =
        MovingRange.missedAfter(topology.missed(), moving, next.absent(), next.absent());
    Transition reading = next.at(Step.READ_NEW, MovingRange.hostIds(moving));
    return on(topology.with(reading).with(missed).ownedSince(epoch)).waitingFor(reading);
  }

  /** Completes a transition. The others no longer wait for nodes that have left the cluster. */
  private Topology ended(Transition transition) {
    IrreversibleStep.FEWER_REPLICAS.reachedIf(
        () -> transition.kind() == Kind.REPLICATION || transition.kind() == Kind.LEAVE);
    IrreversibleStep.DEAD_NODE.reachedIf(() -> !transition.dead().isEmpty());
    Topology ended = topology.after(transition, epoch);
    for (Transition each : List.copyOf(ended.transitions())) {
      Transition other = ended.transition(each.number()); // an earlier iteration may complete it
      if (other != null && !Collections.disjoint(other.awaited(), transition.leaving())) {
        ended = on(ended).advanced(other.acknowledgedBy(transition.leaving()));
      }
    }
    return ended;
  }

  /** Returns the ranges that receivers have to fetch; none once reads go to the new owners. */
  List<Fetch> fetches(Transition transition) {
    return transition.step() == Step.WRITE_BOTH
        ? fetches(transition, moving(transition))
        : List.of();
  }

  private List<Fetch> fetches(Transition transition, List<MovingRange> moving) {
    return Receivers.fetches(transition, moving, topology);
  }

  private List<MovingRange> moving(Transition transition) {
    return MovingRange.of(transition, topology, keyspaces);
  }
}

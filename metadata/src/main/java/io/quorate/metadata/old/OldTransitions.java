package io.quorate.metadata.old;

import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.old.OldFetches.Fetch;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Kind;
import io.quorate.metadata.ring.Transition.Step;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The old rules for the beginning and the steps of a change of ownership. */
record OldTransitions(
    Topology topology, Collection<KeyspaceMetadata> keyspaces, long epoch, int version) {
  private OldTransitions on(Topology changed) {
    return new OldTransitions(changed, keyspaces, epoch, version);
  }

  @Nullable Topology begin(MetadataChange.BeginTransition change) {
    Transition begun = new Transition(epoch, change.kind(), change.nodes(), change.dead(), null);
    OldTransitions cleared = clearedFor(begun);
    return cleared == null || cleared.rejects(begun, change) ? null : cleared.started(begun);
  }

  @Nullable Topology alter(Transition.Alteration alteration) {
    Transition begun =
        new Transition(epoch, Kind.REPLICATION, List.of(), new TreeSet<>(), alteration);
    OldTransitions cleared = clearedFor(begun);
    if (cleared == null) {
      return null;
    }
    Ownership after = new Ownership(topology.nodes().values(), keyspaces);
    Ownership before = after.in(keyspaces.stream().map(alteration::undoneIn).toList());
    return topology.transitions().stream().allMatch(each -> each.alteration() != null)
            && after.isSameIn(alteration.keyspace(), before)
        ? topology.ownedSince(epoch)
        : cleared.started(begun);
  }

  /** Returns the rules without the changes that give way to a new one; null if one does not. */
  private @Nullable OldTransitions clearedFor(Transition begun) {
    Transition blocker = OldOverlaps.blocker(begun, topology, keyspaces);
    if (blocker == null) {
      return this;
    } else if (!givesWay(blocker, begun)) {
      return null;
    }
    Transition.Alteration alteration = blocker.alteration();
    Collection<KeyspaceMetadata> undone =
        alteration == null ? keyspaces : keyspaces.stream().map(alteration::undoneIn).toList();
    return new OldTransitions(topology.without(blocker), undone, epoch, version).clearedFor(begun);
  }

  private boolean givesWay(Transition running, Transition begun) {
    if (running.step() != Step.WRITE_BOTH
        || (running.alteration() != null && Release.V0_5.isIn(version))) {
      return false;
    }
    if (running.kind() == Kind.CATCH_UP) {
      return begun.kind() != Kind.JOIN && begun.kind() != Kind.CATCH_UP;
    }
    return !begun.dead().isEmpty()
        && (running.kind() == Kind.JOIN || isStuck(running, begun.dead()));
  }

  private boolean isStuck(Transition transition, Set<UUID> down) {
    List<OldRange> moving = moving(transition);
    Transition rest = transition;
    while (true) {
      SortedSet<UUID> needed = new TreeSet<>(rest.awaited());
      needed.addAll(rest.receivers());
      for (Fetch fetch : fetches(rest, moving)) {
        if (rest.receivers().contains(fetch.receiver())) {
          fetch.sources().forEach(source -> needed.add(source.hostId()));
        }
      }
      needed.retainAll(down);
      if (needed.isEmpty() || !mayLeaveOut(rest, needed.first(), moving)) {
        return !needed.isEmpty();
      }
      rest = rest.leavingOut(needed.first());
    }
  }

  private @Nullable Topology started(Transition begun) {
    List<OldRange> moving = moving(begun);
    UUID behind =
        moving.stream()
            .filter(range -> begun.kind() != Kind.CATCH_UP && begun.dead().isEmpty())
            .filter(range -> !range.lacking().isEmpty() && !range.hasQuorums(begun))
            .findFirst()
            .map(range -> range.lacking().getFirst())
            .orElse(null);
    if (behind != null && topology.nodes().containsKey(behind)) {
      return null;
    }
    SortedSet<UUID> receivers = new TreeSet<>();
    fetches(begun, moving).forEach(fetch -> receivers.add(fetch.receiver()));
    Transition first = begun.at(Step.WRITE_BOTH, OldRange.hostIds(moving)).receivedBy(receivers);
    return on(topology.with(first).ownedSince(epoch)).waitingFor(first);
  }

  private Topology waitingFor(Transition next) {
    if (!next.awaited().isEmpty()) {
      return topology;
    }
    SortedSet<UUID> staying = new TreeSet<>(next.nodesAfter(topology.nodes()).keySet());
    staying.removeAll(next.absent());
    topology.transitions().forEach(each -> staying.removeAll(each.dead()));
    return staying.isEmpty() ? advanced(next) : topology.with(next.awaiting(staying));
  }

  private boolean rejects(Transition begun, MetadataChange.BeginTransition change) {
    boolean leaves = begun.kind() == Kind.LEAVE || begun.kind() == Kind.REMOVE;
    if (begun.nodes().stream().anyMatch(node -> rejects(begun, node))
        || !topology.nodes().keySet().containsAll(begun.dead())
        || (leaves && !change.forced() && leavesTooFew(begun))) {
      return true;
    }
    Ownership owners = new Ownership(topology.nodes().values(), keyspaces);
    int fewestReplicas = change.acceptsLoss() ? 2 : 1;
    return !(leaves && change.acceptsLoss())
        && !OldLosses.ranges(owners, keyspaces, topology.missed(), begun.dead(), fewestReplicas)
            .isEmpty();
  }

  private boolean rejects(Transition begun, NodeInfo node) {
    NodeInfo known = topology.nodes().get(node.hostId());
    OldNodes nodes = new OldNodes(topology, epoch);
    if (known == null) {
      boolean fits =
          begun.dead().stream()
              .map(host -> topology.nodes().get(host))
              .filter(Objects::nonNull)
              .anyMatch(it ->
                  it.tokens().equals(node.tokens()) && it.datacenter().equals(node.datacenter()));
      return !begun.addsNodes()
          || node.isWitness()
          || (begun.kind() == Kind.REPLACE && !fits)
          || nodes.rejects(node, begun.dead());
    }
    return switch (begun.kind()) {
      case JOIN, REPLACE -> true;
      case MOVE ->
          known.isWitness()
              || node.isWitness()
              || !known.datacenter().equals(node.datacenter())
              || known.samePlacement(node)
              || nodes.rejects(node, Set.of());
      case CATCH_UP -> !topology.missed().nodes().contains(node.hostId());
      case LEAVE, REMOVE, REPLICATION -> false;
    };
  }

  private boolean leavesTooFew(Transition begun) {
    SortedSet<UUID> gone = new TreeSet<>(begun.leaving());
    topology.transitions().forEach(transition -> gone.addAll(transition.leaving()));
    List<NodeInfo> owners =
        topology.nodes().values().stream().filter(node -> !node.isWitness()).toList();
    List<NodeInfo> after = owners.stream().filter(node -> !gone.contains(node.hostId())).toList();
    for (NodeInfo leaving :
        owners.stream().filter(it -> begun.leaving().contains(it.hostId())).toList()) {
      for (KeyspaceMetadata keyspace : keyspaces) {
        boolean isShort =
            switch (keyspace.replication()) {
              case Replication.Simple simple -> after.size() < simple.factor();
              case Replication.NetworkTopology each ->
                  OldRange.in(leaving.datacenter(), after).size()
                      < each.factors().getOrDefault(leaving.datacenter(), 0);
              case Replication.Local _ -> false;
            };
        if (isShort) {
          return true;
        }
      }
    }
    return false;
  }

  @Nullable Topology acknowledge(MetadataChange.AcknowledgeStep change) {
    Transition now = topology.transition(change.transition());
    return now == null || now.step() != change.step() || !now.awaited().contains(change.hostId())
        ? null
        : advanced(now.acknowledgedBy(Set.of(change.hostId())));
  }

  @Nullable Topology finish(MetadataChange.FinishStreaming change) {
    Transition now = topology.transition(change.transition());
    return now != null
            && now.mayStream()
            && now.receivers().contains(change.hostId())
            && now.absent().size() == change.absentCount()
        ? advanced(now.fetchedBy(change.hostId()))
        : null;
  }

  @Nullable Topology leaveOut(MetadataChange.LeaveOutOfTransition change) {
    Transition now = topology.transition(change.transition());
    UUID hostId = change.hostId();
    if (now == null || !now.takesPart(hostId)) {
      return null;
    }
    List<OldRange> moving = moving(now);
    Transition next = now.leavingOut(hostId);
    boolean sparesJoiningNode =
        Release.V0_4.isIn(version)
            && now.kind() == Kind.JOIN
            && now.isOf(hostId)
            && next.subjects().stream().anyMatch(next::takesPart)
            && moving.stream().allMatch(range -> range.hasQuorums(next));
    return sparesJoiningNode || mayLeaveOut(now, hostId, moving)
        ? without(now, Set.of(hostId), moving)
        : null;
  }

  private static boolean mayLeaveOut(Transition now, UUID hostId, List<OldRange> moving) {
    Transition next = now.leavingOut(hostId);
    return now.step() == Step.READ_NEW
        || (!now.isOf(hostId)
            && moving.stream()
                .filter(range -> range.hostIds().anyMatch(hostId::equals))
                .allMatch(range -> range.withoutGivenUp(now).hasQuorums(next)));
  }

  @Nullable Topology giveUp(Transition now, Set<UUID> hostIds, Replication after) {
    Set<UUID> given = new TreeSet<>(hostIds);
    given.removeIf(hostId -> {
      NodeInfo node = topology.nodes().get(hostId);
      return node == null || after.includes(node.datacenter()) || !now.takesPart(hostId);
    });
    List<OldRange> moving = moving(now);
    Predicate<OldRange> isLost =
        range ->
            range.present(range.old(), now).stream()
                .map(NodeInfo::hostId)
                .allMatch(given::contains);
    if (now.step() == Step.WRITE_BOTH && moving.stream().anyMatch(isLost)) {
      return null;
    }
    return given.isEmpty() ? topology : without(now, given, moving);
  }

  private Topology without(Transition now, Set<UUID> hostIds, List<OldRange> moving) {
    Transition next = now;
    for (UUID hostId : hostIds) {
      next = next.leavingOut(hostId);
    }
    if (now.step() == Step.READ_NEW) {
      MissedRanges missed = OldRange.missedAfter(topology.missed(), moving, hostIds, Set.of());
      return on(topology.with(missed)).advanced(next);
    }
    Set<Fetch> known = new HashSet<>(fetches(now, moving));
    SortedSet<UUID> receivers = new TreeSet<>(next.receivers());
    for (Fetch fetch : fetches(next, moving)) {
      if (fetch.onlyMissing() && !known.contains(fetch)) {
        receivers.add(fetch.receiver());
      }
    }
    return advanced(next.receivedBy(receivers));
  }

  private Topology advanced(Transition next) {
    if (!next.awaited().isEmpty() || !next.receivers().isEmpty()) {
      return topology.with(next);
    } else if (next.step() == Step.READ_NEW) {
      return ended(next);
    }
    List<OldRange> moving = moving(next);
    MissedRanges missed =
        OldRange.missedAfter(topology.missed(), moving, next.absent(), next.absent());
    Transition reading = next.at(Step.READ_NEW, OldRange.hostIds(moving));
    return on(topology.with(reading).with(missed).ownedSince(epoch)).waitingFor(reading);
  }

  private Topology ended(Transition transition) {
    Topology ended = topology.after(transition, epoch);
    for (Transition each : ended.transitions()) {
      Transition other = ended.transition(each.number());
      if (other != null && !Collections.disjoint(other.awaited(), transition.leaving())) {
        ended = on(ended).advanced(other.acknowledgedBy(transition.leaving()));
      }
    }
    return ended;
  }

  private List<Fetch> fetches(Transition transition, List<OldRange> moving) {
    return OldFetches.of(transition, moving, topology, Release.V0_4.isIn(version));
  }

  private List<OldRange> moving(Transition transition) {
    return OldRange.of(transition, topology, keyspaces, Release.V0_3.isIn(version));
  }
}

package io.quorate.metadata.old;

import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.MissedRanges.Missed;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/** A token range of a keyspace whose rows a change of ownership moves, by the old rules. */
record OldRange(
    String keyspace,
    TokenRange tokens,
    List<NodeInfo> old,
    List<NodeInfo> next,
    List<UUID> lacking,
    boolean isUnowned) {

  static List<OldRange> of(
      Transition transition,
      Topology topology,
      Collection<KeyspaceMetadata> keyspaces,
      boolean findsUnowned) {
    Transition.Alteration alteration = transition.alteration();
    List<KeyspaceMetadata> concerned =
        keyspaces.stream()
            .filter(keyspace -> !keyspace.tables().isEmpty())
            .filter(keyspace -> alteration == null || alteration.keyspace().equals(keyspace.name()))
            .toList();
    Ownership after = new Ownership(transition.nodesAfter(topology.nodes()).values(), concerned);
    Ownership before =
        alteration == null
            ? new Ownership(topology.nodes().values(), concerned)
            : after.in(concerned.stream().map(alteration::undoneIn).toList());
    List<OldRange> moving = new ArrayList<>();
    if (before.ring().isEmpty() || after.ring().isEmpty()) {
      return moving;
    }
    MissedRanges missed = topology.missed();
    LongUnaryOperator lastOfRange =
        token ->
            Math.min(
                Math.min(before.ring().lastTokenOfRange(token), missed.lastTokenOfRange(token)),
                after.ring().lastTokenOfRange(token));
    List<NodeInfo> all = topology.nodes().values().stream().filter(n -> !n.isWitness()).toList();
    for (KeyspaceMetadata keyspace : concerned) {
      String name = keyspace.name();
      boolean isUnowned =
          findsUnowned
              && alteration != null
              && before.replicas(name, 0).isEmpty()
              && !after.replicas(name, 0).isEmpty();
      for (TokenRange tokens : TokenRange.ALL.split(lastOfRange)) {
        long first = tokens.first();
        OldRange range =
            new OldRange(
                name,
                tokens,
                isUnowned ? all : before.replicas(name, first),
                after.replicas(name, first),
                isUnowned ? List.of() : missed.gainedBy(name, first),
                isUnowned);
        boolean moves =
            transition.kind() == Transition.Kind.CATCH_UP
                ? Stream.concat(range.lacking.stream(), missed.lostBy(name, first).stream())
                    .anyMatch(transition::isOf)
                : !Ownership.isSame(range.old, range.next)
                    && (!range.givers().isEmpty() || !range.takers().isEmpty());
        if (moves || isUnowned) {
          moving.add(range);
        }
      }
    }
    return moving;
  }

  List<NodeInfo> givers() {
    return without(old, next);
  }

  List<NodeInfo> takers() {
    return without(next, old);
  }

  Stream<UUID> hostIds() {
    return Stream.concat(old.stream(), takers().stream()).map(NodeInfo::hostId);
  }

  List<NodeInfo> present(List<NodeInfo> replicas, Transition transition) {
    return replicas.stream()
        .filter(node -> transition.takesPart(node.hostId()) && !lacking.contains(node.hostId()))
        .toList();
  }

  List<NodeInfo> partners(Transition catchUp) {
    NodeInfo behind = catchUp.nodes().getFirst();
    List<NodeInfo> others = without(next, List.of(behind));
    others.removeIf(node -> lacking.contains(node.hostId()));
    List<NodeInfo> near = in(behind.datacenter(), others);
    return present(near.isEmpty() ? others : near, catchUp);
  }

  boolean hasQuorums(Transition transition) {
    if (transition.kind() == Transition.Kind.CATCH_UP) {
      return !partners(transition).isEmpty();
    }
    if (isUnowned) {
      return present(old, transition).size() == old.size();
    }
    for (List<NodeInfo> replicas : List.of(old, next)) {
      if (!hasQuorum(replicas, transition)) {
        return false;
      }
      for (NodeInfo node : replicas) {
        String datacenter = node.datacenter();
        boolean changes =
            !in(datacenter, givers()).isEmpty() || !in(datacenter, takers()).isEmpty();
        if (changes && !hasQuorum(in(datacenter, replicas), transition)) {
          return false;
        }
      }
    }
    return true;
  }

  OldRange withoutGivenUp(Transition transition) {
    List<NodeInfo> counted =
        old.stream()
            .filter(node ->
                !in(node.datacenter(), next).isEmpty()
                    || hasQuorum(in(node.datacenter(), old), transition))
            .toList();
    return transition.alteration() == null || counted.isEmpty()
        ? this
        : new OldRange(keyspace, tokens, counted, next, lacking, isUnowned);
  }

  private boolean hasQuorum(List<NodeInfo> replicas, Transition transition) {
    int needed = replicas.size() == 2 ? 1 : replicas.size() / 2 + 1;
    return replicas.isEmpty() || present(replicas, transition).size() >= needed;
  }

  static List<NodeInfo> in(String datacenter, List<NodeInfo> nodes) {
    return nodes.stream().filter(node -> node.datacenter().equals(datacenter)).toList();
  }

  static List<NodeInfo> without(List<NodeInfo> some, List<NodeInfo> others) {
    List<NodeInfo> rest = new ArrayList<>();
    for (NodeInfo node : some) {
      if (others.stream().noneMatch(other -> other.hostId().equals(node.hostId()))) {
        rest.add(node);
      }
    }
    return rest;
  }

  static MissedRanges missedAfter(
      MissedRanges before, List<OldRange> moving, Set<UUID> absent, Set<UUID> unfilled) {
    List<Missed> next = new ArrayList<>(before.all());
    for (OldRange range : moving) {
      for (NodeInfo giver : range.givers()) {
        UUID hostId = giver.hostId();
        if (range.lacking().contains(hostId)) {
          removeGained(next, hostId, range);
        } else if (absent.contains(hostId)
            && !before.lostBy(range.keyspace(), range.tokens().first()).contains(hostId)) {
          next.add(new Missed(hostId, range.keyspace(), range.tokens(), false));
        }
      }
      for (NodeInfo taker : range.takers()) {
        if (unfilled.contains(taker.hostId())) {
          next.add(new Missed(taker.hostId(), range.keyspace(), range.tokens(), true));
        }
      }
    }
    return new MissedRanges(next);
  }

  private static void removeGained(List<Missed> all, UUID hostId, OldRange range) {
    List<TokenRange> outside = TokenRange.complement(List.of(range.tokens()));
    for (Missed missed : List.copyOf(all)) {
      if (missed.isGained()
          && missed.hostId().equals(hostId)
          && missed.keyspace().equals(range.keyspace())
          && missed.tokens().contains(range.tokens().first())) {
        all.remove(missed);
        for (TokenRange rest : TokenRange.intersection(List.of(missed.tokens()), outside)) {
          all.add(new Missed(hostId, missed.keyspace(), rest, true));
        }
      }
    }
  }

  static Stream<UUID> hostIds(List<OldRange> moving) {
    return moving.stream().flatMap(range -> range.hostIds());
  }
}

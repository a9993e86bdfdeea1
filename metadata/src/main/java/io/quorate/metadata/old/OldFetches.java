package io.quorate.metadata.old;

import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The old rules for the ranges that the receivers of a change have to fetch. */
final class OldFetches {
  private final Transition transition;
  private final List<Fetch> fetches = new ArrayList<>();

  record Fetch(
      String keyspace,
      TokenRange tokens,
      UUID receiver,
      List<NodeInfo> sources,
      boolean onlyMissing) {}

  private OldFetches(Transition transition) {
    this.transition = transition;
  }

  static List<Fetch> of(
      Transition transition, List<OldRange> moving, Topology topology, boolean asksAllGivers) {
    OldFetches receivers = new OldFetches(transition);
    for (OldRange range : moving) {
      switch (transition.kind()) {
        case JOIN, LEAVE, REMOVE, REPLACE, MOVE -> receivers.addPairs(range);
        case REPLICATION -> receivers.addAltered(range, asksAllGivers);
        case CATCH_UP -> receivers.addMissed(range, topology.missed());
      }
    }
    return receivers.fetches;
  }

  private void addPairs(OldRange range) {
    List<NodeInfo> presentOld = range.present(range.old(), transition);
    List<NodeInfo> unpaired = range.givers();
    for (NodeInfo taker : range.present(range.takers(), transition)) {
      NodeInfo giver = OldRange.in(taker.datacenter(), unpaired).stream().findFirst().orElse(null);
      unpaired.remove(giver);
      add(
          range,
          taker,
          giver != null && presentOld.contains(giver) ? List.of(giver) : presentOld,
          false);
    }
    List<NodeInfo> givers = range.present(unpaired, transition);
    List<NodeInfo> sources = givers.size() == unpaired.size() ? givers : presentOld;
    for (NodeInfo replica : range.present(range.next(), transition)) {
      List<NodeInfo> others = OldRange.without(sources, List.of(replica));
      if (!others.isEmpty()) {
        add(range, replica, others, true);
      }
    }
  }

  private void addAltered(OldRange range, boolean asksAllGivers) {
    List<NodeInfo> presentOld = range.present(range.old(), transition);
    List<NodeInfo> presentNext = range.present(range.next(), transition);
    List<NodeInfo> takers = range.present(range.takers(), transition);
    NodeInfo heir = (takers.isEmpty() ? presentNext : takers).stream().findFirst().orElse(null);
    for (NodeInfo replica : presentNext) {
      List<NodeInfo> sources = sources(replica, range.old(), range.next());
      if (range.isUnowned() || !presentOld.containsAll(sources)) {
        sources = OldRange.without(presentOld, List.of(replica));
      }
      if (!sources.isEmpty()) {
        add(range, replica, sources, true);
      }
      if (asksAllGivers && replica.equals(heir)) {
        List<NodeInfo> rest = OldRange.without(range.present(range.givers(), transition), sources);
        if (!rest.isEmpty()) {
          add(range, replica, rest, true);
        }
      }
    }
  }

  private static List<NodeInfo> sources(NodeInfo replica, List<NodeInfo> old, List<NodeInfo> next) {
    boolean isNew = old.stream().noneMatch(other -> other.hostId().equals(replica.hostId()));
    if (isNew) {
      return majorities(old);
    }
    List<NodeInfo> going = OldRange.without(old, next);
    going.removeIf(node -> countIn(node.datacenter(), old) <= countIn(node.datacenter(), next));
    return majorities(going);
  }

  private static int countIn(String datacenter, List<NodeInfo> nodes) {
    return OldRange.in(datacenter, nodes).size();
  }

  private static List<NodeInfo> majorities(List<NodeInfo> nodes) {
    SortedMap<String, List<NodeInfo>> byDatacenter = new TreeMap<>();
    for (NodeInfo node : nodes) {
      byDatacenter.computeIfAbsent(node.datacenter(), name -> new ArrayList<>()).add(node);
    }
    List<NodeInfo> majorities = new ArrayList<>();
    byDatacenter.values().forEach(some -> majorities.addAll(some.subList(0, some.size() / 2 + 1)));
    return majorities;
  }

  private void addMissed(OldRange range, MissedRanges missed) {
    NodeInfo behind = transition.nodes().getFirst();
    List<NodeInfo> partners = range.partners(transition);
    if (range.lacking().contains(behind.hostId())) {
      add(range, behind, range.present(range.next(), transition), false);
    }
    boolean isLost =
        missed.lostBy(range.keyspace(), range.tokens().first()).contains(behind.hostId());
    if (isLost && !partners.isEmpty()) {
      add(range, partners.getFirst(), List.of(behind), true);
    }
  }

  private void add(OldRange range, NodeInfo receiver, List<NodeInfo> sources, boolean onlyMissing) {
    fetches.add(
        new Fetch(range.keyspace(), range.tokens(), receiver.hostId(), sources, onlyMissing));
  }
}

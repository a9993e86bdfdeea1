package io.quorate.metadata.rules;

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

/**
 * Determines which ranges the receivers of a change have to fetch, and from which nodes. After the
 * fetches, each write that a majority of the old replicas had is on a majority of the new ones, in
 * each data centre and in all together.
 */
public final class Receivers {
  private final Transition transition;
  private final List<Fetch> fetches = new ArrayList<>();

  /**
   * A token range that one node has to fetch.
   *
   * @param firstToken inclusive
   * @param lastToken inclusive
   * @param sources nodes to fetch from; all of them are needed
   * @param onlyMissing whether the receiver compares the rows with its own, and writes only those
   *     that it lacks
   */
  public record Fetch(
      String keyspace,
      long firstToken,
      long lastToken,
      UUID receiver,
      List<NodeInfo> sources,
      boolean onlyMissing) {
    public TokenRange tokens() {
      return new TokenRange(firstToken, lastToken);
    }

    /** Returns the same fetch from another source. */
    public Fetch from(NodeInfo source) {
      return new Fetch(keyspace, firstToken, lastToken, receiver, List.of(source), onlyMissing);
    }
  }

  private Receivers(Transition transition) {
    this.transition = transition;
  }

  /** Returns the fetches of a change. They differ after another node was left out of it. */
  static List<Fetch> fetches(Transition transition, List<MovingRange> moving, Topology topology) {
    Receivers receivers = new Receivers(transition);
    for (MovingRange range : moving) {
      switch (transition.kind()) {
        case JOIN, LEAVE, REMOVE, REPLACE, MOVE -> receivers.addPairs(range);
        case REPLICATION -> receivers.addAltered(range);
        case CATCH_UP -> receivers.addMissed(range, topology.missed());
      }
    }
    return receivers.fetches;
  }

  /**
   * Pairs each replica that gains a range with one that loses it. The taker then has the rows of
   * the giver, so every quorum still has a replica with each acknowledged write. Pairs are formed
   * within a data centre, for LOCAL_QUORUM. Example: A, B and C are the replicas, and D takes the
   * place of C.
   *
   * <pre>
   * C and D are present   D fetches from C
   * C is dead or absent   D fetches from A and B. Each write at QUORUM is on one of them
   * D is absent           A and B fetch from C. They are a majority without D
   * neither is present    A and B fetch from each other
   * </pre>
   */
  private void addPairs(MovingRange range) {
    List<NodeInfo> presentOld = range.present(range.old(), transition);
    List<NodeInfo> unpaired = range.givers();
    for (NodeInfo taker : range.present(range.takers(), transition)) {
      NodeInfo giver =
          MovingRange.in(taker.datacenter(), unpaired).stream().findFirst().orElse(null);
      unpaired.remove(giver);
      add(
          range,
          taker,
          giver != null && presentOld.contains(giver) ? List.of(giver) : presentOld,
          false);
    }
    // The remaining givers have no successor, or one that is absent.
    List<NodeInfo> givers = range.present(unpaired, transition);
    List<NodeInfo> sources = givers.size() == unpaired.size() ? givers : presentOld;
    for (NodeInfo replica : range.present(range.next(), transition)) {
      List<NodeInfo> others = MovingRange.without(sources, List.of(replica));
      if (!others.isEmpty()) {
        add(range, replica, others, true);
      }
    }
  }

  /**
   * Adds the fetches for an altered replication.
   *
   * <ul>
   *   <li>A new replica fetches from a majority of the old ones.
   *   <li>If a data centre gets fewer replicas, each replica that stays fetches from a majority of
   *       those that go. Example: A, B and C have been replicas, and only A stays. A write may be
   *       on B and C alone, so A asks both.
   *   <li>One replica also fetches from all former replicas, because each of them may have the only
   *       copy of a write at ONE.
   *   <li>If an old replica is absent, each of these fetches from all the others.
   *   <li>If there was no replica, each new one fetches from all other nodes.
   * </ul>
   */
  private void addAltered(MovingRange range) {
    List<NodeInfo> presentOld = range.present(range.old(), transition);
    List<NodeInfo> presentNext = range.present(range.next(), transition);
    List<NodeInfo> takers = range.present(range.takers(), transition);
    NodeInfo heir = (takers.isEmpty() ? presentNext : takers).stream().findFirst().orElse(null);
    for (NodeInfo replica : presentNext) {
      List<NodeInfo> sources = sources(replica, range.old(), range.next());
      if (range.isUnowned() || !presentOld.containsAll(sources)) {
        sources = MovingRange.without(presentOld, List.of(replica));
      }
      if (!sources.isEmpty()) {
        add(range, replica, sources, true);
      }
      if (replica.equals(heir)) {
        // This fetch is separate, so the one above keeps the sources that other replicas share.
        List<NodeInfo> rest =
            MovingRange.without(range.present(range.givers(), transition), sources);
        if (!rest.isEmpty()) {
          add(range, replica, rest, true);
        }
      }
    }
  }

  /** Returns the old replicas from which a replica fetches when the replication is altered. */
  static List<NodeInfo> sources(NodeInfo replica, List<NodeInfo> old, List<NodeInfo> next) {
    boolean isNew = old.stream().noneMatch(other -> other.hostId().equals(replica.hostId()));
    if (isNew) {
      return majorities(old);
    }
    List<NodeInfo> going = MovingRange.without(old, next);
    going.removeIf(node -> countIn(node.datacenter(), old) <= countIn(node.datacenter(), next));
    return majorities(going);
  }

  private static int countIn(String datacenter, List<NodeInfo> nodes) {
    return MovingRange.in(datacenter, nodes).size();
  }

  /** Returns a majority of the nodes in each data centre. */
  private static List<NodeInfo> majorities(List<NodeInfo> nodes) {
    SortedMap<String, List<NodeInfo>> byDatacenter = new TreeMap<>();
    for (NodeInfo node : nodes) {
      byDatacenter.computeIfAbsent(node.datacenter(), name -> new ArrayList<>()).add(node);
    }
    List<NodeInfo> majorities = new ArrayList<>();
    byDatacenter.values().forEach(some -> majorities.addAll(some.subList(0, some.size() / 2 + 1)));
    return majorities;
  }

  /**
   * Adds the fetches for a node that is behind. It fetches a range that it has gained from the
   * other replicas. One replica fetches a range that the node has lost; the repair rounds then
   * bring these rows to the others.
   */
  private void addMissed(MovingRange range, MissedRanges missed) {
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

  private void add(
      MovingRange range, NodeInfo receiver, List<NodeInfo> sources, boolean onlyMissing) {
    TokenRange tokens = range.tokens();
    fetches.add(
        new Fetch(
            range.keyspace(),
            tokens.first(),
            tokens.last(),
            receiver.hostId(),
            sources,
            onlyMissing));
  }
}

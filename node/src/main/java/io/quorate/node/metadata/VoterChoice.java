package io.quorate.node.metadata;

import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.config.VoterPolicy;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.raft.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the voters of the metadata ring. Pure.
 *
 * <p>Their number is odd and determined by {@link VoterPolicy}. They are spread evenly over data
 * centres, and over racks within each, so that the loss of one of three racks, or of the smaller of
 * two data centres, leaves a majority. Ties are resolved in favour of current voters, then of nodes
 * that answer, then of witnesses, which exist for voting. Therefore the choice is stable while the
 * nodes stay the same.
 *
 * <p>Only nodes that follow the log can become voters. A lost voter is replaced only if another
 * node can take its place: there are never fewer than three voters, and a silent one may come back.
 *
 * @param nodes nodes of the cluster including witnesses, except those that are about to leave
 * @param current current voters; some may not have joined yet, or may have left
 * @param lost current voters that have been silent, or outside the cluster, for too long
 * @param followers nodes that are following the log
 */
record VoterChoice(
    Collection<NodeInfo> nodes, Set<PeerId> current, Set<PeerId> lost, Set<PeerId> followers) {
  private static final int LEAST = 3;

  /** Returns the new voters; the current ones if no improvement is possible now. */
  Set<PeerId> choose(VoterPolicy policy) {
    Set<PeerId> named = new TreeSet<>();
    nodes.forEach(node -> named.add(RaftMetadataRing.peer(node)));
    if (current.stream().anyMatch(peer -> !named.contains(peer) && !lost.contains(peer))) {
      return current; // the cluster is starting, and this voter has not registered yet
    }
    List<NodeInfo> candidates = new ArrayList<>();
    for (NodeInfo node : nodes) {
      PeerId peer = RaftMetadataRing.peer(node);
      if (current.contains(peer) ? !lost.contains(peer) : followers.contains(peer)) {
        candidates.add(node);
      }
    }
    int most = candidates.size() < LEAST ? Math.min(LEAST, current.size()) : odd(candidates.size());
    int wanted = Math.min(policy.votersOf(nodes.size()), most);
    Set<PeerId> chosen = new TreeSet<>();
    Votes votes = new Votes();
    while (chosen.size() < wanted && !candidates.isEmpty()) {
      NodeInfo next = candidates.stream().min(order(votes)).orElseThrow();
      candidates.remove(next);
      votes.add(next);
      chosen.add(RaftMetadataRing.peer(next));
    }
    lost.stream().filter(named::contains).limit(wanted - chosen.size()).forEach(chosen::add);
    return isLiving(chosen) ? chosen : current;
  }

  private static int odd(int count) {
    return count % 2 == 0 ? count - 1 : count;
  }

  /** Returns whether a majority of the chosen voters is available. */
  private boolean isLiving(Set<PeerId> chosen) {
    long living = chosen.stream().filter(followers::contains).count();
    return living > chosen.size() / 2;
  }

  private Comparator<NodeInfo> order(Votes votes) {
    return Comparator.<NodeInfo>comparingInt(votes::ofDatacenter)
        .thenComparingInt(votes::ofRack)
        .thenComparing(node -> !current.contains(RaftMetadataRing.peer(node)))
        .thenComparing(node -> !followers.contains(RaftMetadataRing.peer(node)))
        .thenComparing(node -> !node.isWitness())
        .thenComparing(NodeInfo::hostId);
  }

  /** Counts the votes of data centres and racks. */
  private static final class Votes {
    private final Map<String, Integer> ofDatacenters = new TreeMap<>();
    private final Map<List<String>, Integer> ofRacks = new HashMap<>();

    void add(NodeInfo node) {
      ofDatacenters.merge(node.datacenter(), 1, Integer::sum);
      ofRacks.merge(rack(node), 1, Integer::sum);
    }

    int ofDatacenter(NodeInfo node) {
      return ofDatacenters.getOrDefault(node.datacenter(), 0);
    }

    int ofRack(NodeInfo node) {
      return ofRacks.getOrDefault(rack(node), 0);
    }

    private static List<String> rack(NodeInfo node) {
      return List.of(node.datacenter(), node.rack());
    }
  }
}

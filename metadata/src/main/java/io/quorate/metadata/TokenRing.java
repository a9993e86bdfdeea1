package io.quorate.metadata;

import io.quorate.environment.Endpoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The token ring, and the replicas that follow from it (Dynamo, SOSP 2007, sections 4.2 and 4.3). A
 * node with token {@code t} owns the range that ends at {@code t}, inclusive, and starts after the
 * previous token.
 *
 * <p>Immutable.
 */
public final class TokenRing {
  private final long[] tokens;
  private final NodeInfo[] owners;
  private final Map<String, Set<String>> racksByDatacenter = new TreeMap<>();
  private final Map<String, Integer> nodesByDatacenter = new TreeMap<>();

  private final Map<Endpoint, NodeInfo> nodesByAddress = new HashMap<>();

  private record Entry(long token, NodeInfo owner) {}

  public TokenRing(Collection<NodeInfo> nodes) {
    List<Entry> entries = new ArrayList<>();
    for (NodeInfo node : nodes) {
      if (node.isWitness()) {
        continue; // its rack does not count as one that holds replicas, either
      }
      node.tokens().forEach(token -> entries.add(new Entry(token, node)));
      racksByDatacenter
          .computeIfAbsent(node.datacenter(), datacenter -> new LinkedHashSet<>())
          .add(node.rack());
      nodesByDatacenter.merge(node.datacenter(), 1, Integer::sum);
      nodesByAddress.put(node.internode(), node);
    }
    entries.sort(
        Comparator.comparingLong(Entry::token).thenComparing(entry -> entry.owner.hostId()));
    tokens = entries.stream().mapToLong(Entry::token).toArray();
    owners = entries.stream().map(Entry::owner).toArray(NodeInfo[]::new);
  }

  public boolean isEmpty() {
    return tokens.length == 0;
  }

  /** Returns the number of ranges. */
  public int rangeCount() {
    return tokens.length;
  }

  /** Returns the end of a range, inclusive. */
  public long token(int range) {
    return tokens[range];
  }

  /** Returns the node whose token ends a range. */
  public NodeInfo owner(int range) {
    return owners[range];
  }

  /** Returns the node with an address for other nodes; null if there is none. */
  public @Nullable NodeInfo nodeAt(Endpoint internode) {
    return nodesByAddress.get(internode);
  }

  /** Returns the share of all tokens that is in a range. */
  public double share(int range) {
    if (rangeCount() == 1) {
      return 1;
    }
    long before = token(range == 0 ? rangeCount() - 1 : range - 1);
    return ((token(range) - before) >>> 1) / 0x1.0p63;
  }

  /**
   * Returns the share of its data centre's ring that each node owns, by host ID. This is the share
   * that matters for replication by data centre, regardless of the tokens of other data centres in
   * between.
   */
  public SortedMap<UUID, Double> shares() {
    SortedMap<UUID, Double> shares = new TreeMap<>();
    Map<String, Long> lastOf = new HashMap<>();
    for (int range = 0; range < rangeCount(); range++) {
      lastOf.put(owner(range).datacenter(), token(range));
    }
    for (int range = 0; range < rangeCount(); range++) {
      String datacenter = owner(range).datacenter();
      long before = Objects.requireNonNull(lastOf.put(datacenter, token(range)));
      // A single token owns the whole ring.
      double share = token(range) == before ? 1 : ((token(range) - before) >>> 1) / 0x1.0p63;
      shares.merge(owner(range).hostId(), share, Double::sum);
    }
    return shares;
  }

  /**
   * Returns the range that contains {@code token}: the first that ends at or after it, wrapping
   * around.
   */
  public int rangeOf(long token) {
    int found = Arrays.binarySearch(tokens, token);
    int at = found >= 0 ? found : -found - 1;
    return at == tokens.length ? 0 : at;
  }

  /**
   * Returns the last token, from {@code token} on, that is in the same range. The range that wraps
   * around ends at the end of the token space.
   */
  public long lastTokenOfRange(long token) {
    int range = rangeOf(token);
    return isEmpty() || token > tokens[range] ? Long.MAX_VALUE : tokens[range];
  }

  /** Returns the replicas of each range, primary first; none on an empty ring. */
  public List<List<NodeInfo>> replicas(Replication replication) {
    List<List<NodeInfo>> replicas = new ArrayList<>(tokens.length);
    for (int range = 0; range < tokens.length; range++) {
      replicas.add(replicas(replication, range));
    }
    return replicas;
  }

  /** Returns the replicas of a range, primary first. */
  List<NodeInfo> replicas(Replication replication, int range) {
    return switch (replication) {
      case Replication.Simple simple -> next(range, simple.factor());
      case Replication.NetworkTopology topology -> spread(range, topology);
      case Replication.Local local -> List.of();
    };
  }

  private List<NodeInfo> next(int range, int factor) {
    Set<UUID> seen = new LinkedHashSet<>();
    List<NodeInfo> replicas = new ArrayList<>(Math.min(factor, tokens.length));
    for (int step = 0; step < tokens.length && replicas.size() < factor; step++) {
      NodeInfo node = owners[(range + step) % tokens.length];
      if (seen.add(node.hostId())) {
        replicas.add(node);
      }
    }
    return List.copyOf(replicas);
  }

  /**
   * Walks the ring once. For each data centre, takes nodes in racks that have no replica yet; when
   * all racks have one, takes nodes in other racks, too. Same algorithm as in Cassandra, so that
   * the same tokens give the same replicas.
   */
  private List<NodeInfo> spread(int range, Replication.NetworkTopology topology) {
    Map<String, DatacenterPick> picks = new TreeMap<>();
    topology
        .factors()
        .forEach((datacenter, factor) -> {
          int nodes = nodesByDatacenter.getOrDefault(datacenter, 0);
          int racks = racksByDatacenter.getOrDefault(datacenter, Set.of()).size();
          if (factor > 0 && nodes > 0) {
            picks.put(datacenter, new DatacenterPick(Math.min(factor, nodes), racks));
          }
        });
    List<NodeInfo> replicas = new ArrayList<>();
    int open = picks.size();
    for (int step = 0; step < tokens.length && open > 0; step++) {
      NodeInfo node = owners[(range + step) % tokens.length];
      DatacenterPick pick = picks.get(node.datacenter());
      if (pick != null && pick.wanted > 0) {
        pick.offer(node, replicas);
        if (pick.wanted == 0) {
          open--;
        }
      }
    }
    return List.copyOf(replicas);
  }

  private static final class DatacenterPick {
    private final Set<UUID> taken = new LinkedHashSet<>();
    private final Set<String> racksSeen = new LinkedHashSet<>();
    private int wanted;
    private int sameRackAllowed;
    private final int rackCount;

    DatacenterPick(int wanted, int rackCount) {
      this.wanted = wanted;
      this.rackCount = rackCount;
      this.sameRackAllowed = wanted - rackCount;
    }

    void offer(NodeInfo node, List<NodeInfo> replicas) {
      if (taken.contains(node.hostId())) {
        return;
      }
      boolean newRack = !racksSeen.contains(node.rack());
      if (!newRack && racksSeen.size() < rackCount && sameRackAllowed <= 0) {
        return;
      }
      if (newRack) {
        racksSeen.add(node.rack());
      } else {
        sameRackAllowed--;
      }
      taken.add(node.hostId());
      replicas.add(node);
      wanted--;
    }
  }
}

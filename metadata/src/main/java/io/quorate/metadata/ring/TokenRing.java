package io.quorate.metadata.ring;

import io.quorate.metadata.schema.Replication;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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

  /** The index of the data centre of each range's owner. */
  private final int[] datacenterOf;

  private final int nodeCount;
  private final Map<String, Datacenter> datacenters = new HashMap<>();

  private static final class Datacenter {
    final int index;
    final Set<String> racks = new HashSet<>();
    int nodeCount;

    Datacenter(int index) {
      this.index = index;
    }
  }

  public TokenRing(Collection<NodeInfo> nodes) {
    // The rack of a witness does not count as one that holds replicas.
    List<NodeInfo> byHostId =
        nodes.stream()
            .filter(node -> !node.isWitness())
            .sorted(Comparator.comparing(NodeInfo::hostId))
            .toList();
    tokens = new long[byHostId.stream().mapToInt(node -> node.tokens().size()).sum()];
    int count = 0;
    for (NodeInfo node : byHostId) {
      for (long token : node.tokens()) {
        tokens[count++] = token;
      }
    }
    Arrays.sort(tokens);
    nodeCount = byHostId.size();
    owners = new NodeInfo[count];
    datacenterOf = new int[count];
    byHostId.forEach(this::place);
  }

  private void place(NodeInfo node) {
    Datacenter datacenter =
        datacenters.computeIfAbsent(node.datacenter(), name -> new Datacenter(datacenters.size()));
    datacenter.racks.add(node.rack());
    datacenter.nodeCount++;
    for (long token : node.tokens()) {
      int range = Arrays.binarySearch(tokens, token);
      // If nodes have the same token, the one with the lowest host ID comes first.
      while (range > 0 && tokens[range - 1] == token && owners[range - 1] == null) {
        range--;
      }
      while (owners[range] != null) {
        range++;
      }
      owners[range] = node;
      datacenterOf[range] = datacenter.index;
    }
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
    int wanted = Math.min(factor, nodeCount);
    List<NodeInfo> replicas = new ArrayList<>(wanted);
    for (int step = 0; replicas.size() < wanted; step++) {
      NodeInfo node = owners[(range + step) % tokens.length];
      if (!isAmong(node, replicas)) {
        replicas.add(node);
      }
    }
    return List.copyOf(replicas);
  }

  @SuppressWarnings("ReferenceEquality") // a ring has one object for each node
  private static boolean isAmong(NodeInfo node, List<NodeInfo> nodes) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i) == node) {
        return true;
      }
    }
    return false;
  }

  /**
   * Walks the ring once. For each data centre, takes nodes in racks that have no replica yet; when
   * all racks have one, takes nodes in other racks, too. Same algorithm as in Cassandra, so that
   * the same tokens give the same replicas.
   */
  private List<NodeInfo> spread(int range, Replication.NetworkTopology topology) {
    @Nullable DatacenterPick[] picks = new DatacenterPick[datacenters.size()];
    int open = 0;
    for (Map.Entry<String, Integer> factor : topology.factors().entrySet()) {
      Datacenter datacenter = datacenters.get(factor.getKey());
      if (datacenter != null && factor.getValue() > 0) {
        int wanted = Math.min(factor.getValue(), datacenter.nodeCount);
        picks[datacenter.index] = new DatacenterPick(wanted, datacenter.racks.size());
        open++;
      }
    }
    List<NodeInfo> replicas = new ArrayList<>();
    for (int step = 0; step < tokens.length && open > 0; step++) {
      int at = (range + step) % tokens.length;
      DatacenterPick pick = picks[datacenterOf[at]];
      if (pick != null && pick.wanted > 0) {
        pick.offer(owners[at], replicas);
        if (pick.wanted == 0) {
          open--;
        }
      }
    }
    return List.copyOf(replicas);
  }

  private static final class DatacenterPick {
    private final List<String> racksSeen = new ArrayList<>();
    private int wanted;
    private int sameRackAllowed;
    private final int rackCount;

    DatacenterPick(int wanted, int rackCount) {
      this.wanted = wanted;
      this.rackCount = rackCount;
      this.sameRackAllowed = wanted - rackCount;
    }

    void offer(NodeInfo node, List<NodeInfo> replicas) {
      if (isAmong(node, replicas)) {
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

      replicas.add(node);
      wanted--;
    }
  }
}

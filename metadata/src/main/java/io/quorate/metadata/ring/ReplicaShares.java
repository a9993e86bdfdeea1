package io.quorate.metadata.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The distribution of rows over the nodes of a data centre, while {@link TokenAllocation} tries
 * tokens: the share of all rows that each node holds as a replica, and the share that it should
 * hold. Replicas are placed as in {@link TokenRing}: on the next nodes in different racks.
 *
 * <p>Unevenness is the sum over all nodes of the squared relative deviation from the wanted share.
 * The primary ranges count a little, too: they are decisive if all nodes hold everything, and
 * matter for keyspaces with fewer replicas.
 *
 * <p>Not thread-safe: created for one choice of tokens.
 */
final class ReplicaShares {
  /** Weight of primary ranges relative to replicas. */
  private static final double PRIMARY = 0.05;

  /** When a range is split, both parts have at least this share of it. */
  private static final double SMALLEST_SUBRANGE = 1.0 / 32;

  /** The number of ranges in which a token is tried. In a larger ring, these are a sample. */
  private static final int MAX_TRIED_RANGES = 1_024;

  private final int factor;
  private final int[] rackOf;
  private final int rackCount;
  private final double[] weights;
  private final double[] wanted;
  private final double[] wantedFirst;

  // The ring, by position.
  private long[] tokens = new long[0];
  private int[] owners = new int[0];
  private double[] sizes = new double[0];

  /** Number of positions, including its own, that are visited to find the replicas of a range. */
  private int[] reach = new int[0];

  private final double[] held;
  private final double[] first;

  /** The number of calls of {@link #best}. Each takes another sample. */
  private int searches;

  // Scratch space: the result of a walk, and the changes of a try.
  private final int[] found;
  private final boolean[] rackSeen;
  private int foundCount;

  private final double[] changed;
  private final double[] slope;

  /** The nodes that may have a value in {@code changed} or {@code slope}: a few of a large ring. */
  private final BitSet touched = new BitSet();

  /**
   * @param nodes nodes of one data centre, with their current or future tokens
   * @param weights wanted weight of each node, by host ID
   * @param factor number of replicas of each range
   * @param overRacks true if replicas are spread over racks
   */
  ReplicaShares(
      Collection<NodeInfo> nodes, SortedMap<UUID, Integer> weights, int factor, boolean overRacks) {
    List<NodeInfo> all = List.copyOf(nodes);
    SortedMap<String, Integer> racks = new TreeMap<>();
    this.rackOf = new int[all.size()];
    this.weights = new double[all.size()];
    for (int node = 0; node < all.size(); node++) {
      String rack = overRacks ? all.get(node).rack() : "";
      racks.putIfAbsent(rack, racks.size());
      rackOf[node] = racks.get(rack);
      this.weights[node] = weights.getOrDefault(all.get(node).hostId(), 1);
    }
    this.rackCount = racks.size();
    // If all nodes hold everything, balance the placement with one replica less: it decides which
    // ranges the next node takes over from each.
    this.factor =
        rackCount == 1
            ? Math.min(factor, Math.max(1, all.size() - 1))
            : Math.min(factor, all.size());
    this.wanted = wanted();
    this.wantedFirst = new double[all.size()];
    double total = Arrays.stream(this.weights).sum();
    for (int node = 0; node < all.size(); node++) {
      wantedFirst[node] = this.weights[node] / total;
    }
    this.held = new double[all.size()];
    this.first = new double[all.size()];
    this.found = new int[all.size()];
    this.rackSeen = new boolean[rackCount];
    this.changed = new double[all.size()];
    this.slope = new double[all.size()];
    List<Position> positions = new ArrayList<>();
    for (int node = 0; node < all.size(); node++) {
      for (long token : all.get(node).tokens()) {
        positions.add(new Position(token, node));
      }
    }
    positions.sort((a, b) -> Long.compare(a.token, b.token));
    reset(positions);
  }

  private record Position(long token, int node) {}

  /**
   * Returns the wanted share of each node, in proportion to the weights of racks and nodes. Racks
   * are limited: with at least as many racks as replicas, a rack holds each range at most once;
   * with at most as many, it holds each range at least once.
   */
  private double[] wanted() {
    double[] rackWeights = new double[rackCount];
    int[] rackNodes = new int[rackCount];
    for (int node = 0; node < rackOf.length; node++) {
      rackWeights[rackOf[node]] += weights[node];
      rackNodes[rackOf[node]]++;
    }
    double[] least = new double[rackCount];
    double[] most = new double[rackCount];
    for (int rack = 0; rack < rackCount; rack++) {
      least[rack] = rackCount <= factor ? 1 : 0;
      most[rack] = rackCount >= factor ? 1 : Math.min(rackNodes[rack], factor - rackCount + 1);
    }
    double[] ofRacks = shared(factor, rackWeights, least, most);
    double[] ofNodes = new double[rackOf.length];
    for (int rack = 0; rack < rackCount; rack++) {
      double[] inRack = new double[rackOf.length];
      double[] one = new double[rackOf.length];
      for (int node = 0; node < rackOf.length; node++) {
        boolean isHere = rackOf[node] == rack;
        inRack[node] = isHere ? weights[node] : 0;
        one[node] = isHere ? 1 : 0;
      }
      double[] shares = shared(ofRacks[rack], inRack, new double[rackOf.length], one);
      for (int node = 0; node < rackOf.length; node++) {
        ofNodes[node] += shares[node];
      }
    }
    return ofNodes;
  }

  /** Distributes a total by weight, with a minimum and maximum for each element where possible. */
  private static double[] shared(double total, double[] weights, double[] least, double[] most) {
    double low = 0;
    double high = 1;
    while (sum(weights, least, most, high) < total && high < 1e12) {
      high *= 2;
    }
    for (int i = 0; i < 100; i++) {
      double middle = (low + high) / 2;
      if (sum(weights, least, most, middle) < total) {
        low = middle;
      } else {
        high = middle;
      }
    }
    double[] shares = new double[weights.length];
    for (int i = 0; i < weights.length; i++) {
      shares[i] = Math.clamp(weights[i] * high, least[i], most[i]);
    }
    return shares;
  }

  private static double sum(double[] weights, double[] least, double[] most, double level) {
    double sum = 0;
    for (int i = 0; i < weights.length; i++) {
      sum += Math.clamp(weights[i] * level, least[i], most[i]);
    }
    return sum;
  }

  /** Recomputes everything for new positions. */
  private void reset(List<Position> positions) {
    int count = positions.size();
    tokens = new long[count];
    owners = new int[count];
    sizes = new double[count];
    reach = new int[count];
    for (int i = 0; i < count; i++) {
      tokens[i] = positions.get(i).token;
      owners[i] = positions.get(i).node;
    }
    Arrays.fill(held, 0);
    Arrays.fill(first, 0);
    for (int i = 0; i < count; i++) {
      long before = tokens[(i + count - 1) % count];
      sizes[i] = count == 1 ? 1 : ((tokens[i] - before) >>> 1) / 0x1.0p63;
      reach[i] = walk(i, -1, -1);
      for (int j = 0; j < foundCount; j++) {
        held[found[j]] += sizes[i];
      }
      first[owners[i]] += sizes[i];
    }
  }

  private List<Position> positions() {
    List<Position> positions = new ArrayList<>();
    for (int i = 0; i < tokens.length; i++) {
      positions.add(new Position(tokens[i], owners[i]));
    }
    return positions;
  }

  void add(long token, int node) {
    List<Position> positions = positions();
    int at = 0;
    while (at < tokens.length && tokens[at] < token) {
      at++;
    }
    positions.add(at, new Position(token, node));
    reset(positions);
  }

  void remove(long token) {
    List<Position> positions = positions();
    positions.removeIf(position -> position.token == token);
    reset(positions);
  }

  /**
   * Finds the replicas of a range.
   *
   * @param start position of the end of the range
   * @param inserted position at which {@code node} is assumed to be inserted, which shifts the
   *     following positions by one; -1 for none
   * @return number of positions that were visited
   */
  private int walk(int start, int inserted, int node) {
    int count = owners.length + (inserted < 0 ? 0 : 1);
    Arrays.fill(rackSeen, false);
    foundCount = 0;
    int racksSeen = 0;
    int sameRackAllowed = factor - rackCount;
    int steps = 0;
    while (steps < count && foundCount < factor) {
      int at = (start + steps) % count;
      steps++;
      int next =
          inserted < 0 || at < inserted ? owners[at] : at == inserted ? node : owners[at - 1];
      boolean isNewRack = !rackSeen[rackOf[next]];
      if (isFound(next) || (!isNewRack && racksSeen < rackCount && sameRackAllowed <= 0)) {
        continue;
      }
      if (isNewRack) {
        rackSeen[rackOf[next]] = true;
        racksSeen++;
      } else {
        sameRackAllowed--;
      }
      found[foundCount++] = next;
    }
    return steps;
  }

  private boolean isFound(int node) {
    for (int i = 0; i < foundCount; i++) {
      if (found[i] == node) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the token for a node that makes the ring most even. The ring must not be empty.
   *
   * @param part fraction of its wanted share that the node should hold with this token
   */
  long best(int node, double part) {
    double least = Double.POSITIVE_INFINITY;
    int bestRange = 0;
    double bestSize = 0;
    int stride = Math.ceilDiv(tokens.length, MAX_TRIED_RANGES);
    for (int range = searches++ % stride; range < tokens.length; range += stride) {
      double size = tryIn(range, node, part);
      if (tried < least) {
        least = tried;
        bestRange = range;
        bestSize = size;
      }
    }
    int count = tokens.length;
    long start = tokens[(bestRange + count - 1) % count];
    return start + ((long) (bestSize * 0x1.0p63) << 1);
  }

  /** Change of the unevenness by the last try; lower is better. */
  private double tried;

  /** Returns the best size of the subrange that a node takes from the beginning of a range. */
  private double tryIn(int range, int node, double part) {
    int count = owners.length;

    // Earlier ranges whose walk passes this position: the node may become their replica.
    for (int back = 1; back < count; back++) {
      int other = (range - back + count) % count;
      if (reach[other] <= back) {
        break;
      }
      walk(other, -1, -1);
      addToFound(changed, -sizes[other]);
      walk(other < range ? other : other + 1, range, node);
      addToFound(changed, sizes[other]);
    }
    // The subrange that is split off: its effect is proportional to its size.
    walk(range, -1, -1);
    addToFound(slope, -1);
    walk(range, range, node);
    addToFound(slope, 1);
    double linear = 0;
    double square = 0;
    double fixed = 0;
    for (int i = touched.nextSetBit(0); i >= 0; i = touched.nextSetBit(i + 1)) {
      double before = excess(i, node, part);
      double after = before + changed[i] / wanted[i];
      double rise = slope[i] / wanted[i];
      fixed += after * after - before * before;
      linear += after * rise;
      square += rise * rise;
      changed[i] = 0;
      slope[i] = 0;
    }
    touched.clear();
    int loser = owners[range];
    if (loser != node) {
      for (int i : new int[] {node, loser}) {
        double goal = i == node ? part : 1;
        double now = first[i] / wantedFirst[i] - goal;
        double rise = (i == node ? 1 : -1) / wantedFirst[i];
        linear += PRIMARY * now * rise;
        square += PRIMARY * rise * rise;
      }
    }
    double size = sizes[range];
    double cut = square == 0 ? size / 2 : -linear / square;
    cut = Math.clamp(cut, size * SMALLEST_SUBRANGE, size * (1 - SMALLEST_SUBRANGE));
    tried = fixed + 2 * linear * cut + square * cut * cut;
    return cut;
  }

  private void addToFound(double[] byNode, double amount) {
    for (int i = 0; i < foundCount; i++) {
      byNode[found[i]] += amount;
      touched.set(found[i]);
    }
  }

  /** Returns the relative deviation of a node from its wanted share. */
  private double excess(int i, int node, double part) {
    return held[i] / wanted[i] - (i == node ? part : 1);
  }

  /** Returns the fraction of its wanted share that a node holds. */
  double part(int node) {
    return held[node] / wanted[node];
  }

  double unevenness() {
    double sum = 0;
    for (int i = 0; i < held.length; i++) {
      double excess = held[i] / wanted[i] - 1;
      double excessFirst = first[i] / wantedFirst[i] - 1;
      sum += excess * excess + PRIMARY * excessFirst * excessFirst;
    }
    return sum;
  }

  /** Returns the middle of the largest range; of the first one if there are several. */
  long middleOfLargestRange() {
    int greatest = 0;
    for (int range = 1; range < sizes.length; range++) {
      if (sizes[range] > sizes[greatest]) {
        greatest = range;
      }
    }
    return tokens[greatest] - (long) (sizes[greatest] * 0x1.0p63);
  }
}

package io.quorate.metadata.ring;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Chooses tokens for a node that joins or changes its weight. The aim is that each node of the data
 * centre holds a share of all rows, as a replica, that is proportional to its number of tokens
 * ({@link ReplicaShares}). Chooses tokens one by one, each where it makes the ring most even for
 * the number of tokens so far; then tries to improve each of them. Deterministic: the same ring
 * gives the same tokens.
 *
 * <p>Balancing replicas, and trying a token in each range of the ring, follows Cassandra's token
 * allocation for a keyspace (CASSANDRA-7032).
 */
public final class TokenAllocation {
  private static final BigInteger RING = BigInteger.ONE.shiftLeft(64);
  private static final UUID SELF = new UUID(-1, -1);
  private static final int ROUNDS = 2;

  private TokenAllocation() {}

  /**
   * The replication for which the ring is balanced.
   *
   * @param factor number of replicas of each row in the data centre
   * @param overRacks true if they are spread over racks
   */
  public record Goal(int factor, boolean overRacks) {}

  /**
   * Chooses the tokens of a new node.
   *
   * @param nodes all nodes of the cluster
   * @param datacenter of the new node; only its nodes give up ranges
   * @param rack of the new node
   * @param count number of tokens of the new node
   * @param salt distinguishes the first nodes of several data centres, so that they choose
   *     different tokens
   */
  public static List<Long> choose(
      Collection<NodeInfo> nodes, String datacenter, String rack, int count, int salt, Goal goal) {
    Set<Long> taken = taken(nodes);
    List<NodeInfo> ring = in(datacenter, nodes);
    if (ring.isEmpty()) {
      return evenly(count, salt, taken);
    }
    NodeInfo like = ring.getFirst();
    ring.add(
        new NodeInfo(
            SELF, like.internode(), like.nativeTransport(), datacenter, rack, "", List.of()));
    ReplicaShares shares = shares(ring, SELF, count, goal);
    int self = ring.size() - 1;
    // All nodes that choose from the same ring choose this token, too, whatever their rack. If
    // several do so at once, one of them is accepted, and the others get a conflict and choose
    // again.
    long common = free(shares.middleOfLargestRange(), taken);
    shares.add(common, self);
    List<Long> chosen = new ArrayList<>(List.of(common));
    addTokens(shares, self, chosen, 1, count, taken);
    return chosen;
  }

  /**
   * Chooses tokens for another weight of a node. Keeps as many of its tokens as possible, since
   * fewer changes move fewer rows.
   *
   * @param nodes all nodes of the cluster, including {@code node}
   * @param count new number of tokens
   */
  public static List<Long> chooseForWeight(
      Collection<NodeInfo> nodes, NodeInfo node, int count, Goal goal) {
    List<NodeInfo> ring = in(node.datacenter(), nodes);
    int self = ring.indexOf(node);
    ReplicaShares shares = shares(ring, node.hostId(), count, goal);
    List<Long> tokens = new ArrayList<>(node.tokens());
    while (tokens.size() > count) {
      Long least = leastNeeded(shares, self, tokens);
      shares.remove(least);
      tokens.remove(least);
    }
    addTokens(shares, self, tokens, tokens.size(), count, taken(nodes));
    return tokens;
  }

  private static List<NodeInfo> in(String datacenter, Collection<NodeInfo> nodes) {
    List<NodeInfo> ring = new ArrayList<>();
    for (NodeInfo node : nodes) {
      if (node.datacenter().equals(datacenter) && !node.isWitness()) {
        ring.add(node);
      }
    }
    return ring;
  }

  private static Set<Long> taken(Collection<NodeInfo> nodes) {
    Set<Long> taken = new HashSet<>();
    nodes.forEach(node -> taken.addAll(node.tokens()));
    return taken;
  }

  private static long free(long token, Set<Long> taken) {
    long free = token;
    while (!taken.add(free)) {
      free++;
    }
    return free;
  }

  private static ReplicaShares shares(List<NodeInfo> ring, UUID self, int count, Goal goal) {
    SortedMap<UUID, Integer> weights = new TreeMap<>();
    ring.forEach(node -> weights.put(node.hostId(), node.tokens().size()));
    weights.put(self, count);
    return new ReplicaShares(ring, weights, goal.factor(), goal.overRacks());
  }

  /** Adds tokens to a node until it has enough. Keeps the first {@code stay} tokens. */
  private static void addTokens(
      ReplicaShares shares, int self, List<Long> tokens, int stay, int count, Set<Long> taken) {
    double begin = shares.part(self);
    for (int added = 1; tokens.size() < count; added++) {
      double part = begin + (1 - begin) * added / (count - stay);
      long token = free(shares.best(self, part), taken);
      shares.add(token, self);
      tokens.add(token);
    }
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = stay; i < tokens.size(); i++) {
        long old = tokens.get(i);
        double before = shares.unevenness();
        shares.remove(old);
        long other = free(shares.best(self, 1), taken);
        shares.add(other, self);
        if (shares.unevenness() < before) {
          taken.remove(old);
          tokens.set(i, other);
        } else {
          taken.remove(other);
          shares.remove(other);
          shares.add(old, self);
        }
      }
    }
  }

  /** Returns the token of a node whose removal leaves the ring most even. */
  private static Long leastNeeded(ReplicaShares shares, int self, List<Long> tokens) {
    double least = Double.POSITIVE_INFINITY;
    Long leastNeeded = Collections.min(tokens);
    for (Long token : tokens) {
      shares.remove(token);
      double unevenness = shares.unevenness();
      shares.add(token, self);
      if (unevenness < least) {
        least = unevenness;
        leastNeeded = token;
      }
    }
    return leastNeeded;
  }

  private static List<Long> evenly(int count, int salt, Set<Long> taken) {
    List<Long> tokens = new ArrayList<>();
    BigInteger step = RING.divide(BigInteger.valueOf(count));
    for (int i = 0; i < count; i++) {
      long token = Long.MIN_VALUE + step.multiply(BigInteger.valueOf(i + 1)).longValue() - 1;
      tokens.add(free(token + salt, taken));
    }
    return tokens;
  }
}

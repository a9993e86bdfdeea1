package io.quorate.client;

import io.quorate.client.TokenMap.Node;
import io.quorate.client.TokenMap.Replication;
import io.quorate.protocol.BoundValues;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The order in which nodes are tried for a statement. First come the replicas of its row in the
 * local data centre, then the other nodes there, then all other nodes. Each group starts with a
 * different node each time, to spread the load. Only conditional statements go to the first live
 * replica each time, because it decides them. The replicas are computed when the topology changes,
 * so that a statement only looks up its token. Immutable.
 */
final class Routes {
  /** Stands for the token of a statement that concerns no row in particular. */
  static final long NO_TOKEN = Long.MIN_VALUE;

  private static final NodePool[] NOBODY = {};

  private final String datacenter;
  private final NodePool[] near;
  private final NodePool[] far;

  /** The tokens of all nodes, ascending. */
  private final long[] tokens;

  private final Map<String, Replication> replications;

  /**
   * The replicas in the local data centre for the range up to each token, and beyond the last one.
   */
  private final Map<Replication, NodePool[][]> replicas = new HashMap<>();

  private record Owner(NodePool pool, String rack, boolean isNear) {}

  /**
   * Computes the routes.
   *
   * @param pools the connection pools by address; nodes without a pool are ignored
   */
  Routes(TokenMap topology, String datacenter, Map<InetSocketAddress, NodePool> pools) {
    this.datacenter = datacenter;
    List<NodePool> local = new ArrayList<>();
    List<NodePool> others = new ArrayList<>();
    TreeMap<Long, Owner> ring = new TreeMap<>();
    for (Node node : topology.nodes()) {
      NodePool pool = pools.get(node.address());
      if (pool != null) {
        boolean isNear = node.datacenter().equals(datacenter);
        (isNear ? local : others).add(pool);
        Owner owner = new Owner(pool, node.rack(), isNear);
        node.tokens().forEach(token -> ring.put(token, owner));
      }
    }
    if (topology.nodes().isEmpty()) {
      local.addAll(pools.values());
    }
    near = local.toArray(NOBODY);
    far = others.toArray(NOBODY);
    tokens = ring.keySet().stream().mapToLong(Long::longValue).toArray();
    replications = topology.replications();
    List<Owner> owners = new ArrayList<>(ring.values());
    for (Replication replication : Set.copyOf(replications.values())) {
      replicas.put(replication, replicas(owners, replication));
    }
  }

  private static NodePool[][] replicas(List<Owner> owners, Replication replication) {
    List<Owner> candidates =
        owners.stream()
            .filter(owner -> replication.isSimple() || owner.isNear())
            .distinct()
            .toList();
    int racks = (int) candidates.stream().map(Owner::rack).distinct().count();
    int count = Math.min(replication.factor(), candidates.size());
    NodePool[][] byToken = new NodePool[owners.size() + 1][];
    for (int from = 0; from < byToken.length; from++) {
      Set<Owner> found = new LinkedHashSet<>();
      Set<String> racksFound = new HashSet<>();
      // While there are racks without a replica, only so many replicas may share a rack.
      int mayShare = replication.isSimple() ? count : count - racks;
      for (int i = 0; found.size() < count; i++) {
        Owner owner = owners.get((from + i) % owners.size());
        if ((replication.isSimple() || owner.isNear())
            && !found.contains(owner)
            && (racksFound.add(owner.rack()) || racksFound.size() == racks || mayShare-- > 0)) {
          found.add(owner);
        }
      }
      byToken[from] =
          found.stream().filter(Owner::isNear).map(Owner::pool).toArray(NodePool[]::new);
    }
    return byToken;
  }

  /**
   * Returns the nodes to try, in order.
   *
   * @param staysLocal whether the nodes of other data centres are left out
   * @param rotation the number of the statement, which selects the first node of each group
   */
  Route of(Statement statement, boolean staysLocal, int rotation) {
    BatchParts batch = statement.batch();
    Statement first = batch == null ? statement : batch.statements().get(0);
    PreparedStatement prepared = first.prepared();
    long token = token(prepared, first.values());
    NodePool[] owners = replicas(prepared, token);
    boolean decidesFirst = prepared != null && prepared.isConditional() && owners.length > 0;
    return new Route(token, owners, staysLocal ? NOBODY : far, decidesFirst ? 0 : rotation);
  }

  /** Returns all nodes, the local ones first. */
  Route toAnyNode(int rotation) {
    return new Route(NO_TOKEN, NOBODY, far, rotation);
  }

  boolean knowsRing() {
    return tokens.length > 0;
  }

  /** Returns the nodes of the local data centre. */
  List<NodePool> localNodes() {
    return List.of(near);
  }

  private static long token(@Nullable PreparedStatement prepared, BoundValues values) {
    return prepared != null && prepared.bindsPartitionKey(values)
        ? prepared.token(values)
        : NO_TOKEN;
  }

  private NodePool[] replicas(@Nullable PreparedStatement prepared, long token) {
    Replication replication = prepared == null ? null : replications.get(prepared.keyspace());
    NodePool[][] byToken = replication == null ? null : replicas.get(replication);
    if (byToken == null || token == NO_TOKEN) {
      return NOBODY;
    }
    int found = Arrays.binarySearch(tokens, token);
    return byToken[found >= 0 ? found : -found - 1];
  }

  /**
   * Iterates over all nodes, each once. Nodes that are silent, or fail most requests, come after
   * the others of their data centre. Nodes that are down come last. The nodes are determined on
   * demand, because usually only the first one is needed.
   */
  final class Route implements Iterator<NodePool> {
    private final long token;
    private final NodePool[] owners;
    private final NodePool[] remote;
    private final int rotation;
    private int group;
    private int position;

    /** Skipped nodes that are silent or fail most requests. Created when there is one. */
    private @Nullable Queue<NodePool> avoidedPools;

    /** Skipped nodes of the present group that have just started. Created when there is one. */
    private @Nullable Queue<NodePool> coldPools;

    /** Skipped nodes that are down. Created when there is one. */
    private @Nullable Queue<NodePool> downPools;

    private @Nullable NodePool following;

    private Route(long token, NodePool[] owners, NodePool[] remote, int rotation) {
      this.token = token;
      this.owners = owners;
      this.remote = remote;
      this.rotation = rotation;
      this.following = find();
    }

    /** Returns the token of the statement's row, or {@link #NO_TOKEN}. */
    long token() {
      return token;
    }

    private @Nullable NodePool find() {
      for (; group < 3; group++) {
        NodePool[] pools = group == 0 ? owners : group == 1 ? near : remote;
        while (position < pools.length) {
          NodePool pool = pools[(int) ((rotation + (long) position++) % pools.length)];
          if (group > 0 && isOwner(pool)) {
            continue;
          }
          if (pool.isDown()) {
            downPools = with(pool, downPools);
          } else if (pool.isAvoided()) {
            avoidedPools = with(pool, avoidedPools);
          } else if (pool.isColdAndBusy()) {
            coldPools = with(pool, coldPools);
          } else {
            return pool;
          }
        }
        if (coldPools != null && !coldPools.isEmpty()) {
          return coldPools.poll();
        }
        // A level like LOCAL_QUORUM means another data centre when a node there gets the statement.
        if (group > 0 && avoidedPools != null && !avoidedPools.isEmpty()) {
          return avoidedPools.poll();
        }
        position = 0;
      }
      if (downPools == null || downPools.isEmpty()) {
        return null;
      }
      // While a data centre is cut off, the others report all of its nodes as down.
      NodePool best =
          downPools.stream()
              .filter(pool -> !pool.isAvoided())
              .findFirst()
              .orElse(downPools.element());
      downPools.remove(best);
      return best;
    }

    /**
     * Returns the error for a request when no node of this route has a connection.
     *
     * @param last one of the nodes, whose problem is named; null if there is none
     */
    ConnectionException notConnected(@Nullable NodePool last) {
      return new ConnectionException(
          "no node is connected"
              + (remote.length < far.length ? " in the local data centre " + datacenter : "")
              + (last == null ? "" : ": " + last.problem()));
    }

    private static Queue<NodePool> with(NodePool pool, @Nullable Queue<NodePool> pools) {
      Queue<NodePool> all = pools == null ? new ArrayDeque<>(1) : pools;
      all.add(pool);
      return all;
    }

    private boolean isOwner(NodePool pool) {
      for (NodePool owner : owners) {
        if (owner == pool) {
          return true;
        }
      }
      return false;
    }

    /**
     * Returns the node that {@link #next} would return. Returns null if it is down or in another
     * data centre, or if there is none.
     */
    @Nullable NodePool nextNearby() {
      return group < 2 ? following : null;
    }

    @Override
    public boolean hasNext() {
      return following != null;
    }

    @Override
    public NodePool next() {
      NodePool next = following;
      if (next == null) {
        throw new NoSuchElementException();
      }
      following = find();
      return next;
    }
  }
}

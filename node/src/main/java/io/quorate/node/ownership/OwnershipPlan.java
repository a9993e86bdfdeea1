package io.quorate.node.ownership;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Receivers.Fetch;
import io.quorate.metadata.TableMetadata;
import io.quorate.metadata.TokenAllocation;
import io.quorate.metadata.TokenRing;
import io.quorate.metadata.Transition;
import io.quorate.sstable.StorageEngine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A preview of a change of ownership. Applies the first step of the change to the metadata without
 * committing it. The number of bytes is estimated from the tables of the contacted node: their size
 * divided by the node's share of the ring.
 */
public final class OwnershipPlan {
  private static final UUID NEW_NODE = new UUID(-1, -1);
  private static final String NEW_NODE_NAME = "new node";

  private final ClusterMetadata now;
  private final ClusterMetadata begun;
  private final @Nullable String waitsFor;

  private OwnershipPlan(ClusterMetadata now, ClusterMetadata begun, @Nullable String waitsFor) {
    this.now = now;
    this.begun = begun;
    this.waitsFor = waitsFor;
  }

  /**
   * Plans a change. If it has to wait for others, it is planned on the metadata after these.
   *
   * @throws IllegalArgumentException with the reason if the change would be refused
   */
  public static OwnershipPlan of(ClusterMetadata metadata, MetadataChange.BeginTransition change) {
    String waitsFor = metadata.waitsFor(change);
    ClusterMetadata now = waitsFor == null ? metadata : metadata.settled();
    return switch (now.apply(change)) {
      case ChangeOutcome.Applied applied -> new OwnershipPlan(now, applied.metadata(), waitsFor);
      case ChangeOutcome.Invalid invalid -> throw new IllegalArgumentException(invalid.message());
      case ChangeOutcome other ->
          throw new IllegalArgumentException("the change is impossible: " + other);
    };
  }

  /** Plans to add a node in the data centre and rack of an existing one. */
  public static OwnershipPlan join(ClusterMetadata now, NodeInfo like, int numTokens) {
    List<Long> tokens =
        TokenAllocation.choose(
            now.nodesAfter(),
            like.datacenter(),
            like.rack(),
            numTokens,
            0,
            now.allocationGoal(like.datacenter()));
    NodeInfo added = newNode(now, like, tokens);
    return of(now, new MetadataChange.BeginTransition(Transition.Kind.JOIN, added, null, false));
  }

  /**
   * Returns a node with another rack or weight.
   *
   * @param rack null to keep it
   * @param weight relative to an ordinary node, which has weight 1; null to keep it
   * @param ordinaryTokens number of tokens of an ordinary node
   */
  public static NodeInfo moved(
      ClusterMetadata now,
      NodeInfo node,
      @Nullable String rack,
      @Nullable Double weight,
      int ordinaryTokens) {
    List<Long> tokens = node.tokens();
    if (weight != null) {
      if (!(weight > 0 && weight <= 64)) {
        throw new IllegalArgumentException(
            "the weight must be above 0 and up to 64, not " + weight);
      }
      int count = (int) Math.max(1, Math.round(weight * ordinaryTokens));
      tokens =
          TokenAllocation.chooseForWeight(
              now.nodes(), node, count, now.allocationGoal(node.datacenter()));
    }
    return node.movedTo(rack == null ? node.rack() : rack, tokens);
  }

  public static OwnershipPlan replace(ClusterMetadata now, NodeInfo dead) {
    NodeInfo added = newNode(now, dead, dead.tokens());
    return of(
        now,
        new MetadataChange.BeginTransition(Transition.Kind.REPLACE, added, dead.hostId(), false));
  }

  /** Returns the nodes that must be dead for this change. */
  public List<NodeInfo> dead() {
    return begun.transitions().stream()
        .filter(transition -> now.transition(transition.number()) == null)
        .flatMap(transition -> transition.dead().stream())
        .map(now::member)
        .filter(Objects::nonNull)
        .toList();
  }

  private static NodeInfo newNode(ClusterMetadata now, NodeInfo like, List<Long> tokens) {
    Endpoint nowhere = new Endpoint("new", 1);
    return new NodeInfo(
        NEW_NODE,
        nowhere,
        nowhere,
        like.datacenter(),
        like.rack(),
        like.releaseVersion(),
        tokens,
        now.features());
  }

  /** Rows of one keyspace that are copied from one node to another. */
  private static final class Move {
    private final String keyspace;
    private final String from;
    private final String to;
    private final List<List<String>> ranges = new ArrayList<>();
    private double share;
    private double bytes;

    Move(String keyspace, String from, String to) {
      this.keyspace = keyspace;
      this.from = from;
      this.to = to;
    }

    Object describe() {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("keyspace", keyspace);
      entry.put("from", from);
      entry.put("to", to);
      entry.put("share", share);
      entry.put("bytes", Math.round(bytes));
      entry.put("ranges", ranges);
      return entry;
    }
  }

  /**
   * Adds the moved ranges, and each node's ownership before and after the change, to a response.
   *
   * @param asked the node of {@code engine}
   * @param bytesPerSecond rate limit of each node; 0 for none
   * @param done called on any thread when the response is complete
   */
  public void describe(
      StorageEngine engine,
      UUID asked,
      long bytesPerSecond,
      Map<String, @Nullable Object> answer,
      Runnable done) {
    Map<String, Double> bytesOfRing = new TreeMap<>();
    AtomicInteger open = new AtomicInteger(1);
    Runnable one =
        () -> {
          if (open.decrementAndGet() == 0) {
            List<Move> moves = moves(bytesOfRing);
            answer.put("waits_for", waitsFor);
            answer.put("moves", moves.stream().map(Move::describe).toList());
            answer.put("seconds", seconds(moves, bytesPerSecond));
            answer.put("nodes", shares());
            done.run();
          }
        };
    for (KeyspaceMetadata keyspace : now.keyspaces()) {
      double held = heldBy(asked, keyspace.name());
      for (TableMetadata table : held > 0 ? keyspace.tables().values() : List.<TableMetadata>of()) {
        open.incrementAndGet();
        engine.tableStats(
            table.id(),
            stats -> {
              if (stats != null) {
                double whole = (stats.memtableBytes() + stats.diskBytes()) / held;
                synchronized (bytesOfRing) {
                  bytesOfRing.merge(keyspace.name(), whole, Double::sum);
                }
              }
              one.run();
            });
      }
    }
    one.run();
  }

  /** Returns the share of all tokens of which a node is a replica. */
  private double heldBy(UUID hostId, String keyspace) {
    TokenRing ring = now.ring();
    double held = 0;
    for (int range = 0; range < ring.rangeCount(); range++) {
      if (now.replicas(keyspace, ring.token(range)).stream()
          .anyMatch(replica -> replica.hostId().equals(hostId))) {
        held += ring.share(range);
      }
    }
    return held;
  }

  /** Estimates the duration at the full allowed rate; the node that receives most determines it. */
  private static @Nullable Long seconds(List<Move> moves, long bytesPerSecond) {
    if (bytesPerSecond == 0) {
      return null;
    }
    Map<String, Double> bytes = new TreeMap<>();
    moves.forEach(move -> bytes.merge(move.to, move.bytes, Double::sum));
    double most = bytes.values().stream().mapToDouble(each -> each).max().orElse(0);
    return (long) Math.ceil(most / bytesPerSecond);
  }

  private List<Move> moves(Map<String, Double> bytesOfRing) {
    Map<String, Move> moves = new LinkedHashMap<>();
    for (Fetch fetch : begun.fetches(begun.transitions().getLast())) {
      double share = ((fetch.lastToken() - fetch.firstToken()) >>> 1) / 0x1.0p63;
      for (NodeInfo source : fetch.sources()) {
        String from = name(source.hostId());
        String to = name(fetch.receiver());
        Move move =
            moves.computeIfAbsent(
                fetch.keyspace() + " " + from + " " + to,
                key -> new Move(fetch.keyspace(), from, to));
        move.share += share;
        move.bytes += share * bytesOfRing.getOrDefault(fetch.keyspace(), 0.0);
        move.ranges.add(
            List.of(Long.toString(fetch.firstToken()), Long.toString(fetch.lastToken())));
      }
    }
    return List.copyOf(moves.values());
  }

  private String name(UUID hostId) {
    NodeInfo info = now.node(hostId);
    return info == null ? NEW_NODE_NAME : info.internode().toString();
  }

  private List<Object> shares() {
    Map<UUID, Double> before = now.ring().shares();
    Map<UUID, Double> after = begun.settled().ring().shares();
    List<Object> nodes = new ArrayList<>();
    for (NodeInfo info : begun.members()) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("address", name(info.hostId()));
      entry.put("owns", before.getOrDefault(info.hostId(), 0.0));
      entry.put("owns_after", after.getOrDefault(info.hostId(), 0.0));
      nodes.add(entry);
    }
    return nodes;
  }
}

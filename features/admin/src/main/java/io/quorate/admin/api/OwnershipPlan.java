package io.quorate.admin.api;

import io.quorate.environment.Countdown;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenAllocation;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.Receivers.Fetch;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.StorageEngine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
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
    String waitsFor = TransitionAdvice.waitsFor(metadata, change);
    ClusterMetadata now = waitsFor == null ? metadata : metadata.settled();
    return switch (MetadataRules.apply(now, change)) {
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
            now.placement().nodesAfter(),
            like.datacenter(),
            like.rack(),
            numTokens,
            0,
            now.placement().allocationGoal(like.datacenter()));
    NodeInfo added = newNode(now, like, tokens);
    return of(now, MetadataChange.BeginTransition.of(Transition.Kind.JOIN, added, false));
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
              now.nodes(), node, count, now.placement().allocationGoal(node.datacenter()));
    }
    return node.movedTo(rack == null ? node.rack() : rack, tokens);
  }

  public static OwnershipPlan replace(ClusterMetadata now, NodeInfo dead) {
    NodeInfo added = newNode(now, dead, dead.tokens());
    return of(
        now,
        MetadataChange.BeginTransition.of(List.of(new JoiningNode(added, dead.hostId(), true))));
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
        now.version(),
        "",
        nowhere.toString());
  }

  /**
   * The effects of the change.
   *
   * @param waitsFor the change that has to end first; null if there is none
   * @param seconds duration at the full allowed rate; null if the rate has no limit
   */
  public record Preview(
      @Nullable String waitsFor, List<Move> moves, @Nullable Long seconds, List<Share> nodes) {}

  /**
   * Rows of one keyspace that are copied from one node to another.
   *
   * @param ranges the first and the last token of each range
   */
  public record Move(
      String keyspace,
      String from,
      String to,
      double share,
      long bytes,
      List<List<String>> ranges) {}

  /** A node's share of the ring, before and after the change. */
  public record Share(String address, double owns, double ownsAfter) {}

  /**
   * Estimates the effects of the change.
   *
   * @param asked the node of {@code engine}
   * @param bytesPerSecond rate limit of each node; 0 for none
   * @param done called on any thread
   */
  public void preview(
      StorageEngine engine, UUID asked, long bytesPerSecond, Consumer<Preview> done) {
    Map<String, Double> bytesOfRing = new TreeMap<>();
    Countdown one =
        new Countdown(
            1,
            () -> {
              List<Move> moves = moves(bytesOfRing);
              done.accept(new Preview(waitsFor, moves, seconds(moves, bytesPerSecond), shares()));
            });
    for (KeyspaceMetadata keyspace : now.storedKeyspaces()) {
      double held = heldBy(asked, keyspace.name());
      for (TableMetadata table : held > 0 ? keyspace.tables().values() : List.<TableMetadata>of()) {
        one.add();
        engine
            .status()
            .tableStats(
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
    moves.forEach(move -> bytes.merge(move.to(), (double) move.bytes(), Double::sum));
    double most = bytes.values().stream().mapToDouble(each -> each).max().orElse(0);
    return (long) Math.ceil(most / bytesPerSecond);
  }

  private List<Move> moves(Map<String, Double> bytesOfRing) {
    record Route(String keyspace, String from, String to) {}
    Map<Route, List<Fetch>> routes = new LinkedHashMap<>();
    for (Fetch fetch : TransitionAdvice.fetches(begun, begun.transitions().getLast())) {
      for (NodeInfo source : fetch.sources()) {
        Route route = new Route(fetch.keyspace(), name(source.hostId()), name(fetch.receiver()));
        routes.computeIfAbsent(route, _ -> new ArrayList<>()).add(fetch);
      }
    }
    List<Move> moves = new ArrayList<>();
    routes.forEach((route, fetches) -> {
      double share = 0;
      List<List<String>> ranges = new ArrayList<>();
      for (Fetch fetch : fetches) {
        share += ((fetch.lastToken() - fetch.firstToken()) >>> 1) / 0x1.0p63;
        ranges.add(List.of(Long.toString(fetch.firstToken()), Long.toString(fetch.lastToken())));
      }
      long bytes = Math.round(share * bytesOfRing.getOrDefault(route.keyspace(), 0.0));
      moves.add(new Move(route.keyspace(), route.from(), route.to(), share, bytes, ranges));
    });
    return moves;
  }

  private String name(UUID hostId) {
    NodeInfo info = now.node(hostId);
    return info == null ? NEW_NODE_NAME : info.internode().toString();
  }

  private List<Share> shares() {
    Map<UUID, Double> before = now.ring().shares();
    Map<UUID, Double> after = begun.settled().ring().shares();
    return begun.members().stream()
        .map(NodeInfo::hostId)
        .map(id -> new Share(name(id), before.getOrDefault(id, 0.0), after.getOrDefault(id, 0.0)))
        .toList();
  }
}

package io.quorate.feed;

import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The nodes that a page asks, and those that it can do without (F6). Immutable; does no I/O.
 *
 * <p>Example: A, B and C store a range, and C is down. Each acknowledged write has an entry on A or
 * on B, so the two <em>cover</em> the range. If A has been replaced since the last covering page, a
 * write may have entries only on A and C. Then no page covers before C is back.
 */
final class Coverage {
  private final ClusterMetadata metadata;
  private final String keyspace;
  private final String datacenter;
  private final TokenRange tokens;
  private final SortedMap<UUID, NodeInfo> nodes = new TreeMap<>();

  /**
   * The ownership at one time.
   *
   * @param epoch its {@link ClusterMetadata#ownershipEpoch}
   * @param removed the number of nodes that had left the data centre
   * @param quorum the least number of replicas that acknowledge a write
   */
  record Owners(long epoch, int removed, int quorum) {}

  Coverage(ClusterMetadata metadata, String keyspace, FeedCursor.Origin origin) {
    this.metadata = metadata;
    this.keyspace = keyspace;
    this.datacenter = origin.datacenter();
    this.tokens = origin.tokens();
    Stream.concat(
            metadata.nodes().stream(),
            metadata.transitions().stream().flatMap(transition -> transition.nodes().stream()))
        .filter(node -> counts(node) && !node.isWitness())
        .forEach(node -> nodes.putIfAbsent(node.hostId(), node));
  }

  private boolean counts(NodeInfo node) {
    return datacenter.equals(ChangeFeeds.EVERYWHERE) || datacenter.equals(node.datacenter());
  }

  /** Returns all nodes that own rows or are about to. Former owners keep their entries. */
  Map<UUID, NodeInfo> nodes() {
    return nodes;
  }

  /** Returns the level of all reads of the feed. */
  ConsistencyLevel level() {
    return datacenter.equals(ChangeFeeds.EVERYWHERE)
        ? ConsistencyLevel.QUORUM
        : ConsistencyLevel.LOCAL_QUORUM;
  }

  RequestQuorum quorum(long token) {
    return RequestQuorum.ofRead(metadata, keyspace, token, level(), datacenter);
  }

  Owners owners() {
    int quorum = quorumOf(metadata.replicas(keyspace, tokens.first()));
    List<NodeInfo> others = metadata.placement().otherReplicas(keyspace, tokens.first());
    return new Owners(
        metadata.ownershipEpoch(),
        metadata.feeds().removedIn(datacenter),
        others.isEmpty() ? quorum : Math.min(quorum, quorumOf(others)));
  }

  private int quorumOf(List<NodeInfo> replicas) {
    return (int) replicas.stream().filter(this::counts).count() / 2 + 1;
  }

  /** Returns the error for a client if some range has no quorum among the present nodes. */
  Optional<RequestFailure> unavailable(Predicate<UUID> isPresent) {
    boolean areAllPresent = nodes.keySet().stream().allMatch(isPresent);
    for (TokenRange range : metadata.placement().ranges(tokens)) {
      Optional<RequestFailure> unavailable =
          quorum(range.first()).unavailable(node -> isPresent.test(node.hostId()));
      if (unavailable.isPresent() || areAllPresent) {
        return unavailable;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether each write since the last covering page has an entry on a present node, if a
   * quorum has acknowledged it.
   */
  boolean covers(Owners covered, Predicate<UUID> isPresent) {
    Owners now = owners();
    if (covered.epoch == now.epoch) {
      return unavailable(isPresent).isEmpty();
    }
    // The first condition also holds if the former owners are not known.
    long missing = nodes.keySet().stream().filter(isPresent.negate()).count();
    int removed = now.removed - covered.removed;
    return missing + removed < Math.min(covered.quorum, now.quorum)
        || metadata.allReplicasSince(
            covered.epoch, keyspace, tokens, replicas -> isInEachQuorum(replicas, isPresent));
  }

  /** Returns whether each quorum of some replicas has a present node. */
  private boolean isInEachQuorum(List<NodeInfo> replicas, Predicate<UUID> isPresent) {
    int absent = 0;
    for (NodeInfo replica : replicas) {
      UUID id = replica.hostId();
      absent += counts(replica) && !(nodes.containsKey(id) && isPresent.test(id)) ? 1 : 0;
    }
    return absent == 0 || absent < quorumOf(replicas);
  }
}

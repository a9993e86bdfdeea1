package io.quorate.node.identity;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Hello;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The clusters of the nodes that this node has met. A cluster is formed once, but nodes that have
 * lost their disks look like the first nodes of a new one. So they listen for an existing cluster
 * before they form one ({@link #member}), and give way to one that calls too late ({@link
 * #claimedBy}).
 *
 * <p>Safe for concurrent use.
 */
public final class OtherClusters {
  /** Far more than a cluster has nodes. */
  private static final int MAX_NODES = 8_192;

  /** The alert ends when the other cluster has been silent for this long. */
  private static final long REPORTED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Stranger(Endpoint address, long metNanos) {}

  private final NodeCore node;
  private final boolean isFirstStart;
  private final StoredRefusal refusal;

  /** The cluster ID that each node has shown. Never iterated. */
  private final Map<UUID, UUID> clusterIds = new ConcurrentHashMap<>();

  private volatile @Nullable Endpoint member;
  private volatile @Nullable Stranger stranger;

  OtherClusters(NodeCore node, boolean isFirstStart, StoredRefusal refusal) {
    this.isFirstStart = isFirstStart;
    this.node = node;
    this.refusal = refusal;
  }

  /** Notes the cluster of a node that has sent a hello, or has answered one. */
  void met(Endpoint peer, Hello ids) {
    UUID shown = ids.clusterId();
    if (shown == null) {
      return;
    } else if (clusterIds.size() >= MAX_NODES) {
      clusterIds.clear();
    }
    clusterIds.put(ids.sender(), shown);
    UUID own = node.ring().ordered().clusterId();
    if (own == null) {
      member = peer;
    } else if (!own.equals(shown)) {
      stranger = new Stranger(peer, node.clock().nanos());
    }
  }

  /** Returns a member of a cluster that this node has met before it had one; null for none. */
  public @Nullable Endpoint member() {
    return member;
  }

  /** Returns whether another node has yet to show the ID of this node's cluster. */
  public boolean isUnproven(@Nullable UUID hostId) {
    UUID own = node.ring().ordered().clusterId();
    return own != null && (hostId == null || !own.equals(clusterIds.get(hostId)));
  }

  /**
   * Handles the hello of another cluster. This node stops if its own cluster was only a guess, and
   * the peer asks for a member here. A peer whose members have moved finds this node only as its
   * seed. That may be a wrong seed, so it counts only against a cluster that this start has formed,
   * and not if the peer is alone itself.
   *
   * <p>Containers reuse addresses, and unrelated clusters share the default name. With that name, a
   * hello is too little reason to stop a cluster that has tables.
   */
  void claimedBy(Endpoint peer, Hello hello) {
    ClusterMetadata own = node.ring().ordered();
    boolean isGuess =
        own.members().stream().map(each -> each.hostId()).toList().equals(List.of(node.hostId()))
            && own.removed().isEmpty()
            && node.config().metadataRing().permitFile() == null
            && !(own.hasTables()
                && node.config().clusterName().equals(NodeConfig.DEFAULT_CLUSTER_NAME));
    if (isGuess && (hello.addressee() != null || (isFirstStart && hello.nodes() > 1))) {
      refusal.refuse(
          "this node has formed a cluster of its own, but "
              + peer.brief()
              + " expects a member of another cluster here. If this node had lost its data, move "
              + node.config().dataDirectory()
              + " away, and start it with replace_node while the other nodes run. To keep this"
              + " node's cluster instead, stop the other one for good, create the file "
              + refusal.pathOf(StoredRefusal.CONSENT_FILE)
              + " and start again");
    }
  }

  /**
   * Gossips with a peer that has expected another node at this address. So a first node that has
   * lost its disk finds its cluster. Any other new node waits for its seeds, because the peer may
   * belong to another cluster.
   */
  void mistakenBy(Endpoint peer) {
    node.shard()
        .execute(() -> {
          boolean isMet =
              node.membership().members().stream()
                  .anyMatch(each -> each.endpoint().equals(peer) && node.isAlive(each.hostId()));
          boolean isFirstNode =
              node.config().metadataRing().voters().equals(List.of(node.self().internode()));
          if (!isMet && (isFirstNode || node.metadata().clusterId() != null)) {
            node.membership().greet(peer);
          }
        });
  }

  List<Problem> problems() {
    Stranger last = stranger;
    return last == null || node.clock().nanos() - last.metNanos() > REPORTED_NANOS
        ? List.of()
        : List.of(
            Alert.SECOND_CLUSTER.because(
                last.address().brief() + " belongs to another cluster with the same name"));
  }
}

package io.quorate.node.core;

import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.config.NodeConfig;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The addresses whose requests this node answers: nodes in the metadata, configured seeds and
 * voters, and addresses that have gossiped with this node. Joining nodes gossip before they send
 * anything else.
 *
 * <p>Safe for concurrent use. Checked for each message; nodes in the metadata are found without a
 * lock.
 */
final class KnownAddresses implements Predicate<NodeAddress> {
  /** Limit of addresses that are known only by gossip. */
  private static final int MAX_INTRODUCED = 1_000;

  private final Set<Endpoint> configured;
  private volatile Set<UUID> hostIds = Set.of();

  /** The {@linkplain #key keys} of nodes known by gossip, oldest first. Guarded by itself. */
  private final Set<Object> introduced = new LinkedHashSet<>();

  KnownAddresses(NodeConfig config) {
    Set<Endpoint> all = new TreeSet<>(config.seeds());
    all.addAll(config.metadataRing().voters());
    all.add(config.internode());
    configured = Set.copyOf(all);
  }

  void metadataChanged(ClusterMetadata metadata) {
    hostIds = metadata.members().stream().map(NodeInfo::hostId).collect(Collectors.toSet());
  }

  /** Returns whether a sender is a node in the metadata. */
  boolean isNode(NodeAddress sender) {
    return sender.hostId() != null && hostIds.contains(sender.hostId());
  }

  /**
   * Records an address that has gossiped with this node, even if it is in the metadata: if the node
   * is removed while it is down, it will ask for the reason when it is back, and needs an answer.
   */
  void addIntroduced(NodeAddress from) {
    synchronized (introduced) {
      if (introduced.add(key(from)) && introduced.size() > MAX_INTRODUCED) {
        Iterator<Object> oldest = introduced.iterator();
        oldest.next();
        oldest.remove();
      }
    }
  }

  @Override
  public boolean test(@Nullable NodeAddress address) {
    if (address == null) {
      return false;
    }
    if (isNode(address) || configured.contains(address.endpoint())) {
      return true;
    }
    synchronized (introduced) {
      return introduced.contains(key(address));
    }
  }

  /** A relayed request names only the host ID of its coordinator. */
  private static Object key(NodeAddress node) {
    UUID hostId = node.hostId();
    return hostId == null ? node.endpoint() : hostId;
  }
}

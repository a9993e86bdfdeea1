package io.quorate.node.core;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.config.NodeConfig;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The addresses whose requests this node answers: nodes in the metadata, configured seeds and
 * voters, and addresses that have gossiped with this node. Joining nodes, and nodes with a new
 * address, gossip before they send anything else.
 *
 * <p>Safe for concurrent use. Checked for each message; nodes in the metadata are found without a
 * lock.
 */
final class KnownAddresses implements Predicate<Endpoint> {
  /** Limit of addresses that are known only by gossip. */
  private static final int MAX_INTRODUCED = 1_000;

  private final Set<Endpoint> configured;
  private volatile Set<Endpoint> nodes = Set.of();

  /** Addresses known by gossip, oldest first. Guarded by itself. */
  private final Set<Endpoint> introduced = new LinkedHashSet<>();

  KnownAddresses(NodeConfig config) {
    Set<Endpoint> all = new TreeSet<>(config.seeds());
    all.addAll(config.metadataVoters());
    all.add(config.internode());
    configured = Set.copyOf(all);
  }

  void metadataChanged(ClusterMetadata metadata) {
    nodes = metadata.members().stream().map(NodeInfo::internode).collect(Collectors.toSet());
  }

  /** Returns whether a node in the metadata has this address. */
  boolean isNode(Endpoint address) {
    return nodes.contains(address);
  }

  /**
   * Records an address that has gossiped with this node, even if it is in the metadata: if the node
   * is removed while it is down, it will ask for the reason when it is back, and needs an answer.
   */
  void addIntroduced(Endpoint from) {
    if (configured.contains(from)) {
      return;
    }
    synchronized (introduced) {
      if (introduced.add(from) && introduced.size() > MAX_INTRODUCED) {
        Iterator<Endpoint> oldest = introduced.iterator();
        oldest.next();
        oldest.remove();
      }
    }
  }

  @Override
  public boolean test(@Nullable Endpoint address) {
    if (address == null) {
      return false;
    }
    if (nodes.contains(address) || configured.contains(address)) {
      return true;
    }
    synchronized (introduced) {
      return introduced.contains(address);
    }
  }
}

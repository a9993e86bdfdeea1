package io.quorate.coordinator.internode;

import io.quorate.environment.NodeAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The addresses from which this node has received requests lately. A repair round learns from them
 * whether an absent node may have written rows.
 *
 * <p>Safe for concurrent use. A known address takes one lookup, and no lock.
 */
public final class RequestSenders {
  /** More than a cluster has nodes. So a full set has a foreign address, which suffices. */
  private static final int MAX_ADDRESSES = 20_000;

  private final Set<NodeAddress> addresses = ConcurrentHashMap.newKeySet();

  void add(NodeAddress sender) {
    if (!addresses.contains(sender) && addresses.size() < MAX_ADDRESSES) {
      addresses.add(sender);
    }
  }

  /** Returns the senders since the last call. */
  public Set<NodeAddress> take() {
    Set<NodeAddress> taken = new HashSet<>(addresses);
    addresses.removeAll(taken);
    return taken;
  }
}

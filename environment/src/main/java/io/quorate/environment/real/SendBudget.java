package io.quorate.environment.real;

import io.quorate.environment.Endpoint;
import io.quorate.environment.MemoryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The memory for the unsent messages of one class of traffic. The connections of all shards to a
 * peer share one account. So a peer that hangs holds at most half of the memory, however many
 * shards send to it. Safe for concurrent use.
 */
final class SendBudget {
  private record Shared(MemoryBudget.Account account, int connections) {}

  private final MemoryBudget memory;
  private final Map<Endpoint, Shared> byPeer = new HashMap<>();

  SendBudget(long totalBytes) {
    this.memory = new MemoryBudget(totalBytes);
  }

  /** Returns the account for a new connection. */
  synchronized MemoryBudget.Account join(Endpoint peer) {
    Shared known = byPeer.getOrDefault(peer, new Shared(memory.open(), 0));
    byPeer.put(peer, new Shared(known.account(), known.connections() + 1));
    return known.account();
  }

  /** Forgets the account of a peer when its last connection has left. */
  synchronized void leave(Endpoint peer) {
    Shared known = Objects.requireNonNull(byPeer.remove(peer));
    if (known.connections() > 1) {
      byPeer.put(peer, new Shared(known.account(), known.connections() - 1));
    }
  }
}

package io.quorate.node.clients;

import io.quorate.environment.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The clients that an operator has locked out of this node for a while. Closing their connections
 * is not enough, because drivers reconnect at once. A restart of the node lifts all blocks.
 *
 * <p>Safe for concurrent use. Only logins consult it.
 */
public final class ClientBlocks {
  static final int MAX_BLOCKS = 100;
  private static final long MAX_SECONDS = TimeUnit.DAYS.toSeconds(1);

  private final Clock clock;
  private final Map<ClientFilter, Long> untilNanos = new LinkedHashMap<>();

  /** A block that is in force. */
  public record BlockedClients(ClientFilter clients, long remainingSeconds) {}

  ClientBlocks(Clock clock) {
    this.clock = clock;
  }

  /**
   * Refuses the logins of some clients. Replaces a block with the same filter.
   *
   * @throws IllegalArgumentException if the block is too long, or there are too many
   */
  public synchronized void add(ClientFilter clients, long seconds) {
    checkDuration(seconds);
    if (all().size() >= MAX_BLOCKS && !untilNanos.containsKey(clients)) {
      throw new IllegalArgumentException(
          MAX_BLOCKS
              + " blocks are in force already; lift some with 'nodetool disconnect --unblock'");
    }
    untilNanos.put(clients, clock.nanos() + TimeUnit.SECONDS.toNanos(seconds));
  }

  /**
   * @throws IllegalArgumentException if no block may last so long
   */
  public static void checkDuration(long seconds) {
    if (seconds > MAX_SECONDS) {
      throw new IllegalArgumentException("a block lasts at most a day");
    }
  }

  /** Lifts the blocks whose filters have all parts of this one. Returns their number. */
  public synchronized int lift(ClientFilter clients) {
    int before = all().size();
    untilNanos.keySet().removeIf(clients::includes);
    return before - untilNanos.size();
  }

  public synchronized List<BlockedClients> all() {
    long now = clock.nanos();
    untilNanos.values().removeIf(until -> until - now <= 0);
    return untilNanos.entrySet().stream()
        .map(each ->
            new BlockedClients(each.getKey(), Math.ceilDiv(each.getValue() - now, 1_000_000_000)))
        .toList();
  }

  /** Returns the time for which a client is still blocked; 0 if it may connect. */
  long remainingSeconds(ClientIdentity client) {
    return all().stream()
        .filter(block -> block.clients.matches(client))
        .mapToLong(BlockedClients::remainingSeconds)
        .max()
        .orElse(0);
  }
}

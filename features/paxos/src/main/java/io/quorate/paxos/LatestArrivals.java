package io.quorate.paxos;

import io.quorate.environment.Shard;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The forwarded statements that have lately arrived at this node. There is one set for each shard,
 * and its size follows the heap. The ID of a statement chooses the set. So the statements of a hot
 * partition use all sets, and are remembered for long enough even if each set is small.
 *
 * <p>Safe for concurrent use: each set is its own lock.
 */
final class LatestArrivals {
  /** An arrival takes about 100 bytes. */
  private static final int MAX_PER_SHARD = 1 << 14;

  private final List<LinkedHashSet<Arrival>> sets;
  private final int maxPerSet;

  /**
   * @param message the ID of a message with the statement; null stands for any such message
   */
  private record Arrival(UUID statement, @Nullable Long message) {}

  LatestArrivals(List<Shard> shards) {
    this.sets = shards.stream().map(_ -> new LinkedHashSet<Arrival>()).toList();
    this.maxPerSet = shards.getFirst().scaled(MAX_PER_SHARD);
  }

  /**
   * Returns false for the second copy of a message, which gets no answer (rule P10). Otherwise one
   * copy could be refused while the other one is applied.
   */
  boolean isFirst(UUID statement, boolean isRepetition, long message) {
    LinkedHashSet<Arrival> latest = sets.get(Math.floorMod(statement.hashCode(), sets.size()));
    synchronized (latest) {
      while (latest.size() > maxPerSet) {
        latest.removeFirst();
      }
      boolean isNewStatement = latest.add(new Arrival(statement, null));
      // A statement that is sent again comes in a new message, which needs its own answer.
      return isRepetition ? latest.add(new Arrival(statement, message)) : isNewStatement;
    }
  }
}

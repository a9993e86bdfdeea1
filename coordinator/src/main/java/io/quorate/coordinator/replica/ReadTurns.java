package io.quorate.coordinator.replica;

import io.quorate.environment.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets the large reads of one partition take turns with the other work of a shard. A thousand reads
 * of 4 MB can arrive within a millisecond, and would otherwise block the shard for seconds.
 *
 * <p>A turn is over when large results have reached {@link #TURN_BYTES}. Then the reads of their
 * partitions wait until the shard has served its sockets and its other tasks. Reads of all other
 * partitions run at once. Owned by its shard.
 */
final class ReadTurns {
  static final int TURN_BYTES = 1 << 20;

  /** Limit for the expected results of all waiting reads. They are about a second of work. */
  static final int MAX_WAITING_BYTES = 256 << 20;

  /** A waiting read counts as at least this size, which limits the number of such reads. */
  private static final int LEAST_BYTES = 64 << 10;

  private final Shard shard;

  /** The size of the last large result of each partition in this turn, by token. */
  private final Map<Long, Long> resultBytes = new HashMap<>();

  private long turnBytes;
  private List<Runnable> waiting = new ArrayList<>();
  private long waitingBytes;

  ReadTurns(Shard shard) {
    this.shard = shard;
  }

  /** Returns whether a read of a partition must wait for the next turn. */
  boolean mustWait(long token) {
    return turnBytes >= TURN_BYTES && resultBytes.containsKey(token);
  }

  /** Tries a read again in the next turn. Returns false instead if too many reads wait. */
  boolean await(long token, Runnable read) {
    if (waitingBytes >= MAX_WAITING_BYTES) {
      return false;
    }
    waitingBytes += Math.max(LEAST_BYTES, resultBytes.getOrDefault(token, 0L));
    waiting.add(read);
    return true;
  }

  /** Counts the result of a read. */
  void served(long token, long bytes) {
    if (bytes < LocalReplica.LARGE_BYTES) {
      return;
    }
    if (turnBytes < TURN_BYTES && turnBytes + bytes >= TURN_BYTES) {
      // The shard reads its sockets before it runs a timer, but not before it runs a task.
      shard.schedule(0, this::nextTurn);
    }
    turnBytes += bytes;
    resultBytes.put(token, bytes);
  }

  private void nextTurn() {
    List<Runnable> reads = waiting;
    waiting = new ArrayList<>();
    waitingBytes = 0;
    turnBytes = 0;
    resultBytes.clear();
    reads.forEach(Runnable::run);
  }
}

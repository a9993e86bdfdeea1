package io.quorate.coordinator.counter;

import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.protocol.ConsistencyLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Adds to counters, as the leader that a coordinator has chosen among the replicas.
 *
 * <p>A counter is stored as several cells, its <em>parts</em>. Each part has one writer: a replica.
 * The writer keeps the total of its own increments there. The value of the counter is the sum of
 * all parts. Example with replicas A, B and C, where A leads the first two increments and B leads
 * the third:
 *
 * <pre>
 *                       part of A   part of B   value
 *   A adds 5                    5                   5
 *   A adds 2                    7                   7
 *   B adds 1                    7           1       8
 * </pre>
 *
 * <p>The other replicas receive the new total of the part, and not the amount. So a message that
 * arrives twice, a hint, or a read repair changes nothing: the total with the greater timestamp
 * wins.
 *
 * <p>In a new term ({@link CounterTerms}), the node may have an older total than other replicas,
 * because it has lost or deleted rows. If it continued from there, its next total would replace a
 * later one. That total may exist only in a hint, where no read finds it. So each term has new
 * parts.
 *
 * <p>{@link CounterQueue} has the steps of an increment. Safe for use from every shard. The state
 * of a partition belongs to the shard that owns its token.
 */
final class CounterLeader {
  private final Shards shards;
  private final Writer writer;
  private final List<Map<QueueKey, CounterQueue>> lanes = new ArrayList<>();

  private record QueueKey(ByteBuffer partition, ConsistencyLevel level) {}

  /** The services of the node that increments use. */
  record Writer(CounterTerms terms, ClusterClock clock, Replicas replicas) {}

  /**
   * An increment of counters of one partition.
   *
   * @param epoch of the metadata with which the coordinator has planned it
   * @param answer a failure without effect means that nothing was added, and never will be
   */
  record Increment(
      CounterUpdate update,
      ConsistencyLevel level,
      long epoch,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer) {}

  CounterLeader(Shards shards, Writer writer) {
    this.shards = shards;
    this.writer = writer;
    shards.all().forEach(shard -> lanes.add(new HashMap<>()));
  }

  /** Adds to counters. The answer arrives on any shard. */
  void add(
      ForwardedIncrement request,
      long epoch,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer) {
    CounterUpdate update = request.update();
    Shard owner = shards.owner(update.mutation().token());
    owner.execute(() -> {
      long endNanos = TimeoutWheel.delegatedDeadline(deadlineNanos, writer.replicas().nowNanos());
      queueOf(owner, update, request.level())
          .add(new Increment(update, request.level(), epoch, endNanos, answer));
    });
  }

  private CounterQueue queueOf(Shard owner, CounterUpdate update, ConsistencyLevel level) {
    Map<QueueKey, CounterQueue> queues = lanes.get(owner.index());
    UUID table = update.mutation().tableId();
    return queues.computeIfAbsent(
        new QueueKey(update.partition(), level),
        key -> new CounterQueue(writer, owner, table, () -> queues.remove(key)));
  }
}

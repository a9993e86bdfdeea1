package io.quorate.coordinator.quorum;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.table.WriteThrottle;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The waits that replicas impose on writes while they are behind, as their last acknowledgements
 * have named them. With these, a coordinator slows its clients down for all healthy replicas, and
 * not only for the fastest quorum.
 *
 * <p>Example: C merges more slowly than A and B, and has named a wait of 40 ms. A and B acknowledge
 * a write at QUORUM after 1 ms, and the client gets its answer after 40 ms. Nobody waits for the
 * answer of C. If C pauses, its wait runs out, and is not renewed.
 *
 * <p>Safe for use from every shard.
 */
public final class ReplicaWaits {
  /** Limits the effect of a wrong figure. */
  private static final long MOST_NANOS = 4 * WriteThrottle.LONGEST_NANOS;

  private final Replicas replicas;
  private final Map<Key, Long> untilNanos = new ConcurrentHashMap<>();
  private volatile long sweptNanos;

  private record Key(UUID node, UUID table, WriteClass writer) {}

  /** A partition that a request writes. */
  public record Written(TableMetadata table, long token) {}

  ReplicaWaits(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Records the wait that an acknowledgement names. */
  public void note(NodeInfo replica, UUID table, WriteClass writer, long waitNanos) {
    untilNanos.put(
        new Key(replica.hostId(), table, writer),
        replicas.nowNanos() + Math.min(waitNanos, MOST_NANOS));
  }

  /** A replica that is far behind sends no acknowledgements, but must still set the pace. */
  public void noteRefusal(NodeInfo replica, UUID table, WriteClass writer) {
    untilNanos.merge(
        new Key(replica.hostId(), table, writer),
        replicas.nowNanos() + WriteThrottle.LONGEST_NANOS,
        Math::max);
  }

  /** Returns true in the usual case that no replica is behind. Allocates nothing. */
  public boolean isEmpty() {
    return untilNanos.isEmpty() && !replicas.local().engine().writePacer().isPacing();
  }

  /**
   * Starts a request, and holds its success back until the waits of its replicas have passed.
   * Refuses it instead if it needs a replica that is far behind. Each replica would refuse other
   * writes, which would all come back as hints.
   *
   * @param level decides which replicas are needed
   */
  public <T> void pace(
      List<Written> partitions,
      ConsistencyLevel level,
      RequestContext context,
      Callback<T, RequestFailure> answer,
      Consumer<Callback<T, RequestFailure>> request) {
    long now = replicas.nowNanos();
    ClusterMetadata metadata = replicas.ring().metadata();
    for (Written each : partitions) {
      String keyspace = each.table.keyspace();
      ToLongFunction<NodeInfo> waits =
          node -> waitNanos(node, each.table.id(), WriteClass.ofClient(context.isBatch()), now);
      RequestQuorum quorum =
          RequestQuorum.ofWrite(metadata, keyspace, each.token, level, replicas.localDatacenter());
      Predicate<NodeInfo> hasRoom = node -> waits.applyAsLong(node) <= WriteThrottle.LONGEST_NANOS;
      if (quorum.unavailable(hasRoom.and(replicas::isAlive)).isPresent()
          && quorum.unavailable(replicas::isAlive).isEmpty()) {
        answer.failed(
            RequestFailure.overloaded(
                "Compaction cannot keep up with the writes to "
                    + each.table
                    + ": write more slowly, or add nodes"));
        return;
      }
    }
    request.accept(hold(partitions, level, context, answer));
  }

  /** Returns an answer whose success is held back, as by {@link #pace}. Refuses nothing. */
  public <T> Callback<T, RequestFailure> hold(
      List<Written> partitions,
      ConsistencyLevel level,
      RequestContext context,
      Callback<T, RequestFailure> answer) {
    long now = replicas.nowNanos();
    if (Math.abs(now - sweptNanos) > MOST_NANOS) {
      sweptNanos = now;
      untilNanos.values().removeIf(until -> until - now <= 0);
    }
    WriteClass writer = WriteClass.ofClient(context.isBatch());
    long longestNanos = 0;
    for (Written each : partitions) {
      for (NodeInfo replica :
          replicas.ring().metadata().replicas(each.table.keyspace(), each.token)) {
        if (setsPace(replica, level)) {
          longestNanos = Math.max(longestNanos, waitNanos(replica, each.table.id(), writer, now));
        }
      }
    }
    long mostNanos = Math.min(WriteThrottle.LONGEST_NANOS, (context.deadlineNanos() - now) / 2);
    return longestNanos == 0 ? answer : new Held<>(now + Math.min(longestNanos, mostNanos), answer);
  }

  private long waitNanos(NodeInfo replica, UUID table, WriteClass writer, long nowNanos) {
    if (replicas.isLocal(replica)) {
      return replicas.local().waitNanos(table, writer);
    }
    long nanos =
        untilNanos.getOrDefault(new Key(replica.hostId(), table, writer), nowNanos) - nowNanos;
    // Acceptors name only the wait of interactive clients, which is the shorter one.
    return writer == WriteClass.BATCH
        ? Math.max(nanos, waitNanos(replica, table, WriteClass.INTERACTIVE, nowNanos))
        : nanos;
  }

  /** Other data centres count only for clients that depend on them anyway. */
  private boolean setsPace(NodeInfo replica, ConsistencyLevel level) {
    boolean isGlobal = level == ConsistencyLevel.QUORUM || level == ConsistencyLevel.EACH_QUORUM;
    return (isGlobal || replica.datacenter().equals(replicas.localDatacenter()))
        && !replicas.internode().peers().isSlow(replica);
  }

  /** An answer that is given no earlier than some time, unless it is an error. */
  private final class Held<T> extends TimeoutWheel.Entry implements Callback<T, RequestFailure> {
    private final long dueNanos;
    private final Callback<T, RequestFailure> answer;
    private Runnable give = () -> {};

    Held(long dueNanos, Callback<T, RequestFailure> answer) {
      this.dueNanos = dueNanos;
      this.answer = answer;
    }

    @Override
    public void succeeded(T value) {
      if (dueNanos - replicas.nowNanos() <= 0) {
        answer.succeeded(value);
      } else {
        give = () -> answer.succeeded(value);
        replicas.internode().speculations().enter(this, dueNanos);
      }
    }

    @Override
    public void timedOut() {
      give.run();
    }

    @Override
    public void failed(RequestFailure failure) {
      answer.failed(failure);
    }
  }
}

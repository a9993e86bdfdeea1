package io.quorate.coordinator.quorum;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.table.WriteThrottle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The waits that replicas impose on writes while they are behind, as their last acknowledgements
 * have named them. A coordinator holds its client until the waits of as many replicas have passed
 * as the level needs.
 *
 * <p>Example: A, B and C have named waits of 0, 10 and 400 ms. A write at ONE is not held, and one
 * at QUORUM is held for 10 ms. C protects itself by refusing writes, and gets hints. Only batch
 * work waits for all live replicas.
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

  private record Wait(NodeInfo replica, long nanos) {}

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

  /** A replica that is far behind sends no acknowledgements, but still has a wait. */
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
      longestNanos = Math.max(longestNanos, neededNanos(each, level, writer, now));
    }
    return longestNanos == 0 ? answer : new Held<>(longestNanos, context.deadlineNanos(), answer);
  }

  /** Runs a task after a wait, but well before a deadline. */
  public void after(long waitNanos, long deadlineNanos, Runnable task) {
    new Held<Done>(waitNanos, deadlineNanos, Callback.ended(task)).succeeded(Done.DONE);
  }

  /** Returns the rest of a replica's wait; at most 0 if it has none. */
  public long waitNanos(NodeInfo replica, UUID table, WriteClass writer, long nowNanos) {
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

  /** Returns the wait after which enough live replicas of a partition are ready for the level. */
  private long neededNanos(
      Written partition, ConsistencyLevel level, WriteClass writer, long nowNanos) {
    String datacenter = replicas.localDatacenter();
    TableMetadata table = partition.table;
    RequestQuorum quorum =
        RequestQuorum.ofWrite(
            replicas.ring().metadata(), table.keyspace(), partition.token, level, datacenter);
    List<Wait> waits = new ArrayList<>();
    for (NodeInfo replica : quorum.targets()) {
      if (replicas.canAnswer(replica, quorum)) {
        waits.add(new Wait(replica, waitNanos(replica, table.id(), writer, nowNanos)));
      }
    }
    waits.sort(Comparator.comparingLong(Wait::nanos));
    boolean isGlobal = level == ConsistencyLevel.QUORUM || level == ConsistencyLevel.EACH_QUORUM;
    long nanos = 0;
    for (Wait each : waits) {
      boolean holdsBatch =
          writer == WriteClass.BATCH && (isGlobal || each.replica.datacenter().equals(datacenter));
      if (quorum.answered(each.replica) || holdsBatch) {
        nanos = each.nanos;
      }
    }
    return nanos;
  }

  /** An answer that is given no earlier than some time, unless it is an error. */
  private final class Held<T> extends TimeoutWheel.Entry implements Callback<T, RequestFailure> {
    private final long dueNanos;
    private final Callback<T, RequestFailure> answer;
    private Runnable give = () -> {};

    Held(long waitNanos, long deadlineNanos, Callback<T, RequestFailure> answer) {
      long now = replicas.nowNanos();
      long mostNanos = Math.min(WriteThrottle.LONGEST_NANOS, (deadlineNanos - now) / 2);
      this.dueNanos = now + Math.min(waitNanos, mostNanos);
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

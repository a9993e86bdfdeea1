package io.quorate.coordinator.quorum;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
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

  /** Records the wait that an acknowledgement names. The writer of an acceptor is URGENT. */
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
    WriteClass writer = WriteClass.ofClient(context.isBatch());
    ClusterMetadata metadata = replicas.ring().metadata();
    for (Written each : partitions) {
      String keyspace = each.table.keyspace();
      RequestQuorum quorum =
          RequestQuorum.ofWrite(metadata, keyspace, each.token, level, replicas.localDatacenter());
      Predicate<NodeInfo> hasRoom =
          node -> waitNanos(node, each.table.id(), writer, level) <= WriteThrottle.LONGEST_NANOS;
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
    ClusterMetadata metadata = replicas.ring().metadata();
    ToLongFunction<Written> needed = each -> neededNanos(metadata, each, level, writer);
    long knownNanos = partitions.stream().mapToLong(needed).reduce(0, Math::max);
    return answer.onSuccess(value -> {
      // The answers to this request name newer waits, and no acceptor delays its answer itself.
      long waitNanos = partitions.stream().mapToLong(needed).reduce(knownNanos, Math::max);
      after(now, waitNanos, context.deadlineNanos(), () -> answer.succeeded(value));
    });
  }

  /** Runs a task after a wait, but well before a deadline. */
  public void after(long waitNanos, long deadlineNanos, Runnable task) {
    after(replicas.nowNanos(), waitNanos, deadlineNanos, task);
  }

  private void after(long beganNanos, long waitNanos, long deadlineNanos, Runnable task) {
    long mostNanos = Math.min(WriteThrottle.LONGEST_NANOS, (deadlineNanos - beganNanos) / 2);
    long dueNanos = beganNanos + Math.min(waitNanos, mostNanos);
    if (dueNanos - replicas.nowNanos() <= 0) {
      task.run();
    } else {
      replicas.internode().speculations().enter(new Held(task), dueNanos);
    }
  }

  /** Returns the rest of a replica's wait; at most 0 if it has none. */
  public long waitNanos(NodeInfo replica, UUID table, WriteClass writer) {
    if (replicas.isLocal(replica)) {
      return replicas.local().waitNanos(table, writer);
    }
    long nanos = notedNanos(replica, table, WriteClass.INTERACTIVE); // batch work waits no less
    return writer == WriteClass.BATCH ? Math.max(nanos, notedNanos(replica, table, writer)) : nanos;
  }

  /** The waits of acceptors include their registers, so they hold no plain write. */
  private long waitNanos(NodeInfo replica, UUID table, WriteClass writer, ConsistencyLevel level) {
    long nanos = level.isSerial() ? notedNanos(replica, table, WriteClass.URGENT) : 0;
    return Math.max(nanos, waitNanos(replica, table, writer));
  }

  private long notedNanos(NodeInfo replica, UUID table, WriteClass writer) {
    Long until = untilNanos.get(new Key(replica.hostId(), table, writer));
    return until == null ? 0 : until - replicas.nowNanos();
  }

  /** Returns the wait after which enough live replicas of a partition are ready for the level. */
  private long neededNanos(
      ClusterMetadata metadata, Written partition, ConsistencyLevel level, WriteClass writer) {
    String datacenter = replicas.localDatacenter();
    TableMetadata table = partition.table;
    RequestQuorum quorum =
        RequestQuorum.ofWrite(metadata, table.keyspace(), partition.token, level, datacenter);
    List<Wait> waits = new ArrayList<>();
    for (NodeInfo replica : quorum.targets()) {
      if (replicas.canAnswer(replica, quorum)) {
        waits.add(new Wait(replica, waitNanos(replica, table.id(), writer, level)));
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

  private static final class Held extends TimeoutWheel.Entry {
    private final Runnable task;

    Held(Runnable task) {
      this.task = task;
    }

    @Override
    public void timedOut() {
      task.run();
    }
  }
}

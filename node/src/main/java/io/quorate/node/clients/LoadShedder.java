package io.quorate.node.clients;

import io.quorate.cql.request.RequestKind;
import io.quorate.environment.Clock;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.environment.WorkloadId;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests in flight while this node has more of them than it can answer soon. Further
 * requests wait in their connections, before their time limits begin. If the excess lasts, they are
 * refused ({@link RequestBacklog}). Otherwise the node would work on requests whose clients have
 * given up.
 *
 * <p>A shard looks at its load with a timer, which runs late when the shard has much to do. A
 * window of {@link #WINDOW_NANOS} counts as busy when the timer was late in it on average. The node
 * is overloaded after {@link #OVERLOADED_WINDOWS} busy windows in a row, which is more than one
 * pause of the JVM causes. Then each shard takes only as many requests as it answers within {@link
 * #TARGET_NANOS} at the rate of its last busy windows. By Little's law, a request that is taken is
 * answered after that time on average.
 *
 * <p>While a shard has few requests in flight, none of them has to wait. Then the shard looks only
 * once per window, because each probe may wake it up. After a busy window it looks often again,
 * because a single look that is late says little.
 *
 * <p>Example: a shard answers 10,000 requests a second, and clients send 20,000. The requests in
 * flight grow until the timer is late. Now the shard takes 1,000 at once, the most that it answers
 * in 100 ms. The other requests wait for their turn, or are refused.
 *
 * <p>A refusal costs a good part of a small request, because each message is received and sent by a
 * system call. So a connection that had a request refused rests: it is read again after {@link
 * #REST_NANOS}, and then all that has arrived is received, and refused or taken, at once.
 *
 * <p>A transaction over several partitions counts as many requests. If its steps are slow, other
 * nodes take its coordinator for dead and recover it, which is still more work.
 *
 * <p>The workloads divide the limit equally. One that has less than its share in flight does not
 * wait. Batch work waits first: from half the limit on, it keeps only a small share.
 *
 * <p>A hot partition has a limit of its own ({@link PartitionLimit}). Only a few of its requests
 * count as in flight here, so it delays no requests for other partitions.
 *
 * <p>A node that waits, for a disk or for another node, is not overloaded: its timers are on time.
 * Then only their memory limits the requests in flight.
 */
final class LoadShedder {
  private static final long PROBE_INTERVAL_NANOS = 10_000_000;
  private static final long WINDOW_NANOS = 100_000_000;

  /** The mean lateness of the timer that makes a window a busy one. */
  private static final long LATE_NANOS = 10_000_000;

  static final long TARGET_NANOS = 100_000_000;
  private static final long REST_NANOS = 100_000_000;

  /** The busy windows over which the rate of answers is averaged, so that a pause counts little. */
  private static final int RATED_WINDOWS = 16;

  private static final int OVERLOADED_WINDOWS = 2;

  /** After so many windows in a row that were not busy, a shard is not overloaded any more. */
  private static final int CALM_WINDOWS = 16;

  /** So many requests in flight on a shard are taken always, as a client that starts may send. */
  private static final int FEW_REQUESTS = 128;

  /**
   * So many are taken as long as they are answered within {@link #LONGEST_NANOS}. With fewer in
   * flight, the time that a request spends between nodes would limit the rate of answers, and the
   * lower rate would lower the limit again.
   */
  private static final int MANY_REQUESTS = 500;

  /** Half the default timeout of a write, because many requests take longer than the mean. */
  private static final long LONGEST_NANOS = 1_000_000_000;

  /**
   * The waiting connections divide this multiple of the limit, so each gets answers about twice a
   * second. A driver closes a connection that is silent for long.
   */
  private static final int LIMITS_IN_A_ROUND = 4;

  /** The time for which requests for a partition may wait while this node is not overloaded. */
  private static final long PARTITION_TARGET_NANOS = 250_000_000;

  /**
   * The target for a partition while this node is overloaded. A read waits in the queue of a shard
   * once, but a conditional update of another partition waits there many times.
   */
  private static final long BUSY_PARTITION_TARGET_NANOS = 20_000_000;

  /** The number of {@link PartitionLimit}s of a shard; a power of two. */
  private static final int PARTITION_LIMITS = 256;

  private final Clock clock;
  private final List<OfShard> shards = new ArrayList<>();
  private final AtomicInteger overloadedShards = new AtomicInteger();

  /**
   * @param stats receives the delays of each shard, by index
   */
  LoadShedder(Clock clock, List<Shard> all, List<ShardStats> stats) {
    this.clock = clock;
    all.forEach(shard -> shards.add(new OfShard(shard, stats.get(shard.index()))));
  }

  OfShard of(Shard shard) {
    return shards.get(shard.index());
  }

  private record Resting(long untilNanos, Runnable wakeUp) {}

  /** The part of one shard, to which it belongs. */
  final class OfShard {
    private final Shard shard;
    private final ShardStats stats;
    private final Runnable look = this::probe;
    private final Runnable admit = this::admitWaiting;
    private int inFlight;

    /** The connections that wait at all entrances. */
    private int waiters;

    private boolean isAdmissionPlanned;

    /** The workloads that have had requests in this window. */
    private final Map<WorkloadId, Entrance> entrances = new LinkedHashMap<>();

    /** The most requests in flight while the node is overloaded. */
    private int limit = MANY_REQUESTS;

    private boolean looks;

    /** True if the next probe ends a whole window. */
    private boolean looksSeldom;

    private @Nullable Timer timer;
    private long dueNanos;

    private long windowBeganNanos;
    private int answeredInWindow;
    private int looksInWindow;
    private long lateNanosInWindow;

    /** The requests answered in each of the last busy windows, and how long each window was. */
    private final long[] answered = new long[RATED_WINDOWS];

    private final long[] lengthNanos = new long[RATED_WINDOWS];
    private int busyWindows;

    private int busyInARow;
    private int calmInARow;
    private boolean overloaded;
    private final Queue<Resting> resting = new ArrayDeque<>();
    private final @Nullable PartitionLimit[] partitions = new PartitionLimit[PARTITION_LIMITS];

    private OfShard(Shard shard, ShardStats stats) {
      this.shard = shard;
      this.stats = stats;
    }

    /** Returns the entrance for one request. */
    Entrance entrance(WorkloadId workload) {
      Entrance entrance = entrances.get(workload);
      if (entrance == null) {
        entrance = new Entrance(workload);
        entrances.put(workload, entrance);
      }
      return entrance;
    }

    /**
     * Returns the limit of a partition; null if another partition uses its place. Each kind of
     * request has its own, because fast reads would hide a queue of conditional updates. So does
     * each level, because levels differ in their latency.
     */
    @Nullable PartitionLimit limitOf(
        UUID table, long token, RequestKind kind, ConsistencyLevel level, long nowNanos) {
      int place =
          ((Long.hashCode(token) ^ table.hashCode())
                  + kind.name().hashCode()
                  + level.name().hashCode())
              & (PARTITION_LIMITS - 1);
      PartitionLimit partition = partitions[place];
      if (partition == null) {
        partition = new PartitionLimit();
        partitions[place] = partition;
      }
      return partition.claim(table, token, nowNanos) ? partition : null;
    }

    boolean isNodeOverloaded() {
      return overloadedShards.get() > 0;
    }

    /** Returns the time for which the requests for one partition may wait. */
    long partitionTargetNanos() {
      return isNodeOverloaded() ? BUSY_PARTITION_TARGET_NANOS : PARTITION_TARGET_NANOS;
    }

    /** Calls a connection whose request was refused when it may be read again. */
    void afterRest(Runnable wakeUp) {
      resting.add(new Resting(clock.nanos() + REST_NANOS, wakeUp));
      startProbing();
    }

    /** Lets the waiting connections continue, as far as there is room for their requests. */
    private void admitWaiting() {
      isAdmissionPlanned = false;
      List.copyOf(entrances.values()).forEach(Entrance::admitWaiting);
    }

    /** The requests of one workload. */
    final class Entrance {
      final RequestBacklog backlog = new RequestBacklog();
      private final WorkloadId workload;
      private final Queue<BooleanSupplier> waiting = new ArrayDeque<>();
      private int own;

      /** While a waiting connection is admitted: the requests that it may still start. */
      private long allowed = Long.MAX_VALUE;

      private Entrance(WorkloadId workload) {
        this.workload = workload;
      }

      /** Returns whether a new request cannot start. */
      boolean isClosed() {
        if (!isNodeOverloaded()) {
          return false;
        }
        if (allowed <= 0) {
          return true;
        }
        int workloads = entrances.size();
        return workloads <= 1
            ? inFlight >= limit
            : inFlight >= (workload.isBatch() ? limit / 2 : limit)
                && own >= workload.shareOf(limit / workloads);
      }

      /**
       * Calls a connection once, when there is room, and the connections before it have had a turn.
       *
       * @param resume returns false if the connection has to wait for a turn of its role first
       */
      void whenOpen(BooleanSupplier resume) {
        waiting.add(resume);
        waiters++;
        startProbing();
      }

      private void admitWaiting() {
        boolean isRefusing = backlog.isRefusing(clock.nanos());
        for (int left = waiting.size(); left > 0 && (isRefusing || !isClosed()); left--) {
          waiters--;
          allowed = Math.ceilDiv((long) LIMITS_IN_A_ROUND * limit, waiting.size());
          boolean hadTurn = waiting.remove().getAsBoolean();
          allowed = Long.MAX_VALUE;
          if (!hadTurn && !isRefusing) {
            return;
          }
        }
      }

      private boolean isUnused(long now) {
        return own == 0
            && waiting.isEmpty()
            && backlog.isEmpty()
            && !backlog.isRefusing(now)
            && !backlog.remembersExcess(now);
      }

      /**
       * @param weight the number of ordinary requests that are as much work
       */
      void started(int weight) {
        own += weight;
        allowed -= Math.max(0, weight);
        inFlight += weight;
        startProbing();
      }

      /**
       * @param wasRefused whether the request was refused after its start, and so says nothing
       *     about the rate at which requests are answered
       */
      void ended(int weight, boolean wasRefused) {
        own -= weight;
        inFlight -= weight;
        answeredInWindow += wasRefused ? 0 : Math.max(1, weight);
        if (waiters > 0 && !isAdmissionPlanned) {
          isAdmissionPlanned = true;
          shard.afterCurrentBatch(admit);
        }
      }
    }

    private void startProbing() {
      if (!looks) {
        looks = true;
        beginWindow(clock.nanos());
        probeAgain(windowBeganNanos);
      } else if (looksSeldom && !isQuiet()) {
        probeEarlier(clock.nanos());
      }
    }

    /** A probe that is already due stays, because its lateness counts. */
    private void probeEarlier(long now) {
      if (timer != null && now - dueNanos < 0) {
        timer.cancel();
        probeAgain(now);
      }
    }

    /** Returns whether one probe per window is enough. */
    private boolean isQuiet() {
      return inFlight < FEW_REQUESTS
          && resting.isEmpty()
          && waiters == 0
          && busyInARow == 0
          && !isNodeOverloaded();
    }

    private void probeAgain(long now) {
      looksSeldom = isQuiet();
      long pauseNanos = looksSeldom ? WINDOW_NANOS : PROBE_INTERVAL_NANOS;
      dueNanos = now + pauseNanos;
      timer = shard.schedule(pauseNanos, look);
    }

    private void probe() {
      long now = clock.nanos();
      looksInWindow++;
      lateNanosInWindow += now - dueNanos;
      stats.timerRan(now - dueNanos);
      boolean isIdle = false;
      if (now - windowBeganNanos >= WINDOW_NANOS) {
        isIdle = answeredInWindow == 0;
        endWindow(now);
      }
      while (!resting.isEmpty() && resting.peek().untilNanos() - now <= 0) {
        resting.remove().wakeUp().run();
      }
      if (waiters > 0) {
        admitWaiting();
      }
      looks = !isIdle || inFlight > 0 || overloaded || !resting.isEmpty() || waiters > 0;
      if (looks) {
        probeAgain(now);
      } else {
        busyInARow = 0;
      }
    }

    private void endWindow(long now) {
      entrances.values().removeIf(entrance -> entrance.isUnused(now));
      if (lateNanosInWindow / looksInWindow >= LATE_NANOS) {
        answered[busyWindows % RATED_WINDOWS] = answeredInWindow;
        lengthNanos[busyWindows % RATED_WINDOWS] = now - windowBeganNanos;
        busyWindows++;
        limit = sustainable();
        calmInARow = 0;
        become(overloaded || ++busyInARow >= OVERLOADED_WINDOWS);
      } else {
        // There is time for more than these.
        limit = Math.min(limit + limit / 4, Integer.MAX_VALUE / 2);
        busyInARow = 0;
        become(overloaded && ++calmInARow < CALM_WINDOWS);
      }
      beginWindow(now);
    }

    /** Returns how many requests in flight are answered in time at the rate of the busy windows. */
    private int sustainable() {
      double perNano = (double) Arrays.stream(answered).sum() / Arrays.stream(lengthNanos).sum();
      double many = Math.min(MANY_REQUESTS, perNano * LONGEST_NANOS);
      return (int) Math.max(FEW_REQUESTS, Math.max(perNano * TARGET_NANOS, many));
    }

    private void beginWindow(long now) {
      windowBeganNanos = now;
      answeredInWindow = 0;
      looksInWindow = 0;
      lateNanosInWindow = 0;
    }

    private void become(boolean now) {
      if (now != overloaded) {
        overloaded = now;
        overloadedShards.addAndGet(now ? 1 : -1);
      }
    }
  }
}

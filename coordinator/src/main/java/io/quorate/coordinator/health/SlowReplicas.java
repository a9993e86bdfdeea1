package io.quorate.coordinator.health;

import io.quorate.metadata.ring.NodeInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that answer reads much later than the other ones of their data centre, or not at
 * all. Reads ask these replicas last ({@code ReplicaOrder}). This node itself is never among them.
 *
 * <p>The mean response time of a replica is updated ten times a second. Each interval counts the
 * same, however many answers it has, because few requests are sent to a replica while it is paused.
 * The mean rises quickly and falls slowly. Example: a node answers after 1 ms, and pauses for 100
 * ms each second. After a few pauses it counts as slow, and it still does at the next pause.
 *
 * <p>A slow replica counts as slow until it is nearly as fast as the others. Otherwise the load
 * could swing between two replicas, each of which is slow only while it has the load. It no longer
 * counts as slow a few seconds after the last read that could show it.
 *
 * <p>Owned by its shard; not thread-safe.
 */
public final class SlowReplicas {
  static final long INTERVAL_NANOS = 100_000_000;

  /** Without a new read for so long, a replica does not count as slow any more. */
  private static final long VALID_NANOS = 5_000_000_000L;

  /** A replica that has had no read for so long is forgotten. */
  private static final long FORGOTTEN_AFTER_NANOS = 60_000_000_000L;

  /** A smaller difference shows nothing. Scans differ more in their work than reads by key. */
  private static final long MARGIN_NANOS = 1_000_000;

  /** Like the margin above, it only orders the replicas: no request fails because of it. */
  private static final long SCAN_MARGIN_NANOS = 10_000_000;

  /** The response times of one replica. */
  private static final class Times {
    private final String datacenter;

    /** When the replica has last answered, or got its first request if it has not. */
    private long heardNanos;

    /** When the replica has last answered or was found silent, or got a read to measure it. */
    private long checkedNanos;

    private long sumNanos;
    private int answers;

    /** 0 until the first interval with an answer has ended. */
    private long meanNanos;

    private boolean isSlow;

    /** True if the replica has not answered since a request that is overdue. */
    private boolean isSilent;

    Times(String datacenter, long heardNanos) {
      this.datacenter = datacenter;
      this.heardNanos = heardNanos;
    }

    void endInterval() {
      if (answers > 0) {
        long recent = sumNanos / answers;
        long change = recent - meanNanos;
        meanNanos = meanNanos == 0 ? recent : meanNanos + change / (change > 0 ? 8 : 32);
        sumNanos = 0;
        answers = 0;
      }
    }

    void compareWith(long fastestNanos, long marginNanos) {
      long limitNanos =
          isSlow ? 2 * fastestNanos + marginNanos / 2 : 3 * fastestNanos + marginNanos;
      isSlow = meanNanos > limitNanos;
    }

    boolean isAvoided(long now) {
      return (isSlow || isSilent) && now - checkedNanos < VALID_NANOS;
    }
  }

  private final Map<UUID, Times> known = new HashMap<>();
  private final boolean isOfScans;
  private long intervalBeganNanos;

  public SlowReplicas(boolean isOfScans) {
    this.isOfScans = isOfScans;
  }

  private Times times(NodeInfo replica, long heardNanos) {
    Times times = known.get(replica.hostId());
    if (times == null) {
      times = new Times(replica.datacenter(), heardNanos);
      known.put(replica.hostId(), times);
    }
    return times;
  }

  /**
   * Adds the answer of another node to a read.
   *
   * @param now current time, by this node's clock
   * @param tookNanos time since the request was sent
   */
  public void answered(NodeInfo replica, long now, long tookNanos) {
    if (now - intervalBeganNanos >= INTERVAL_NANOS) {
      endInterval(now);
    }
    Times times = times(replica, now);
    if (now - times.checkedNanos >= VALID_NANOS) {
      times.meanNanos = 0; // outdated, and a few answers would hardly change it
    }
    times.heardNanos = now;
    times.checkedNanos = now;
    times.isSilent = false;
    times.sumNanos += tookNanos;
    times.answers++;
  }

  /** Records that the answer of another node to a request is overdue. */
  public void overdue(NodeInfo replica, long now, long sentNanos) {
    Times times = times(replica, sentNanos);
    if (times.heardNanos - sentNanos <= 0) {
      times.isSilent = true;
      times.checkedNanos = now;
    }
  }

  /**
   * Makes a replica slow at once. It may answer reads, but a scan would await it in each subrange.
   */
  public void repairOverdue(NodeInfo replica, long now, long sentNanos) {
    Times times = times(replica, sentNanos);
    times.meanNanos = Math.max(times.meanNanos, now - sentNanos);
    times.isSlow = true;
  }

  private void endInterval(long now) {
    intervalBeganNanos = now;
    known.values().removeIf(times -> now - times.checkedNanos > FORGOTTEN_AFTER_NANOS);
    Map<String, Long> fastest = new HashMap<>();
    Map<String, Integer> measured = new HashMap<>();
    for (Times times : known.values()) {
      times.endInterval();
      if (times.meanNanos > 0) {
        fastest.merge(times.datacenter, times.meanNanos, Long::min);
        measured.merge(times.datacenter, 1, Integer::sum);
      }
    }
    for (Times times : known.values()) {
      // Scans are seldom overdue. A second replica is measured only if the first one is avoided.
      boolean isAlone = isOfScans && measured.getOrDefault(times.datacenter, 0) == 1;
      long fastestNanos = isAlone ? 0 : fastest.getOrDefault(times.datacenter, 0L);
      times.compareWith(fastestNanos, isOfScans ? SCAN_MARGIN_NANOS : MARGIN_NANOS);
    }
  }

  /** Returns whether a replica has not answered since a request that is overdue. */
  public boolean isSilent(NodeInfo replica) {
    Times times = known.get(replica.hostId());
    return times != null && times.isSilent;
  }

  public boolean contains(NodeInfo replica, long now) {
    Times times = known.get(replica.hostId());
    return times != null && times.isAvoided(now);
  }

  /**
   * Returns a slow replica that should get a request now, to find out whether it is still slow.
   * Returns each replica at most once in {@link #INTERVAL_NANOS}.
   *
   * @return null if there is none
   */
  public @Nullable NodeInfo nextToMeasure(List<NodeInfo> replicas, long now) {
    for (int i = 0; i < replicas.size(); i++) {
      Times times = known.get(replicas.get(i).hostId());
      if (times != null && times.isAvoided(now) && now - times.checkedNanos >= INTERVAL_NANOS) {
        times.checkedNanos = now;
        return replicas.get(i);
      }
    }
    return null;
  }
}

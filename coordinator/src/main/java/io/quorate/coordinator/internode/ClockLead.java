package io.quorate.coordinator.internode;

import io.quorate.environment.Endpoint;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Selects the clock that all nodes follow: the fastest one that is not obviously wrong. A clock is
 * represented by its <i>lead</i>, the microseconds that it is ahead of this node's monotonic clock.
 *
 * <p>Example with nodes A, B and C, whose wall clocks are at 0 s, 3 s and 90 s:
 *
 * <pre>
 *   median of the wall clocks   3 s
 *   limit                       8 s   the median plus 5 s
 *   C's clock                  90 s   above the limit: ignored by A and B; C gives no timestamps
 *   cluster clock               3 s   B's clock, the fastest within the limit; A follows it
 * </pre>
 *
 * <p>The lead of the cluster clock rises at once and falls slowly, so that a clock that is set back
 * causes no jump. Does no I/O and reads no clock. Not thread-safe.
 */
final class ClockLead {
  /** A clock that is further ahead of the median is considered wrong. */
  static final long MAX_AHEAD_MICROS = 5_000_000;

  /** The lead falls by 0.1 ms per second at most. */
  private static final long FALL_DIVISOR = 10_000;

  /** A clock that is ahead by no more than this is still followed when it exceeds the limit. */
  private static final long FOLLOWED_MICROS = 100_000;

  /** Readings that are older do not count in the median. */
  private static final long FORGET_MICROS = 60_000_000;

  /** The two clocks of another node when its message arrived. */
  private record Reading(long clusterLead, long wallLead, long atMicros) {}

  private final Map<Endpoint, Reading> others = new TreeMap<>();
  private long wallLead;
  private long lead;
  private long atMicros;

  ClockLead(long monotonicMicros, long wallMicros) {
    wallLead = wallMicros - monotonicMicros;
    lead = wallLead;
    atMicros = monotonicMicros;
  }

  /** Records the current readings of this node's clocks. */
  void tick(long monotonicMicros, long wallMicros) {
    others.values().removeIf(reading -> monotonicMicros - reading.atMicros > FORGET_MICROS);
    wallLead = wallMicros - monotonicMicros;
    lead -= (monotonicMicros - atMicros) / FALL_DIVISOR;
    atMicros = monotonicMicros;
    update();
  }

  /** Records the clock readings that another node has sent. */
  void record(Endpoint from, long clusterMicros, long wallMicros, long monotonicMicros) {
    others.put(
        from,
        new Reading(
            clusterMicros - monotonicMicros, wallMicros - monotonicMicros, monotonicMicros));
    long ahead = clusterMicros - monotonicMicros;
    // When the median falls, all nodes exceed the new limit at once. They have to stay together.
    if (ahead <= Math.max(limit(), lead + FOLLOWED_MICROS)) {
      lead = Math.max(lead, ahead);
    }
    update();
  }

  private void update() {
    long limit = limit();
    if (lead > limit && wallLead > limit) {
      // This node followed its own wrong clock until it heard of the others. Start over.
      lead = Long.MIN_VALUE;
      for (Reading reading : others.values()) {
        if (reading.clusterLead <= limit) {
          lead = Math.max(lead, reading.clusterLead);
        }
      }
      lead = Math.max(lead, median());
    }
    if (wallLead <= limit) {
      lead = Math.max(lead, wallLead);
    }
  }

  private long limit() {
    return median() + MAX_AHEAD_MICROS;
  }

  /** Returns the median of all wall clocks, including this node's; the lower one of two. */
  private long median() {
    long[] leads = new long[others.size() + 1];
    int count = 0;
    for (Reading reading : others.values()) {
      leads[count++] = reading.wallLead;
    }
    leads[count] = wallLead;
    Arrays.sort(leads);
    return leads[(leads.length - 1) / 2];
  }

  /** Returns the lead of the cluster clock. */
  long lead() {
    return lead;
  }

  /** Returns how far this node's wall clock is ahead of the median; negative when it is behind. */
  long offsetMicros() {
    return wallLead - median();
  }

  /** Returns whether this node's wall clock is too far ahead to give timestamps. */
  boolean isWrong() {
    return offsetMicros() > MAX_AHEAD_MICROS;
  }

  /** Returns the number of other nodes whose readings are recent. */
  int recentNodes() {
    return others.size();
  }
}

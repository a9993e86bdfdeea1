package io.quorate.coordinator.clock;

import io.quorate.coordinator.health.LinkProbe;
import io.quorate.coordinator.health.LinkProbe.Delay;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
 * <p>The limits of two nodes can differ: in a large cluster the median is that of a sample ({@link
 * ClockPeers}), and during a partition it is that of one side. All nodes must follow the same clock
 * even so. Therefore a clock is followed up to 5 s above this node's limit if it is <i>checked</i>:
 * its sender has heard most of the clocks that it should hear. A sender whose own wall clock is
 * right keeps any lead that is no leap, so its checked clock is followed that far.
 *
 * <p>A lead of more than a minute over the wall clocks is put to the vote if the nodes differ in
 * it. The others follow it if a majority has it. Otherwise its holders give it up.
 *
 * <p>An even number of clocks has two in the middle. The earlier one is the median, unless only the
 * later one is <i>steady</i>: it still shows the time on which most clocks have last agreed. So the
 * clocks of one data centre do not outvote those of another one of the same size.
 *
 * <p>A reading is as old as its message, whose delay is known only within bounds ({@link
 * LinkProbe}). So the median has bounds too. A clock is wrong only if it is ahead of the upper one.
 *
 * <p>The lead of the cluster clock rises at once and falls slowly, so that a clock that is set back
 * causes no jump. A lead over all wall clocks is a <i>surplus</i>. The nodes must lose it at the
 * same time, or their timestamps would differ. So the cluster clock itself is divided into periods:
 *
 * <pre>
 *   0 s   each node offers its lead over its own wall clock, and passes on the least offer
 *   1 s   a node that has not heard all its peers in this period offers 0
 *   3 s   the cluster clock runs at half speed, until it has lost the least offer
 *   8 s   the next period begins
 * </pre>
 *
 * <p>A node also offers 0 while a member is down, and in the period of its start.
 *
 * <p>Does no I/O and reads no clock. Not thread-safe.
 */
final class ClockLead {
  /** A clock that is further ahead of the median is considered wrong. */
  static final long MAX_AHEAD_MICROS = 5_000_000;

  /** If the clocks leap further than this, and then return, the cluster clock returns too. */
  static final long LEAP_MICROS = 60_000_000;

  /** All nodes see the end of a leap within this time. A slower one only delays the vote. */
  private static final long UNDO_MICROS = 2_000_000;

  private static final long NO_LEAP = Long.MAX_VALUE / 2;

  /** Without an agreement on a surplus, the lead falls by 0.1 ms per second at most. */
  private static final long FALL_DIVISOR = 10_000;

  private static final long HEARD_BY_MICROS = 1_000_000;
  private static final long SLOW_FROM_MICROS = 3_000_000;
  private static final long PERIOD_MICROS = SLOW_FROM_MICROS + MAX_AHEAD_MICROS;

  /** This part of a surplus is left to the slow fall, because the clocks drift during a period. */
  private static final long DRIFT_MICROS = 2_000;

  /** A clock that is ahead by no more than this is still followed when it exceeds the limit. */
  private static final long FOLLOWED_MICROS = 100_000;

  /** Readings that are older do not count in the median. */
  private static final long FORGET_MICROS = 60_000_000;

  /** The number of senders whose readings are kept: twice the peers of a node. */
  private static final int MAX_READINGS = 4 * ClockPeers.FAN_OUT;

  /**
   * The clock readings of a node, in microseconds since the Unix epoch.
   *
   * @param isSample true if the wall clock counts in the median of the receiver
   * @param isSteady true if the wall clock is {@linkplain ClockLead#isSteady steady}
   * @param isChecked true if the sender has {@linkplain #hasHeardMost heard most clocks}
   * @param surplusMicros the least offer that the sender knows in the period of its cluster clock
   */
  record Clocks(
      long clusterMicros,
      long wallMicros,
      boolean isSample,
      boolean isSteady,
      boolean isChecked,
      int surplusMicros) {
    /** The year 2200. Later readings are invalid. */
    private static final long LATEST_MICROS = 7_258_118_400_000_000L;

    Clocks {
      if (Math.min(clusterMicros, wallMicros) < 0
          || Math.max(clusterMicros, wallMicros) > LATEST_MICROS) {
        throw new IllegalArgumentException(
            "invalid clock readings: " + clusterMicros + " and " + wallMicros);
      }
      if (surplusMicros < 0) {
        throw new IllegalArgumentException("invalid surplus of a clock: " + surplusMicros);
      }
    }

    Clocks offering(int micros) {
      return new Clocks(clusterMicros, wallMicros, isSample, isSteady, isChecked, micros);
    }

    long period() {
      return clusterMicros / PERIOD_MICROS;
    }
  }

  /**
   * The clocks of another node, and the monotonic time at which they arrived.
   *
   * @param delay of their message; null if it has no bound
   */
  private record Reading(Clocks clocks, @Nullable Delay delay, long atMicros) {
    boolean isSample() {
      return clocks.isSample && delay != null;
    }

    long mostDelayMicros() {
      return delay == null ? 0 : delay.mostMicros();
    }

    long clusterLead() {
      return clocks.clusterMicros - atMicros;
    }

    long wallLead() {
      return clocks.wallMicros - atMicros;
    }
  }

  /** The last reading of each sender, oldest first. */
  private final SequencedMap<UUID, Reading> others = new LinkedHashMap<>();

  /** The least median of the wall clocks at the last tick, or when the last new sample came. */
  private long median;

  /** The greatest value that this median can have. */
  private long highMedian;

  /** The number of other nodes whose wall clocks count in the median. */
  private int samples;

  /** The last median that most clocks were near to. */
  private long agreedLead = Long.MIN_VALUE / 2;

  /** True if the median is the later one of two clocks, because only that one is steady. */
  private boolean isTieBroken;

  private long wallLead;
  private long lead;
  private long leadBeforeLeap = NO_LEAP;

  /** A vote can come before this node has seen that most wall clocks have leapt. */
  private long leadBeforeVote = NO_LEAP;

  private long tickMicros;

  /** The monotonic time at which this node has last returned from a leap. */
  private long undoneMicros = Long.MIN_VALUE / 2;

  /** The monotonic time at which the cluster clock had {@link #lead}. */
  private long atMicros;

  private long period;
  private int surplusMicros;
  private boolean hasHeardAll;
  private boolean areAllUp;

  /** The number of clocks in the median if all members are up. */
  private int clockCount;

  ClockLead(long monotonicMicros, long wallMicros) {
    wallLead = wallMicros - monotonicMicros;
    lead = wallLead;
    median = wallLead;
    highMedian = wallLead;
    atMicros = monotonicMicros;
    tickMicros = monotonicMicros;
    period = wallMicros / PERIOD_MICROS;
  }

  /** Notes whether all members are up. A node that is cut off would not slow down with the rest. */
  void setAllUp(boolean allUp) {
    areAllUp = allUp;
  }

  void setMemberCount(int members) {
    clockCount = Math.min(members, ClockPeers.FAN_OUT);
  }

  /** Records the current readings of this node's clocks. */
  void tick(long monotonicMicros, long wallMicros) {
    others.values().removeIf(reading -> monotonicMicros - reading.atMicros > FORGET_MICROS);
    wallLead = wallMicros - monotonicMicros;
    advance(monotonicMicros);
    lead -= (monotonicMicros - tickMicros) / FALL_DIVISOR;
    tickMicros = monotonicMicros;
    findMedian();
    update();
    offer();
  }

  /**
   * Records the clock readings that another node has sent.
   *
   * @param delay of their message; null if it has no bound
   */
  void record(UUID from, Clocks clocks, @Nullable Delay delay, long monotonicMicros) {
    advance(monotonicMicros);
    Reading reading = new Reading(clocks, delay, monotonicMicros);
    Reading before = others.putLast(from, reading);
    if (before == null || before.isSample() != reading.isSample()) {
      if (others.size() > MAX_READINGS) {
        others.pollFirstEntry();
      }
      findMedian();
    }
    // When the median falls, all nodes exceed the new limit at once. They have to stay together.
    if (isWithinLimit(reading) || reading.clusterLead() <= lead + FOLLOWED_MICROS) {
      follow(presentLead(reading));
    } else if (isElected(reading)) {
      leadBeforeVote = areNear(reading.clusterLead(), lead) ? leadBeforeVote : lead;
      leadBeforeLeap = NO_LEAP;
      lead = Math.max(lead, presentLead(reading));
    }
    update();
    offer();
    if (clocks.period() == period) {
      surplusMicros = Math.min(surplusMicros, clocks.surplusMicros);
    }
  }

  private void advance(long monotonicMicros) {
    if (monotonicMicros > atMicros) {
      lead = pace().leadAt(monotonicMicros);
      atMicros = monotonicMicros;
    }
  }

  /** Makes the offer of a new period, or withdraws it. */
  private void offer() {
    long clusterMicros = atMicros + lead;
    // The cluster clock does not follow a wrong wall clock.
    long own = isWrong() ? MAX_AHEAD_MICROS : lead - wallLead;
    if (clusterMicros / PERIOD_MICROS != period) {
      period = clusterMicros / PERIOD_MICROS;
      surplusMicros = areAllUp ? Math.clamp(own - DRIFT_MICROS, 0, (int) MAX_AHEAD_MICROS) : 0;
      hasHeardAll = false;
    }
    if (own <= 0 || (!hasHeardAll && clusterMicros % PERIOD_MICROS > HEARD_BY_MICROS)) {
      surplusMicros = 0;
    } else if (surplusMicros > 0 && !hasHeardAll) {
      hasHeardAll = others.values().stream().allMatch(each -> each.clocks.period() == period);
    }
  }

  /** Returns the course of the cluster clock from now on. */
  ClockPace pace() {
    return paceFrom(atMicros, lead);
  }

  private ClockPace paceFrom(long monotonicMicros, long itsLead) {
    long untilSlow = period * PERIOD_MICROS + SLOW_FROM_MICROS - (monotonicMicros + itsLead);
    long fall = hasHeardAll ? Math.clamp(untilSlow + surplusMicros, 0, surplusMicros) : 0;
    return new ClockPace(itsLead, monotonicMicros + Math.max(0, untilSlow), fall);
  }

  /** The cluster clock of the sender may have slowed down since the reading has arrived. */
  private long presentLead(Reading reading) {
    return paceFrom(reading.atMicros, reading.clusterLead()).leadAt(atMicros);
  }

  /** Returns the least offer of this period. */
  int surplusMicros() {
    return surplusMicros;
  }

  /** Returns the cluster clock for a message, and begins its period if that is new. */
  long clusterMicros(long monotonicMicros) {
    advance(monotonicMicros);
    offer();
    return atMicros + lead;
  }

  private void update() {
    if (median - leadBeforeVote > LEAP_MICROS) {
      leadBeforeLeap = leadBeforeVote;
      leadBeforeVote = NO_LEAP;
    }
    long limit = limit();
    boolean isLeapUndone = lead > limit && Math.abs(median - leadBeforeLeap) <= MAX_AHEAD_MICROS;
    if (lead > limit
        && ((wallLead > limit && !haveOthersGoneBack()) || isLeapUndone || isOutvoted())) {
      // This node has followed a wrong clock: its own until it heard of the others, or most clocks
      // until they were corrected. Start over.
      undoneMicros = isLeapUndone ? atMicros : undoneMicros;
      leadBeforeLeap = NO_LEAP;
      leadBeforeVote = NO_LEAP;
      lead = Long.MIN_VALUE;
      for (Reading reading : others.values()) {
        if (isWithinLimit(reading)) {
          lead = Math.max(lead, presentLead(reading));
        }
      }
      lead = Math.max(lead, median);
    }
    if (wallLead <= limit) {
      follow(wallLead);
    }
  }

  /** Returns whether a peer lacks this node's lead of over a minute, and no majority has it. */
  private boolean isOutvoted() {
    if (lead <= highMedian + LEAP_MICROS) {
      return false;
    }
    long holders = holdersOf(lead);
    long votes = holders + (samples < clockCount ? 1 : 0); // a full sample lacks this node
    return holders < samples && votes <= clockCount / 2;
  }

  /** Returns whether to follow a lead beyond the limit: that of this node, or of a majority. */
  private boolean isElected(Reading reading) {
    long other = reading.clusterLead();
    return reading.wallLead() <= limit()
        && other > highMedian + LEAP_MICROS
        && atMicros - undoneMicros > UNDO_MICROS
        && (areNear(other, lead) || holdersOf(other) > clockCount / 2);
  }

  /** Returns the number of other nodes in the median whose cluster clocks may have some lead. */
  private long holdersOf(long someLead) {
    return others.values().stream()
        .filter(other ->
            other.isSample()
                && other.clusterLead() + other.mostDelayMicros() >= someLead - MAX_AHEAD_MICROS)
        .count();
  }

  private void follow(long otherLead) {
    if (otherLead - lead > LEAP_MICROS) {
      leadBeforeLeap = lead;
    }
    lead = Math.max(lead, otherLead);
  }

  private long limit() {
    return highMedian + MAX_AHEAD_MICROS;
  }

  private boolean isWithinLimit(Reading reading) {
    if (!reading.clocks.isChecked) {
      return reading.clusterLead() <= limit();
    }
    boolean keepsItsLead = reading.wallLead() <= limit();
    return reading.clusterLead()
        <= (keepsItsLead ? highMedian + LEAP_MICROS : limit() + MAX_AHEAD_MICROS);
  }

  /** Finds the median of the samples and this node's wall clock. */
  private void findMedian() {
    long[] low = new long[others.size() + 1];
    long[] high = new long[low.length];
    samples = 0;
    for (Reading reading : others.values()) {
      Delay delay = reading.delay;
      if (reading.clocks.isSample && delay != null) {
        low[samples] = reading.wallLead() + delay.leastMicros();
        high[samples++] = reading.wallLead() + delay.mostMicros();
      }
    }
    sortWithOwn(low);
    sortWithOwn(high);
    int earlier = samples / 2;
    int later = (samples + 1) / 2;
    boolean isTie = low[later] - high[earlier] > MAX_AHEAD_MICROS;
    isTieBroken = isTie && hasSteadyClockAt(low[later]) && !hasSteadyClockAt(low[earlier]);
    median = low[isTieBroken ? later : earlier];
    highMedian = high[isTieBroken ? later : earlier];
    // Two nodes with the same wrong time may hear each other before they hear the rest.
    long agreeing =
        IntStream.rangeClosed(0, samples)
            .filter(i ->
                low[i] - highMedian <= MAX_AHEAD_MICROS && median - high[i] <= MAX_AHEAD_MICROS)
            .count();
    if (samples > 0 && !isTie && agreeing > clockCount / 2) {
      agreedLead = medianLead();
    }
  }

  private boolean hasSteadyClockAt(long someLead) {
    return (isSteady(wallLead) && areNear(wallLead, someLead))
        || others.values().stream()
            .anyMatch(other -> other.clocks.isSteady && areNear(other.wallLead(), someLead));
  }

  private static boolean areNear(long oneLead, long otherLead) {
    return Math.abs(oneLead - otherLead) <= MAX_AHEAD_MICROS;
  }

  /** Returns whether a reading of this node's wall clock has the time that most last agreed on. */
  boolean isSteady(long itsLead) {
    return areNear(itsLead, agreedLead);
  }

  /**
   * Returns whether most wall clocks were set back. Their nodes keep the cluster clock, so this
   * node has to keep it too.
   */
  private boolean haveOthersGoneBack() {
    return others.values().stream()
        .anyMatch(other ->
            other.wallLead() <= limit()
                && other.clusterLead() > limit() + MAX_AHEAD_MICROS
                && areNear(other.clusterLead(), lead));
  }

  private void sortWithOwn(long[] leads) {
    leads[samples] = wallLead;
    Arrays.sort(leads, 0, samples + 1);
  }

  /** Returns the lead of the cluster clock. */
  long lead() {
    return lead;
  }

  /**
   * Returns how far this node's wall clock is at least ahead of the median; negative when it is
   * behind.
   */
  long offsetMicros() {
    return wallLead - medianLead();
  }

  /** Returns the lead of the median: of its possible values, the nearest to this node's clock. */
  long medianLead() {
    return Math.clamp(wallLead, median, highMedian);
  }

  /** Returns the lead of the latest wall clock of another node that counts in the median. */
  long latestOtherLead() {
    return others.values().stream()
        .filter(Reading::isSample)
        .mapToLong(Reading::wallLead)
        .max()
        .orElse(wallLead);
  }

  /** Returns whether one wrong clock cannot have made the median wrong. */
  boolean isMedianConfirmed() {
    // With one sample, the median is the earlier of two clocks. The later one must be near it.
    return samples > 1
        || isTieBroken
        || (offsetMicros() <= MAX_AHEAD_MICROS
            && others.values().stream()
                .filter(Reading::isSample)
                .anyMatch(other -> other.wallLead() - wallLead <= MAX_AHEAD_MICROS));
  }

  /** Returns whether this node's wall clock is too far ahead to give timestamps. */
  boolean isWrong() {
    return offsetMicros() > MAX_AHEAD_MICROS && !haveOthersGoneBack();
  }

  /** Returns whether the cluster clock of another node is too far ahead to be followed. */
  boolean ignoresAClock() {
    return others.values().stream().anyMatch(each -> presentLead(each) > lead + FOLLOWED_MICROS);
  }

  /** Returns the number of other nodes whose wall clocks count in the median. */
  int samples() {
    return samples;
  }

  /** Returns whether the median is of a majority of the clocks that this node should hear. */
  boolean hasHeardMost() {
    return samples > 0 && samples + 1 > clockCount / 2;
  }
}

package io.quorate.metadata;

import io.quorate.metadata.RepairRound.Step;
import io.quorate.sstable.row.TokenRange;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The repair rounds of the cluster. A round makes the replicas equal. The rounds also prove which
 * tombstones all replicas have. Only these tombstones are purged. A round has two steps:
 *
 * <pre>
 * CLOSING    Each node completes the writes, hints and batches that it planned before the round.
 *            It flushes its memtables, and reports which nodes may lack writes, for example because
 *            hints were dropped. When all nodes have closed the round, replicas refuse all requests
 *            that were planned before it
 * COMPARING  The reported nodes and the other replicas of their rows compare their recent rows.
 *            Each gets the rows that it lacks. Now all replicas have all writes from before the
 *            round
 * </pre>
 *
 * <p>A tombstone is purged when the replicas have been compared after the deletion, <em>and</em>
 * the next round has been closed. Before that, an older write of the row could still arrive, and
 * would bring the row back. Example with the nodes A, B and C:
 *
 * <pre>
 * 10:00  a round begins           C is down, and is left out after ten minutes
 * 10:30  DELETE at QUORUM         A and B have the tombstone
 * 11:00  a round without C        A and B keep the tombstone, because C lacks it
 * 14:00  C is back, a new round   C gets the tombstone
 * 15:00  the next round           A, B and C purge the tombstone when all of them have closed it
 * </pre>
 *
 * <p>Expired values need not wait for C in most cases; see {@link LifetimeLimits}.
 *
 * <p>Immutable. All methods are deterministic, since they run on every member of the metadata ring.
 *
 * @param newest the round in progress, or the last one
 * @param fence number of the last round that all its nodes have closed. Requests that were planned
 *     earlier are refused
 * @param equalSeconds all replicas have the writes from before this wall time, except the nodes in
 *     {@code absences}; 0 before the first comparison
 * @param horizonSeconds tombstones from before this wall time can be purged, except those that a
 *     node in {@code absences} may lack. Set when a round is closed
 * @param latestHorizonSeconds the greatest {@code horizonSeconds} so far. {@code horizonSeconds}
 *     can decrease when rows get other replicas
 * @param compareSince the nodes that may lack data, with the least timestamp of this data. The
 *     present round compares them
 * @param absences the nodes that may lack tombstones, because they were left out of a round or may
 *     have lost data. A node is removed one round after it was compared with all other replicas
 * @param leastBeforeMicros least timestamp of the data that the nodes reported when they closed the
 *     last round
 * @param comparedSinceMicros least timestamp of the data that the last comparison has exchanged;
 *     {@link Long#MAX_VALUE} if there was none. A crash can lose this data again
 * @param moved number of further rounds in which any node may lack writes, because rows have moved
 * @param compared number of rounds that were compared
 */
public record RepairRounds(
    RepairRound newest,
    long fence,
    long equalSeconds,
    long horizonSeconds,
    long latestHorizonSeconds,
    SortedMap<UUID, Long> compareSince,
    SortedMap<UUID, Absence> absences,
    long leastBeforeMicros,
    long comparedSinceMicros,
    int moved,
    long compared) {

  /** The state before the first round. */
  public static final RepairRounds NONE =
      new RepairRounds(
          RepairRound.NONE,
          0,
          0,
          0,
          0,
          new TreeMap<>(),
          new TreeMap<>(),
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          0,
          0);

  /** Number of rounds in which all rows are compared completely. */
  private static final int SLICES = 512;

  private static final long SLICE_TOKENS = 1L << 55;

  /**
   * Two rounds, because a write that was planned during a round may reach a replica after the
   * replica has closed the round.
   */
  private static final int ROUNDS_AFTER_MOVE = 2;

  /**
   * A node that may lack tombstones.
   *
   * @param horizonSeconds the node has all tombstones from before this wall time
   * @param sinceMicros least timestamp of the writes that it may lack
   * @param isBack whether it was compared with all other replicas in the last round
   * @param closedRound the node has closed this round, or a later one
   */
  public record Absence(long horizonSeconds, long sinceMicros, boolean isBack, long closedRound) {}

  public RepairRounds {
    compareSince = Collections.unmodifiableSortedMap(new TreeMap<>(compareSince));
    absences = Collections.unmodifiableSortedMap(new TreeMap<>(absences));
  }

  /**
   * Returns the wall time before which the tombstones of a row can be purged; 0 if none can. Their
   * timestamps must also be lower than this time.
   *
   * @param replicas the replicas of the row
   */
  public long purgeableBeforeSeconds(Collection<UUID> replicas) {
    long horizon = horizonSeconds;
    for (UUID replica : replicas) {
      Absence absence = absences.get(replica);
      if (absence != null) {
        horizon = Math.min(horizon, absence.horizonSeconds);
      }
    }
    return horizon;
  }

  /**
   * Returns a round that a node has closed if it owns rows since before; it may be an older one.
   */
  public long closedRound(UUID hostId) {
    Absence absence = absences.get(hostId);
    return absence == null ? fence : absence.closedRound;
  }

  /** Returns the wall time before which the tombstones of any row may have been purged. */
  public long purgedBeforeSeconds() {
    return latestHorizonSeconds;
  }

  /**
   * Returns the least timestamp of the data that these replicas have to compare; {@link
   * Long#MAX_VALUE} if they are known to be equal.
   */
  public long compareSince(List<NodeInfo> replicas) {
    long since = Long.MAX_VALUE;
    for (NodeInfo replica : replicas) {
      if (!newest.absent().contains(replica.hostId())) {
        since = Math.min(since, compareSince.getOrDefault(replica.hostId(), Long.MAX_VALUE));
      }
    }
    return since;
  }

  /**
   * Returns the least timestamp of the writes that may have been planned since the newest round
   * began. No node has reported yet which replicas lack them.
   */
  public long recentMicros() {
    return TimeUnit.SECONDS.toMicros(newest.startSeconds() - newest.marginSeconds());
  }

  /**
   * Returns the tokens whose rows are compared completely in this round, to find unexpected
   * differences. Each round compares another part of the token ring.
   */
  public TokenRange completelyCompared() {
    long first = Long.MIN_VALUE + compared % SLICES * SLICE_TOKENS;
    return new TokenRange(first, first + SLICE_TOKENS - 1);
  }

  /**
   * Begins a round.
   *
   * @param nodes all nodes that own ranges
   */
  RepairRounds begin(SortedSet<UUID> nodes, MetadataChange.BeginRound begin, long epoch) {
    SortedSet<UUID> participants = new TreeSet<>(nodes);
    participants.removeAll(begin.absent());
    return with(newest.next(epoch, begin, participants), compareSince, leftOut(begin.absent()));
  }

  private SortedMap<UUID, Absence> leftOut(Collection<UUID> hosts) {
    SortedMap<UUID, Absence> left = new TreeMap<>(absences);
    for (UUID host : hosts) {
      Absence known =
          absences.getOrDefault(host, new Absence(horizonSeconds, Long.MAX_VALUE, false, fence));
      // A crash may have lost what the node got in the last comparison.
      long since = Math.min(comparedSinceMicros, compareSince.getOrDefault(host, Long.MAX_VALUE));
      left.put(
          host,
          new Absence(
              known.horizonSeconds, Math.min(since, known.sinceMicros), false, known.closedRound));
    }
    return left;
  }

  /** Continues a round without some nodes, which have not completed the present step. */
  RepairRounds leaveOut(SortedSet<UUID> nodes, Collection<UUID> hosts, long epoch) {
    boolean isClosing = newest.step() == Step.CLOSING;
    // Other nodes compare the rows that the absent nodes would have compared. So all begin again.
    RepairRound next =
        isClosing
            ? newest.without(hosts, newest.stepEpoch(), newest.awaited())
            : newest.without(hosts, epoch, participants(nodes));
    return with(next, compareSince, leftOut(hosts)).closedIfComplete(nodes, epoch);
  }

  private SortedSet<UUID> participants(SortedSet<UUID> nodes) {
    SortedSet<UUID> participants = new TreeSet<>(nodes);
    participants.removeAll(newest.absent());
    return participants;
  }

  /** A node has closed the round. */
  RepairRounds close(SortedSet<UUID> nodes, MetadataChange.CloseRound by, long epoch) {
    RepairRound next =
        newest.closedBy(by.hostId(), by.wallSeconds(), by.leastMicros(), by.lacking());
    // After a crash, the node may have lost data that it had when it was compared.
    boolean mayHaveLost = by.lacking().contains(by.hostId());
    SortedMap<UUID, Absence> absent = mayHaveLost ? leftOut(List.of(by.hostId())) : absences;
    return with(next, compareSince, absent).closedIfComplete(nodes, epoch);
  }

  private RepairRounds closedIfComplete(SortedSet<UUID> nodes, long epoch) {
    if (newest.step() != Step.CLOSING || !newest.awaited().isEmpty()) {
      return this;
    }
    SortedSet<UUID> participants = participants(nodes);
    if (participants.isEmpty()) {
      return with(newest.givenUp(), compareSince, absences);
    }
    // A write that was planned during the last round may have arrived before that round was closed.
    long least = Math.min(newest.leastMicros(), leastBeforeMicros);
    // An absent node may have coordinated writes, and cannot report which nodes lack them.
    boolean mayAllLack = moved > 0 || !newest.absent().isEmpty();
    SortedMap<UUID, Absence> stillAbsent = new TreeMap<>();
    absences.forEach((host, absence) -> {
      if (!absence.isBack || !participants.contains(host)) {
        stillAbsent.put(
            host,
            new Absence(
                absence.horizonSeconds,
                Math.min(least, absence.sinceMicros),
                absence.isBack,
                absence.closedRound));
      }
    });
    SortedMap<UUID, Long> since = new TreeMap<>(compareSince);
    for (UUID host : participants) {
      long from = mayAllLack || newest.lacking().contains(host) ? least : Long.MAX_VALUE;
      Absence absence = stillAbsent.get(host);
      from = absence == null ? from : Math.min(from, absence.sinceMicros);
      from = compared == 0 ? Long.MIN_VALUE : from;
      if (from != Long.MAX_VALUE) {
        since.merge(host, from, Math::min);
      }
    }
    long horizon = Math.max(0, equalSeconds - newest.marginSeconds());
    return new RepairRounds(
        newest.at(Step.COMPARING, epoch, participants),
        newest.number(),
        equalSeconds,
        horizon,
        Math.max(horizon, latestHorizonSeconds),
        since,
        stillAbsent,
        newest.leastMicros(),
        comparedSinceMicros,
        Math.max(0, moved - 1),
        compared);
  }

  /**
   * A node has compared the rows whose first replica it is.
   *
   * @param partly the nodes that share rows with an absent node
   */
  RepairRounds end(UUID hostId, Collection<UUID> partly, long epoch) {
    RepairRound next = newest.endedBy(hostId);
    if (!next.awaited().isEmpty()) {
      return with(next, compareSince, absences);
    }
    // The absent nodes may still lack the data that the other nodes have exchanged.
    long since = compareSince.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    SortedMap<UUID, Absence> still = new TreeMap<>();
    absences.forEach((host, absence) -> {
      boolean isAbsent = next.absent().contains(host);
      long itsSince = isAbsent ? Math.min(since, absence.sinceMicros) : absence.sinceMicros;
      boolean isBack = !isAbsent && !partly.contains(host);
      still.put(host, new Absence(absence.horizonSeconds, itsSince, isBack, absence.closedRound));
    });
    return new RepairRounds(
        next.at(Step.DONE, epoch, new TreeSet<>()),
        fence,
        next.startSeconds(),
        horizonSeconds,
        latestHorizonSeconds,
        new TreeMap<>(),
        still,
        leastBeforeMicros,
        since,
        moved,
        compared + 1);
  }

  /**
   * Gives up the round because rows get new replicas. A new replica may have fetched its rows from
   * a replica that lacked some of them.
   *
   * @param nodes the nodes that own ranges afterwards
   */
  RepairRounds ownershipChanged(SortedSet<UUID> nodes) {
    if (newest.number() == 0) {
      return this;
    }
    long since = Long.MAX_VALUE;
    long equal = equalSeconds;
    long horizon = horizonSeconds;
    for (long each : compareSince.values()) {
      since = Math.min(since, each);
    }
    for (Absence absence : absences.values()) {
      since = Math.min(since, absence.sinceMicros);
      equal = Math.min(equal, absence.horizonSeconds);
      horizon = Math.min(horizon, absence.horizonSeconds);
    }
    SortedMap<UUID, Long> all = new TreeMap<>();
    for (UUID host : nodes) {
      if (since != Long.MAX_VALUE) {
        all.put(host, since);
      }
    }
    SortedMap<UUID, Absence> left = new TreeMap<>(absences);
    left.keySet().retainAll(nodes);
    return new RepairRounds(
        newest.givenUp(),
        fence,
        equal,
        horizon,
        latestHorizonSeconds,
        all,
        left,
        leastBeforeMicros,
        comparedSinceMicros,
        ROUNDS_AFTER_MOVE,
        compared);
  }

  /**
   * Stops the purge until all rows have been compared. Called when tables were restored to a point
   * in time, because the nodes have older data now.
   *
   * @param nodes all nodes that own ranges
   */
  RepairRounds reset(SortedSet<UUID> nodes) {
    SortedMap<UUID, Absence> all = new TreeMap<>();
    nodes.forEach(host -> all.put(host, new Absence(0, Long.MIN_VALUE, false, 0)));
    return new RepairRounds(
        newest.givenUp(),
        fence,
        0,
        0,
        latestHorizonSeconds,
        new TreeMap<>(),
        all,
        leastBeforeMicros,
        Long.MAX_VALUE,
        0,
        0);
  }

  private RepairRounds with(
      RepairRound round, SortedMap<UUID, Long> since, SortedMap<UUID, Absence> absent) {
    return new RepairRounds(
        round,
        fence,
        equalSeconds,
        horizonSeconds,
        latestHorizonSeconds,
        since,
        absent,
        leastBeforeMicros,
        comparedSinceMicros,
        moved,
        compared);
  }
}

package io.quorate.metadata.repair;

import io.quorate.metadata.repair.HeldRanges.Hold;
import io.quorate.metadata.repair.MarkedTables.Mark;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
 * <p><b>Changes of ownership.</b> Rounds go on, and skip the ranges that move. When the holders of
 * a range change, the range is <em>held</em> ({@link HeldRanges}): it keeps the horizon that it had
 * with its old holders. An old holder may have passed on a row whose tombstone it lacked. So the
 * hold ends only after all of these, in this order:
 *
 * <ol>
 *   <li>The range has stopped moving.
 *   <li>A round that began afterwards has compared its replicas, from the held horizon on.
 *   <li>The next round has been closed, and no holder of the range is absent.
 * </ol>
 *
 * <p><b>Unreported writes.</b> A node that is absent, or has left the cluster, cannot report which
 * replicas lack its last writes. So the next two rounds compare the recent data of all nodes. In
 * later rounds, only the nodes that still get requests from an absent node ask for a comparison.
 *
 * <p>Immutable. {@code RoundRules} computes the next value.
 *
 * @param newest the round in progress, or the last one
 * @param fence number of the last round that all its nodes have closed. Requests that were planned
 *     earlier are refused
 * @param equalSeconds all replicas have the writes from before this wall time, except the nodes in
 *     {@code absences} and the ranges in {@code held}; 0 before the first comparison
 * @param horizonSeconds tombstones from before this wall time can be purged, except those that a
 *     node in {@code absences} may lack, those of the ranges in {@code held}, and those that {@code
 *     hintWait} keeps. Set when a round is closed
 * @param compareSince the nodes that may lack data, with the least timestamp of this data. The
 *     present round compares them
 * @param absences the nodes that may lack tombstones, because they were left out of a round or may
 *     have lost data. A node is removed one round after it was compared with the other replicas
 * @param held the ranges with a horizon of their own, by keyspace
 * @param joiningNodes the nodes that have joined the cluster, and have not closed a round yet
 * @param leastBeforeMicros least timestamp of the data that the nodes reported when they closed the
 *     last round
 * @param comparedSinceMicros least timestamp of the data that the last comparison has exchanged;
 *     {@link Long#MAX_VALUE} if there was none. A crash can lose this data again
 * @param unreported number of further rounds in which any node may lack unreported writes
 * @param compared number of rounds that were compared
 * @param imports the tables with imported data that not all replicas have compared. Each purges
 *     nothing in a range until the horizon of that range is after the given wall time.
 * @param backdated the tables whose data may be older than the least timestamps above
 * @param hintWait the wait of all tables for hints and logged batches
 * @param marked the tables that also wait while a single node is absent
 */
public record RepairRounds(
    RepairRound newest,
    long fence,
    long equalSeconds,
    long horizonSeconds,
    SortedMap<UUID, Long> compareSince,
    SortedMap<UUID, Absence> absences,
    SortedMap<String, HeldRanges> held,
    SortedSet<UUID> joiningNodes,
    long leastBeforeMicros,
    long comparedSinceMicros,
    int unreported,
    long compared,
    SortedMap<UUID, Long> imports,
    BackdatedTables backdated,
    HintWait hintWait,
    MarkedTables marked) {

  /** The state before the first round. */
  public static final RepairRounds NONE =
      new RepairRounds(
          RepairRound.NONE,
          0,
          0,
          0,
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeSet<>(),
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          0,
          0,
          new TreeMap<>(),
          BackdatedTables.NONE,
          HintWait.NONE,
          MarkedTables.NONE);

  /** Number of rounds in which all rows are compared completely. */
  private static final int SLICES = 512;

  /**
   * A node that may lack tombstones.
   *
   * @param horizonSeconds the node has all tombstones from before this wall time
   * @param sinceMicros least timestamp of the writes that it may lack
   * @param isBack whether it was compared with the other replicas in the last round
   * @param closedRound the node has closed this round, or a later one
   */
  public record Absence(long horizonSeconds, long sinceMicros, boolean isBack, long closedRound) {
    public Absence lackingSince(long micros) {
      return new Absence(horizonSeconds, Math.min(micros, sinceMicros), isBack, closedRound);
    }

    public Absence withHorizonUpTo(long seconds) {
      return new Absence(Math.min(horizonSeconds, seconds), sinceMicros, isBack, closedRound);
    }

    public Absence back(boolean back) {
      return new Absence(horizonSeconds, sinceMicros, back, closedRound);
    }
  }

  public RepairRounds {
    compareSince = Persistent.map(compareSince);
    absences = Persistent.map(absences);
    imports = Persistent.map(imports);
    held = Collections.unmodifiableSortedMap(new TreeMap<>(held));
    joiningNodes = Collections.unmodifiableSortedSet(new TreeSet<>(joiningNodes));
  }

  /** Returns the horizon to which the rounds so far will lead. It should be in the past. */
  public long comingHorizonSeconds() {
    long start = Math.max(equalSeconds, newest.startSeconds());
    return Math.max(horizonSeconds, start - newest.marginSeconds());
  }

  /** Returns the horizon after the close of the present round. The margin can change. */
  public long nextHorizonSeconds() {
    return Math.max(horizonSeconds, equalSeconds - newest.marginSeconds());
  }

  /** Returns the greatest horizon that a table has in any range. */
  public long commonHorizonSeconds() {
    return Math.min(horizonSeconds, hintWait.horizonSeconds());
  }

  /** Returns the horizon of a table in the ranges that are not held, and have no absent holder. */
  public long commonHorizonSeconds(UUID table) {
    Mark mark = marked.marks().get(table);
    return mark == null
        ? commonHorizonSeconds()
        : Math.min(
            commonHorizonSeconds(),
            Math.max(mark.horizonSeconds(), marked.hintWait().horizonSeconds()));
  }

  /** Returns the epoch from which on no horizon has passed a write, whatever its timestamp. */
  public long horizonFence(UUID table) {
    Mark mark = marked.marks().get(table);
    long ofAll = Math.min(fence, hintWait.fence());
    return mark == null
        ? ofAll
        : Math.min(ofAll, Math.max(mark.fence(), marked.hintWait().fence()));
  }

  /** Returns whether the purge of some table waits for hints and logged batches. */
  public boolean waitsForHints() {
    return hintWait.isWaiting() || (marked.hintWait().isWaiting() && !marked.marks().isEmpty());
  }

  /** Returns how long some table had waited when the newest round began; 0 if none waits. */
  public long secondsOfHintWait() {
    long ofMarked = marked.marks().isEmpty() ? Long.MAX_VALUE : marked.hintWait().sinceSeconds();
    return Math.max(0, newest.startSeconds() - Math.min(hintWait.sinceSeconds(), ofMarked));
  }

  /** Returns the ranges of a keyspace that have a horizon of their own. */
  public HeldRanges held(String keyspace) {
    return held.getOrDefault(keyspace, HeldRanges.NONE);
  }

  /**
   * Returns the wall time before which the tombstones of a row can be purged; 0 if none can. Their
   * timestamps must also be lower than this time.
   *
   * @param holders the holders of the row
   */
  public long purgeableBeforeSeconds(TableMetadata table, long token, Collection<UUID> holders) {
    return Math.min(
        commonHorizonSeconds(table.id()), purgeableBeforeSeconds(table.keyspace(), token, holders));
  }

  /** The same for the tables of a keyspace that are not {@link #marked}. */
  public long purgeableBeforeSeconds(String keyspace, long token, Collection<UUID> holders) {
    Hold hold = held(keyspace).at(token);
    long ofRange = hold == null ? horizonOfAbsent(absences, holders) : hold.horizonSeconds();
    return Math.min(commonHorizonSeconds(), ofRange);
  }

  /** Returns the least horizon of the absent nodes among some; {@link Long#MAX_VALUE} if none. */
  public static long horizonOfAbsent(Map<UUID, Absence> absences, Collection<UUID> nodes) {
    long horizon = Long.MAX_VALUE;
    for (UUID node : nodes) {
      Absence absence = absences.get(node);
      if (absence != null) {
        horizon = Math.min(horizon, absence.horizonSeconds);
      }
    }
    return horizon;
  }

  /** Returns a round that a node has closed, perhaps not its last one; 0 if none is known. */
  public long closedRound(UUID hostId) {
    Absence absence = absences.get(hostId);
    if (absence != null) {
      return absence.closedRound;
    }
    return joiningNodes.contains(hostId) ? 0 : fence;
  }

  /**
   * Returns the wall time before which the tombstones of some tokens may have been purged. The time
   * stands still while they are held.
   */
  public long purgedBeforeSeconds(TableMetadata table, TokenRange tokens) {
    HeldRanges ranges = held(table.keyspace());
    long seconds = 0;
    for (TokenRange range : tokens.split(ranges::lastTokenOfRange)) {
      Hold hold = ranges.at(range.first());
      seconds = hold == null ? Long.MAX_VALUE : Math.max(seconds, hold.horizonSeconds());
    }
    return Math.min(commonHorizonSeconds(table.id()), seconds);
  }

  /**
   * Returns whether replicas with some horizon may still differ in the imported data of a table.
   */
  public boolean awaitsImport(UUID table, long ownHorizonSeconds) {
    Long seconds = imports.get(table);
    return seconds != null && ownHorizonSeconds <= seconds;
  }

  /** Returns whether the newest round skips a token, because it moves or has just moved. */
  public boolean skips(String keyspace, long token) {
    Hold hold = held(keyspace).at(token);
    return hold != null && hold.isSkipped();
  }

  /**
   * Returns the least timestamp of the data that the replicas of a token have to compare; {@link
   * Long#MAX_VALUE} if they are known to be equal. A {@link #backdated} table may need more.
   */
  public long compareSince(String keyspace, long token, List<NodeInfo> replicas) {
    Hold hold = held(keyspace).at(token);
    long since = hold == null ? Long.MAX_VALUE : hold.sinceMicros();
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
   * Returns the tokens whose rows a node compares completely in this round, to find unexpected
   * differences. Each round takes the next 1/512 of the node's ranges. So each node has a share of
   * the work that matches its share of the rows.
   *
   * @param ranges the ranges that the node compares, in order
   */
  public List<TokenRange> completelyCompared(List<TokenRange> ranges) {
    // Numbers of tokens are unsigned, and the whole ring has 0 of them. The width is rounded up.
    long total = ranges.stream().mapToLong(range -> range.last() - range.first() + 1).sum();
    long width = Long.divideUnsigned(total - 1, SLICES) + 1;
    long skipped = compared % SLICES * width;
    long wanted = width;
    List<TokenRange> slice = new ArrayList<>();
    for (TokenRange range : ranges) {
      long span = range.last() - range.first();
      if (Long.compareUnsigned(skipped, span) > 0) {
        skipped -= span + 1;
      } else if (wanted > 0) {
        long first = range.first() + skipped;
        boolean fits = Long.compareUnsigned(wanted - 1, range.last() - first) <= 0;
        long last = fits ? first + wanted - 1 : range.last();
        slice.add(new TokenRange(first, last));
        wanted -= last - first + 1;
        skipped = 0;
      }
    }
    return slice;
  }
}

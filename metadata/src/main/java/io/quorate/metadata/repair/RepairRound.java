package io.quorate.metadata.repair;

import io.quorate.metadata.schema.Persistent;
import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The newest repair round. See {@link RepairRounds}.
 *
 * @param number epoch at which the round began; 0 if there was none
 * @param stepEpoch epoch at which the step began, or began again
 * @param awaited nodes that have not completed the step
 * @param absent nodes that were left out of the round
 * @param startSeconds wall time at the start of the round, by the clock that is furthest behind
 * @param marginSeconds the clocks of nodes and clients may differ by less than this
 * @param leastMicros least timestamp of the data that the nodes have received since the last round;
 *     {@link Long#MAX_VALUE} if there is none
 * @param lacking nodes that may lack some of this data
 */
public record RepairRound(
    long number,
    Step step,
    long stepEpoch,
    SortedSet<UUID> awaited,
    SortedSet<UUID> absent,
    long startSeconds,
    long marginSeconds,
    long leastMicros,
    SortedSet<UUID> lacking) {

  static final RepairRound NONE =
      new RepairRound(
          0, Step.DONE, 0, new TreeSet<>(), new TreeSet<>(), 0, 0, Long.MAX_VALUE, new TreeSet<>());

  /** The progress of a round. */
  public enum Step {
    /** The nodes complete the writes that they planned before the round. */
    CLOSING,
    /** The nodes compare the rows that a replica may lack. */
    COMPARING,
    /** The round is complete, or was given up. */
    DONE
  }

  public RepairRound {
    awaited = Persistent.set(awaited);
    absent = Persistent.set(absent);
    lacking = Persistent.set(lacking);
  }

  /** Returns whether the round waits for a node to complete the present step. */
  public boolean awaits(UUID hostId) {
    return awaited.contains(hostId);
  }

  /** Begins a round. The reports of a round that was given up are kept. */
  public RepairRound next(
      long epoch, Collection<UUID> nodes, SortedSet<UUID> down, long wallSeconds, long margin) {
    SortedSet<UUID> participants = new TreeSet<>(nodes);
    participants.removeAll(down);
    return new RepairRound(
        epoch, Step.CLOSING, epoch, participants, down, wallSeconds, margin, leastMicros, lacking);
  }

  public RepairRound closedBy(
      UUID hostId, long wallSeconds, long micros, Collection<UUID> mayLack) {
    SortedSet<UUID> stillAwaited = Persistent.set(awaited).minus(hostId);
    SortedSet<UUID> more = Persistent.set(lacking).plusAll(mayLack);
    return new RepairRound(
        number,
        step,
        stepEpoch,
        stillAwaited,
        absent,
        Math.min(startSeconds, wallSeconds),
        marginSeconds,
        Math.min(leastMicros, micros),
        more);
  }

  /** Begins a step, and removes the reports of the last step. */
  public RepairRound at(Step next, long epoch, Collection<UUID> nowAwaited) {
    return new RepairRound(
        number,
        next,
        epoch,
        new TreeSet<>(nowAwaited),
        absent,
        startSeconds,
        marginSeconds,
        Long.MAX_VALUE,
        new TreeSet<>());
  }

  /** Returns this round with a start that is not after a time. */
  public RepairRound begunBy(long wallSeconds) {
    long start = Math.min(startSeconds, wallSeconds);
    return new RepairRound(
        number, step, stepEpoch, awaited, absent, start, marginSeconds, leastMicros, lacking);
  }

  public RepairRound endedBy(UUID hostId) {
    SortedSet<UUID> stillAwaited = Persistent.set(awaited).minus(hostId);
    return with(step, stepEpoch, stillAwaited, absent);
  }

  /** Continues without some of the nodes. */
  public RepairRound without(Collection<UUID> hosts, long epoch, Collection<UUID> nowAwaited) {
    SortedSet<UUID> more = new TreeSet<>(absent);
    more.addAll(hosts);
    SortedSet<UUID> stillAwaited = new TreeSet<>(nowAwaited);
    stillAwaited.removeAll(hosts);
    return with(step, epoch, stillAwaited, more);
  }

  /** Forgets the nodes that have left the cluster. */
  public RepairRound among(Set<UUID> nodes) {
    SortedSet<UUID> stillAwaited = new TreeSet<>(awaited);
    stillAwaited.retainAll(nodes);
    SortedSet<UUID> stillAbsent = new TreeSet<>(absent);
    stillAbsent.retainAll(nodes);
    return with(step, stepEpoch, stillAwaited, stillAbsent);
  }

  /** Ends the round early. The next round uses its reports. */
  public RepairRound givenUp() {
    return with(Step.DONE, stepEpoch, new TreeSet<>(), absent);
  }

  private RepairRound with(
      Step now, long epoch, SortedSet<UUID> nowAwaited, SortedSet<UUID> nowAbsent) {
    return new RepairRound(
        number,
        now,
        epoch,
        nowAwaited,
        nowAbsent,
        startSeconds,
        marginSeconds,
        leastMicros,
        lacking);
  }
}

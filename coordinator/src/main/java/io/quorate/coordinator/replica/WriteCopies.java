package io.quorate.coordinator.replica;

import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.strategy.CompactionSettings;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The rule for the copies of a write that wait outside the tables: in a hint, in the batch log, or
 * in a Paxos register. It answers two questions, always for the token of the row:
 *
 * <ul>
 *   <li><b>May the copy be applied again?</b> Only if no tombstone that hides it can have been
 *       purged. That holds until the purge horizon of the row passes the write.
 *   <li><b>May the copy be dropped?</b> Only if each replica has the write, or something that hides
 *       it. The same horizon proves that for a write which a replica has acknowledged. Nothing
 *       proves it for an <em>only copy</em>: a hint that has counted at {@code ANY}, or a logged
 *       batch.
 * </ul>
 *
 * <p>So the horizon must not pass an only copy, and the rounds wait for these copies ({@code
 * HintWait}). If an operator has switched that wait off, a copy that comes too late is {@linkplain
 * Fate#GIVE_UP given up}.
 *
 * <p>The commit log needs no answer. While it has a write, its node keeps the tombstones that hide
 * the write, and removes no rows of its ranges without a tombstone ({@code
 * Maintenance.Checkpoint}).
 */
public final class WriteCopies {
  private WriteCopies() {}

  /** The decision about one copy. */
  public enum Fate {
    /** Send the copy to the replicas, and keep it until they have it. */
    APPLY,
    /** The copy could bring deleted rows back, and a replica has had the write. */
    DROP,
    /** The copy is too old by one clock. Ask again when another clock agrees or contradicts. */
    KEEP,
    /** The copy could bring deleted rows back, but no replica may have the write. Report it. */
    GIVE_UP
  }

  /** The kind of a copy. */
  public enum Kind {
    /** A hint for a write that has not relied on it. */
    HINT,
    /** A hint that has counted at {@code ANY}, or a mutation of a logged batch. */
    ONLY_COPY,
    /** The committed update in a register that a new replica has fetched. */
    REGISTER
  }

  /**
   * Decides about a copy.
   *
   * <p>In a table that purges by age, a copy is too old after {@code gc_grace_seconds}. That period
   * may be 0. So a hint also gets the time until a round is closed, and an only copy waits as long
   * as in other tables: such a table trades deletions for space, but not acknowledged writes.
   */
  public static Fate fate(
      ClusterMetadata metadata,
      TableMetadata table,
      Mutation mutation,
      long plannedEpoch,
      Kind kind,
      Clock clock) {
    Fate ifTooOld = kind == Kind.ONLY_COPY ? Fate.GIVE_UP : Fate.DROP;
    if (plannedEpoch <= metadata.epoch()
        && metadata.placement().holders(table.keyspace(), mutation.token()).isEmpty()) {
      return ifTooOld; // the operator has given up the last replica, and the purge must not wait
    }
    boolean isPassed = isBelowHorizon(metadata, table, mutation, plannedEpoch);
    if (!CompactionSettings.purgesByAge(table.options().compaction())) {
      return isPassed ? ifTooOld : Fate.APPLY;
    }
    long graceEndSeconds =
        TimeUnit.MICROSECONDS.toSeconds(mutation.oldestMicros()) + table.options().gcGraceSeconds();
    boolean isJudgedByAge =
        switch (kind) {
          case HINT -> predatesClosedRound(metadata, plannedEpoch);
          case ONLY_COPY -> isPassed;
          case REGISTER -> true;
        };
    if (!isJudgedByAge || clock.wallSeconds() <= graceEndSeconds) {
      return Fate.APPLY;
    }
    return clock.confirmedSeconds() <= graceEndSeconds ? Fate.KEEP : ifTooOld;
  }

  /**
   * Returns whether the purge horizon of a row has passed a write. If a replica has applied the
   * write, the repair rounds have then brought it to all holders of the row.
   */
  public static boolean isBelowHorizon(
      ClusterMetadata metadata, TableMetadata table, Mutation mutation, long plannedEpoch) {
    RepairRounds rounds = metadata.repairRounds();
    // A client can choose any timestamp, so the write must be old by its epoch too. Most are not.
    if (plannedEpoch >= rounds.fence() || plannedEpoch >= rounds.horizonFence(table.id())) {
      return false;
    }
    Set<UUID> holders = metadata.placement().holders(table.keyspace(), mutation.token());
    long seconds = rounds.purgeableBeforeSeconds(table, mutation.token(), holders);
    return mutation.oldestMicros() < TimeUnit.SECONDS.toMicros(seconds);
  }

  /** Returns whether a repair round was closed after a write had been planned. */
  public static boolean predatesClosedRound(ClusterMetadata metadata, long plannedEpoch) {
    return plannedEpoch < metadata.repairRounds().fence();
  }

  /**
   * Returns the epoch with which a stored hint is sent. Normally this is the present epoch. If the
   * hint is late, this is the lowest epoch that replicas accept now. So they refuse the message if
   * it arrives after the next round was closed, which may move the horizon.
   */
  public static long epochOfReplay(ClusterMetadata metadata, UUID table, long plannedEpoch) {
    return predatesClosedRound(metadata, plannedEpoch) ? metadata.fence(table) : metadata.epoch();
  }
}

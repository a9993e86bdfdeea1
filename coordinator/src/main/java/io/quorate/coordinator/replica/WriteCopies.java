package io.quorate.coordinator.replica;

import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.row.Mutation;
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
 * HintGrace}). A copy that comes after the end of that wait is {@linkplain Fate#GIVE_UP given up}.
 *
 * <p>The commit log needs no answer. While it has a write, its node keeps the tombstones that hide
 * the write, and removes no rows without a tombstone ({@code Maintenance.Checkpoint}).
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

  /**
   * Decides about a copy.
   *
   * <p>A table that purges by age trades deletions for space, but not acknowledged writes. So its
   * only copies are applied for as long as those of other tables.
   *
   * @param plannedEpoch the epoch of the metadata with which the write was planned
   * @param isOnlyCopy whether the write counts as stored although no replica may have it
   */
  public static Fate fate(
      ClusterMetadata metadata,
      TableMetadata table,
      Mutation mutation,
      long plannedEpoch,
      boolean isOnlyCopy,
      Clock clock) {
    Fate ifTooOld = isOnlyCopy ? Fate.GIVE_UP : Fate.DROP;
    boolean isPassed = isBelowHorizon(metadata, table, mutation, plannedEpoch);
    if (!CompactionSettings.purgesByAge(table.options().compaction())) {
      return isPassed ? ifTooOld : Fate.APPLY;
    }
    long graceEndSeconds =
        TimeUnit.MICROSECONDS.toSeconds(mutation.oldestMicros()) + table.options().gcGraceSeconds();
    boolean isJudgedByAge = isOnlyCopy ? isPassed : isLate(metadata, plannedEpoch);
    if (!isJudgedByAge || clock.wallSeconds() <= graceEndSeconds) {
      return Fate.APPLY;
    }
    return clock.confirmedSeconds() <= graceEndSeconds ? Fate.KEEP : ifTooOld;
  }

  /**
   * Returns whether the purge horizon of a row has passed a write. If a replica has applied the
   * write, the repair rounds have then brought it to all holders of the row.
   *
   * <p>The epoch counts too, because a client can choose any timestamp. A write with an old one
   * stays above the horizon for as long as the other writes of its time.
   */
  public static boolean isBelowHorizon(
      ClusterMetadata metadata, TableMetadata table, Mutation mutation, long plannedEpoch) {
    return plannedEpoch < metadata.repairRounds().horizonEpoch()
        && mutation.oldestMicros()
            < TimeUnit.SECONDS.toMicros(
                PurgeHorizon.horizonSeconds(metadata, table.keyspace(), mutation.token()));
  }

  /** Returns whether a repair round was closed after a write had been planned. */
  public static boolean isLate(ClusterMetadata metadata, long plannedEpoch) {
    return plannedEpoch < metadata.repairRounds().fence();
  }

  /**
   * Returns the epoch with which a stored hint is sent. Normally this is the present epoch. If the
   * hint is late, this is the lowest epoch that replicas accept now. So they refuse the message if
   * it arrives after the next round was closed, which may move the horizon.
   */
  public static long epochOfReplay(ClusterMetadata metadata, long plannedEpoch) {
    return isLate(metadata, plannedEpoch) ? metadata.fence() : metadata.epoch();
  }
}

package io.quorate.metadata.repair;

import io.quorate.metadata.schema.Persistent;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The tables that have had a write at {@code ANY} or a logged batch. Only they can have writes that
 * no replica has, so only their purge waits for the hints of an absent node (rule A19).
 *
 * @param hintWait the wait of these tables
 * @param roundsUntilComplete the number of further rounds that must be closed without a wait. Until
 *     then, any table may have such writes from before an upgrade
 * @param singleLogEpoch a batch from before this epoch may be in only one batch log, because a node
 *     has left, was alone in its data centre, or has lost entries of its log
 */
public record MarkedTables(
    SortedMap<UUID, Mark> marks, HintWait hintWait, int roundsUntilComplete, long singleLogEpoch) {

  /** Two rounds, because the first one may have begun before the upgrade was finalized. */
  public static final MarkedTables NONE = new MarkedTables(new TreeMap<>(), HintWait.NONE, 2, 0);

  /**
   * @param epoch of the change that has marked the table
   * @param horizonSeconds the horizon of the table at that time. A wait must not lower it
   * @param fence the fence of that horizon
   */
  public record Mark(long epoch, long horizonSeconds, long fence) {
    public Mark withHorizonUpTo(long seconds) {
      return new Mark(epoch, Math.min(horizonSeconds, seconds), fence);
    }
  }

  public MarkedTables {
    marks = Persistent.map(marks);
  }

  /** Returns whether a table had its mark at an epoch. */
  public boolean had(UUID table, long epoch) {
    Mark mark = marks.get(table);
    return mark != null && mark.epoch <= epoch;
  }
}

package io.quorate.paxos.lock;

import io.quorate.coordinator.clock.HybridClock;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.FragmentOverlap;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RowReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one timestamp of a conditional update or a transaction (rule T5 in
 * docs/internals/transactions.md). It is the time of the cluster's clock, unless the changes
 * replace data that is not older.
 *
 * <p>A timestamp far ahead of the clock is a mistake of a client, and makes ordinary writes of its
 * value ineffective. So it must not reach other values. Example: account 1 was written with
 * nanoseconds. An update of its balance alone gets that timestamp plus 1. A transfer to account 2
 * is refused.
 *
 * @param refusal null if the changes may have the timestamp
 */
public record ChangeTimestamp(long micros, @Nullable RequestFailure refusal) {

  /**
   * The change of one partition.
   *
   * @param found the stored rows, as a fragment
   * @param mutation encoded; empty if nothing changes
   */
  public record Change(TableMetadata table, byte[] found, byte[] mutation) {

    /** Returns the timestamp to exceed. It is exact only if it is not below the clock. */
    private long replacedMicros(long clockMicros) {
      return mutation.length == 0
              || Mutation.of(table.id(), 0, new byte[1], found).newestMicros() < clockMicros
          ? RowReader.NO_TIMESTAMP
          : FragmentOverlap.newestMicros(found, Mutation.of(mutation).fragment());
    }

    private boolean touchesOnlyDataSince(long micros) {
      return mutation.length == 0
          || FragmentOverlap.touchesOnlyDataSince(micros, found, Mutation.of(mutation).fragment());
    }
  }

  /** Chooses the timestamp for changes that were evaluated with the time of the clock. */
  public static ChangeTimestamp of(List<Change> changes, long clockMicros) {
    long replaced = RowReader.NO_TIMESTAMP;
    TableMetadata table = null;
    for (Change change : changes) {
      long its = change.replacedMicros(clockMicros);
      if (its > replaced) {
        replaced = its;
        table = change.table();
      }
    }
    if (replaced == Long.MAX_VALUE) {
      return refused(
          "A value has the greatest possible timestamp, so no update can replace it."
              + " Store the row under another key");
    }
    long far = clockMicros + HybridClock.MAX_LEAD_MICROS;
    long asFar = Math.max(far, Math.max(far, replaced) - HybridClock.MAX_LEAD_MICROS);
    if (replaced >= far && !changes.stream().allMatch(each -> each.touchesOnlyDataSince(asFar))) {
      return refused(
          ("The statement replaces a value of table %s whose timestamp %d is in the future. Its"
                  + " other changes would get that timestamp too, and later writes of them would"
                  + " be lost. Nothing was changed. Change the value in a statement of its own, or"
                  + " repair its timestamp (docs/clocks.md)")
              .formatted(table, replaced));
    }
    return new ChangeTimestamp(Math.max(clockMicros, replaced + 1), null);
  }

  private static ChangeTimestamp refused(String why) {
    return new ChangeTimestamp(RowReader.NO_TIMESTAMP, RequestFailure.invalid(why));
  }
}

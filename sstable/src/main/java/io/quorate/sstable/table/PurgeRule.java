package io.quorate.sstable.table;

import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;

/**
 * Decides which tombstones all replicas have received. Compaction purges such a tombstone when it
 * covers no older data on this node. Called on background threads; safe for concurrent use.
 */
@FunctionalInterface
public interface PurgeRule {

  /** Assumes that all replicas have received a tombstone after {@code gc_grace_seconds}. */
  PurgeRule AFTER_GRACE =
      (tableId, settings, nowSeconds) ->
          Horizon.of(
              new Purge(Math.max(0, nowSeconds - settings.gcGraceSeconds()), Long.MAX_VALUE));

  /**
   * Returns the tombstones of a table that all replicas have received by now. A compaction calls
   * this method once, before it looks for older data in the memtables. Later, the method could
   * return more tombstones, and the memtables could have received older data that these cover.
   */
  Horizon horizon(UUID tableId, TableSettings settings, long nowSeconds);

  /**
   * Returns the wall time up to which compaction may turn expired values into tombstones. That
   * cannot be undone, so a cluster confirms the time by other clocks.
   *
   * @param nowSeconds the wall clock of this node
   */
  default long confirmedSeconds(long nowSeconds) {
    return nowSeconds;
  }

  /** The tombstones that all replicas have received. They may differ between tokens. */
  interface Horizon {

    /** Returns the tombstones that can be purged in the partitions with a token. */
    Purge at(long token);

    /** Returns the tombstones that can be purged in all partitions. */
    Purge everywhere();

    /** Returns a horizon that purges nothing in some ranges. */
    default Horizon except(List<TokenRange> ranges) {
      if (ranges.isEmpty()) {
        return this;
      }
      Horizon elsewhere = this;
      return new Horizon() {
        @Override
        public Purge at(long token) {
          return TokenRange.anyContains(ranges, token) ? Purge.NONE : elsewhere.at(token);
        }

        @Override
        public Purge everywhere() {
          return Purge.NONE;
        }
      };
    }

    /** The same tombstones for all tokens. */
    static Horizon of(Purge all) {
      return new Horizon() {
        @Override
        public Purge at(long token) {
          return all;
        }

        @Override
        public Purge everywhere() {
          return all;
        }
      };
    }
  }
}

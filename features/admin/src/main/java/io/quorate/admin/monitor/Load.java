package io.quorate.admin.monitor;

import io.quorate.environment.Histogram;
import io.quorate.node.clients.RequestStats;
import io.quorate.sstable.table.TableUse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The load of this node between two moments. */
record Load(LoadTotals from, LoadTotals to) {

  /**
   * The requests for a table on this node, as a replica.
   *
   * @param reads number of reads of a partition
   * @param scans number of pages that were read from token ranges
   * @param tombstoneReads see {@link TableUse#tombstoneReads}
   */
  record OfTable(
      UUID id, long diskBytes, long reads, long scans, long writes, long tombstoneReads) {}

  double seconds() {
    return Math.max(1, to.atNanos() - from.atNanos()) / 1e9;
  }

  /** Converts a number of events in this period to a rate. */
  double perSecond(long count) {
    return count / seconds();
  }

  long requests() {
    return to.requests() - from.requests();
  }

  /** Returns the number of errors of some groups in {@link RequestStats#ERRORS}. */
  long errors(List<String> groups) {
    return groups.stream()
        .mapToInt(RequestStats.ERRORS::indexOf)
        .mapToLong(group -> to.errors()[group] - from.errors()[group])
        .sum();
  }

  /** Returns the durations of the reads of a partition, in microseconds. */
  Histogram reads() {
    return to.reads().minus(from.reads());
  }

  /** Returns the durations of the writes, in microseconds. */
  Histogram writes() {
    return to.writes().minus(from.writes());
  }

  /** Returns the mean duration of a sync of the commit log. A sync that has not ended counts. */
  double syncMillis() {
    long syncs = to.logSyncs() - from.logSyncs();
    return (to.logSyncNanos() - from.logSyncNanos()) / 1e6 / Math.max(1, syncs);
  }

  /** Returns the share of the time in which the commit log was syncing. */
  double syncShare() {
    return (to.logSyncNanos() - from.logSyncNanos()) / 1e9 / seconds();
  }

  /** Returns all tables that exist at the later moment. */
  List<OfTable> tables() {
    List<OfTable> tables = new ArrayList<>();
    to.tables()
        .forEach((id, use) -> {
          TableUse before = from.tables().getOrDefault(id, new TableUse(id, 0, 0, 0, 0, 0, 0, 0));
          tables.add(
              new OfTable(
                  id,
                  use.diskBytes(),
                  use.reads() - before.reads(),
                  use.scans() - before.scans(),
                  use.writes() - before.writes(),
                  use.tombstoneReads() - before.tombstoneReads()));
        });
    return tables;
  }

  /** Returns the share of the blocks that were found in the cache; null if none was read. */
  @Nullable Double cacheHitRatio() {
    long hits = to.cacheHits() - from.cacheHits();
    long all = hits + to.cacheMisses() - from.cacheMisses();
    return all <= 0 ? null : (double) hits / all;
  }
}

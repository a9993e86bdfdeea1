package io.quorate.node.monitor;

import io.quorate.cql.request.RequestKind;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.TableUse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The counters of this node at one moment. They begin with the start of the node, so two moments
 * have the {@link Load} between them.
 *
 * @param atNanos the moment, by the monotonic clock
 * @param reads number of reads of a partition, by {@link DurationBuckets}
 * @param writes number of writes of all kinds, by {@link DurationBuckets}
 * @param requests number of all requests
 * @param errors number of errors, by their group in {@link RequestStats#ERRORS}
 * @param logSyncs number of syncs of the commit log
 * @param logSyncNanos duration of these syncs
 */
record LoadTotals(
    long atNanos,
    long[] reads,
    long[] writes,
    long requests,
    long[] errors,
    Map<UUID, TableUse> tables,
    long logSyncs,
    long logSyncNanos) {

  static LoadTotals of(AdministeredNode node, long nowNanos) {
    Requests requests = new Requests(node.server().shardStats());
    StorageEngine engine = node.engine();
    Map<UUID, TableUse> tables = new TreeMap<>();
    engine.tableUse().forEach(use -> tables.put(use.tableId(), use));
    return new LoadTotals(
        nowNanos,
        requests.reads,
        requests.writes,
        requests.all,
        requests.errors,
        tables,
        engine.commitLogSyncs(),
        engine.commitLogSyncNanos());
  }

  /** The sums over all shards. */
  private static final class Requests {
    final long[] reads = new long[DurationBuckets.COUNT];
    final long[] writes = new long[DurationBuckets.COUNT];
    final long[] errors = new long[RequestStats.ERRORS.size()];
    long all;

    Requests(List<ShardStats> shards) {
      long[] others = new long[DurationBuckets.COUNT];
      for (ShardStats shard : shards) {
        for (RequestKind kind : RequestKind.values()) {
          long[] counts =
              switch (kind) {
                case READ -> reads;
                case RANGE -> others;
                case WRITE, BATCH, COUNTER, CONDITIONAL -> writes;
              };
          for (ConsistencyLevel level : ConsistencyLevel.values()) {
            add(shard.requests(kind, level), counts);
          }
        }
        add(shard.otherRequests(), others);
      }
    }

    private void add(RequestStats stats, long[] counts) {
      for (int i = 0; i < counts.length; i++) {
        long count = stats.count(i);
        counts[i] += count;
        all += count;
      }
      for (int i = 0; i < errors.length; i++) {
        errors[i] += stats.errors(i);
      }
    }
  }
}

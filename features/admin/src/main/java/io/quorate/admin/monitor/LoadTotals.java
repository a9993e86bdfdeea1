package io.quorate.admin.monitor;

import io.quorate.cql.request.RequestKind;
import io.quorate.environment.Histogram;
import io.quorate.node.clients.CqlServer;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.TableUse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The counters of this node at one moment. They begin with the start of the node, so two moments
 * have the {@link Load} between them.
 *
 * @param atNanos the moment, by the monotonic clock
 * @param reads durations of the reads of a partition, in microseconds
 * @param writes durations of the writes of all kinds, in microseconds
 * @param requests number of all requests
 * @param errors number of errors, by their group in {@link RequestStats#ERRORS}
 * @param logSyncs number of syncs of the commit log
 * @param logSyncNanos duration of these syncs
 */
record LoadTotals(
    long atNanos,
    Histogram reads,
    Histogram writes,
    long requests,
    long[] errors,
    Map<UUID, TableUse> tables,
    long logSyncs,
    long logSyncNanos,
    long cacheHits,
    long cacheMisses) {

  static LoadTotals of(NodeCore node, CqlServer clients) {
    long nowNanos = node.clock().nanos();
    List<RequestStats> all =
        clients.stats().stream()
            .flatMap(shard ->
                Stream.concat(shard.requests((_, _) -> true), Stream.of(shard.otherRequests())))
            .toList();
    long[] errors = new long[RequestStats.ERRORS.size()];
    Arrays.setAll(errors, group -> all.stream().mapToLong(stats -> stats.errors(group)).sum());
    StorageEngine engine = node.engine();
    Map<UUID, TableUse> tables = new TreeMap<>();
    engine.status().tableUse().forEach(use -> tables.put(use.tableId(), use));
    return new LoadTotals(
        nowNanos,
        clients.requestMicros((kind, _) -> kind == RequestKind.READ),
        clients.requestMicros((kind, _) -> kind != RequestKind.READ && kind != RequestKind.RANGE),
        all.stream().mapToLong(stats -> stats.micros().count()).sum(),
        errors,
        tables,
        engine.status().commitLogSyncs(),
        engine.status().commitLogSyncNanos(),
        engine.status().cacheHits(),
        engine.status().cacheMisses());
  }
}

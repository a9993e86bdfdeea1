package io.quorate.admin.monitor;

import io.quorate.cql.request.RequestKind;
import io.quorate.environment.Histogram;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.clients.ShardStats;
import io.quorate.protocol.ConsistencyLevel;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * The metrics of client requests and of the event loops, from the statistics of all shards. A kind
 * and level without requests has no series, because each histogram has some forty lines.
 *
 * @param shards the statistics of each shard, by index
 */
record RequestMetrics(List<ShardStats> shards) {
  /** The first bucket of a series. It includes the lower buckets, and ends at 64 us. */
  private static final int FIRST_BUCKET = Histogram.bucketOf(63);

  /** The upper bounds of the buckets of a series: 64 us, 96 us, 128 us, …, 16.8 s, infinity. */
  private static final double[] BOUNDS_SECONDS =
      IntStream.rangeClosed(FIRST_BUCKET, RequestStats.LAST_BUCKET)
          .mapToDouble(bucket ->
              bucket == RequestStats.LAST_BUCKET
                  ? Double.POSITIVE_INFINITY
                  : Histogram.leastOf(bucket + 1) / 1e6)
          .toArray();

  private static final double NANOS_PER_SECOND = 1e9;

  void addTo(Scrape scrape) {
    for (RequestKind kind : RequestKind.values()) {
      String name = kind.name().toLowerCase(Locale.ROOT);
      for (ConsistencyLevel level : ConsistencyLevel.values()) {
        List<RequestStats> stats =
            shards.stream().map(shard -> shard.requests(kind, level)).toList();
        addRequests(scrape, stats, "kind", name, "consistency", level.name());
      }
    }
    addRequests(scrape, shards.stream().map(ShardStats::otherRequests).toList(), "kind", "other");
    scrape.counter(
        "quorate_hot_partition_refusals",
        "Requests refused, because their partition had too many in flight",
        (double) shards.stream().mapToLong(ShardStats::hotPartitionRefusals).sum());
    for (int i = 0; i < shards.size(); i++) {
      scrape.summary(
          "quorate_shard_delay_seconds",
          "Time that timers of a shard ran late, because the shard was busy",
          shards.get(i).timers(),
          shards.get(i).delayNanos() / NANOS_PER_SECOND,
          "shard",
          Integer.toString(i));
    }
  }

  /** Adds the requests of one kind and level, unless there are none. */
  private static void addRequests(Scrape scrape, List<RequestStats> ofShards, String... labels) {
    long[] counts = new long[BOUNDS_SECONDS.length];
    for (RequestStats stats : ofShards) {
      Histogram micros = stats.micros();
      for (int i = 0; i < micros.length(); i++) {
        counts[Math.max(0, i - FIRST_BUCKET)] += micros.count(i);
      }
    }
    if (Arrays.stream(counts).sum() == 0) {
      return;
    }
    scrape.histogram(
        "quorate_request_duration_seconds",
        "Time from the receipt of a client's request to its answer",
        BOUNDS_SECONDS,
        counts,
        ofShards.stream().mapToDouble(RequestStats::sumNanos).sum() / NANOS_PER_SECOND,
        labels);
    // Also those that are zero: Prometheus does not see an increase in the first value of a series.
    for (int i = 0; i < RequestStats.ERRORS.size(); i++) {
      int group = i;
      scrape.counter(
          "quorate_request_errors",
          "Requests of clients that were answered with an error",
          (double) ofShards.stream().mapToLong(stats -> stats.errors(group)).sum(),
          Scrape.with(labels, "error", RequestStats.ERRORS.get(i)));
    }
  }
}

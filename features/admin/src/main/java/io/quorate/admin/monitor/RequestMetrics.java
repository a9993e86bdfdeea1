package io.quorate.admin.monitor;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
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
 */
final class RequestMetrics implements MultiCollector {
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

  private final List<ShardStats> shards;

  /**
   * @param shards the statistics of each shard, by index
   */
  RequestMetrics(List<ShardStats> shards) {
    this.shards = shards;
  }

  @Override
  public MetricSnapshots collect() {
    Requests requests = new Requests();
    for (RequestKind kind : RequestKind.values()) {
      String name = kind.name().toLowerCase(Locale.ROOT);
      for (ConsistencyLevel level : ConsistencyLevel.values()) {
        requests.add(
            Labels.of("kind", name, "consistency", level.name()),
            shards.stream().map(shard -> shard.requests(kind, level)).toList());
      }
    }
    requests.add(
        Labels.of("kind", "other"), shards.stream().map(ShardStats::otherRequests).toList());
    return MetricSnapshots.of(
        requests.durations.build(), requests.errors.build(), hotPartitionRefusals(), delays());
  }

  private CounterSnapshot hotPartitionRefusals() {
    long refusals = shards.stream().mapToLong(ShardStats::hotPartitionRefusals).sum();
    return CounterSnapshot.builder()
        .name("quorate_hot_partition_refusals")
        .help("Requests refused, because their partition had too many in flight")
        .dataPoint(CounterDataPointSnapshot.builder().value((double) refusals).build())
        .build();
  }

  /** The series of client requests. */
  private static final class Requests {
    final HistogramSnapshot.Builder durations =
        HistogramSnapshot.builder()
            .name("quorate_request_duration_seconds")
            .help("Time from the receipt of a client's request to its answer");

    final CounterSnapshot.Builder errors =
        CounterSnapshot.builder()
            .name("quorate_request_errors")
            .help("Requests of clients that were answered with an error");

    /** Adds the requests of one kind and level, unless there are none. */
    void add(Labels labels, List<RequestStats> ofShards) {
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
      double sumNanos = ofShards.stream().mapToDouble(RequestStats::sumNanos).sum();
      durations.dataPoint(
          HistogramDataPointSnapshot.builder()
              .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_SECONDS, counts))
              .sum(sumNanos / NANOS_PER_SECOND)
              .labels(labels)
              .build());
      // Also those that are zero: Prometheus does not see an increase in the first value of a
      // series.
      for (int i = 0; i < RequestStats.ERRORS.size(); i++) {
        int group = i;
        errors.dataPoint(
            CounterDataPointSnapshot.builder()
                .value((double) ofShards.stream().mapToLong(stats -> stats.errors(group)).sum())
                .labels(labels.add("error", RequestStats.ERRORS.get(i)))
                .build());
      }
    }
  }

  private SummarySnapshot delays() {
    SummarySnapshot.Builder delays =
        SummarySnapshot.builder()
            .name("quorate_shard_delay_seconds")
            .help("Time that timers of a shard ran late, because the shard was busy");
    for (int i = 0; i < shards.size(); i++) {
      delays.dataPoint(
          SummaryDataPointSnapshot.builder()
              .count(shards.get(i).timers())
              .sum(shards.get(i).delayNanos() / NANOS_PER_SECOND)
              .labels(Labels.of("shard", Integer.toString(i)))
              .build());
    }
    return delays.build();
  }
}

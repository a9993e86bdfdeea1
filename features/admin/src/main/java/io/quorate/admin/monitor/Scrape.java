package io.quorate.admin.monitor;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The samples of one answer to Prometheus. Each call adds one series to the metric with its name.
 * Labels are given as names and values in alternation. Owned by the thread that scrapes.
 */
public final class Scrape {
  private final Map<String, MetricSnapshot.Builder<?>> metrics = new TreeMap<>();

  /** Adds a value that may fall. */
  public void gauge(String name, String help, double value, String... labels) {
    metric(name, help, GaugeSnapshot::builder)
        .dataPoint(GaugeDataPointSnapshot.builder().value(value).labels(Labels.of(labels)).build());
  }

  /** Adds a value that only rises. Its name gets the ending {@code _total}. */
  void counter(String name, String help, double value, String... labels) {
    metric(name, help, CounterSnapshot::builder)
        .dataPoint(
            CounterDataPointSnapshot.builder().value(value).labels(Labels.of(labels)).build());
  }

  /** Adds the number of some events, and the sum of their durations. */
  void summary(String name, String help, long count, double seconds, String... labels) {
    var point = SummaryDataPointSnapshot.builder().count(count).sum(seconds);
    metric(name, help, SummarySnapshot::builder).dataPoint(point.labels(Labels.of(labels)).build());
  }

  /** Adds the number of durations up to each bound, and their sum. */
  void histogram(
      String name, String help, double[] bounds, long[] counts, double seconds, String... labels) {
    ClassicHistogramBuckets buckets = ClassicHistogramBuckets.of(bounds, counts);
    var point = HistogramDataPointSnapshot.builder().classicHistogramBuckets(buckets).sum(seconds);
    metric(name, help, HistogramSnapshot::builder)
        .dataPoint(point.labels(Labels.of(labels)).build());
  }

  /** Adds a series that has only labels. Its name gets the ending {@code _info}. */
  void info(String name, String help, String... labels) {
    metric(name, help, InfoSnapshot::builder)
        .dataPoint(new InfoDataPointSnapshot(Labels.of(labels)));
  }

  @SuppressWarnings("unchecked") // all series of a name have one type
  private <B extends MetricSnapshot.Builder<B>> B metric(
      String name, String help, Supplier<B> type) {
    return (B)
        metrics.computeIfAbsent(name, _ -> type.get().name(name.replace('.', '_')).help(help));
  }

  /** Returns labels with one more. */
  static String[] with(String[] labels, String name, String value) {
    return Stream.concat(Stream.of(labels), Stream.of(name, value)).toArray(String[]::new);
  }

  /** Returns all samples in the text format of Prometheus. */
  String text() {
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    metrics.values().forEach(metric -> all.metricSnapshot(metric.build()));
    return PrometheusTextFormatWriter.create().toDebugString(all.build());
  }
}

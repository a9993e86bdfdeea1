package io.quorate.admin.monitor;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.quorate.environment.Histogram;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.WritePacer;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.table.TableHistograms;
import io.quorate.sstable.table.TableUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;

/** The metrics of the largest tables on this node. The limit keeps the answer short. */
final class TableMetrics implements MultiCollector {
  static final int MAX_TABLES = 100;

  /** The upper bounds of the buckets of a duration: 2 us, 4 us, 8 us, …, 8.4 s, infinity. */
  private static final double[] BOUNDS_SECONDS =
      DoubleStream.concat(
              DoubleStream.iterate(2, micros -> 2 * micros).limit(23).map(micros -> micros / 1e6),
              DoubleStream.of(Double.POSITIVE_INFINITY))
          .toArray();

  private final NodeCore node;

  private record Named(Labels labels, TableUse use) {}

  TableMetrics(NodeCore node) {
    this.node = node;
  }

  @Override
  public MetricSnapshots collect() {
    List<Named> tables = largest();
    GaugeSnapshot.Builder sizes =
        GaugeSnapshot.builder()
            .name("quorate_table_size_bytes")
            .help("Size of a table's SSTables on this node");
    HistogramSnapshot.Builder reads =
        HistogramSnapshot.builder()
            .name("quorate_table_read_duration_seconds")
            .help("Time in which this replica reads one partition of a table; sampled");
    HistogramSnapshot.Builder writes =
        HistogramSnapshot.builder()
            .name("quorate_table_write_duration_seconds")
            .help(
                "Time in which this replica applies a write to a table, without the sync; sampled");
    GaugeSnapshot.Builder backlogs =
        GaugeSnapshot.builder()
            .name("quorate_table_compaction_backlog")
            .help("Sorted runs of a table that wait to be merged; above 8, its writes are paced");
    CounterSnapshot.Builder delays =
        CounterSnapshot.builder()
            .name("quorate_table_write_delay_seconds")
            .help("Time for which writes to a table have waited for flushes and compaction");
    for (Named table : tables) {
      WritePacer.Status pace = node.engine().writePacer().status(table.use().tableId());
      if (pace != null) {
        backlogs.dataPoint(
            GaugeDataPointSnapshot.builder().value(pace.backlog()).labels(table.labels()).build());
        delays.dataPoint(
            CounterDataPointSnapshot.builder()
                .value(pace.waitedNanos() / 1e9)
                .labels(table.labels())
                .build());
      }
      TableHistograms durations = node.engine().status().tableHistograms(table.use().tableId());
      if (durations != null) {
        add(reads, table, durations.readMicros());
        add(writes, table, durations.writeMicros());
      }
      sizes.dataPoint(
          GaugeDataPointSnapshot.builder()
              .value((double) table.use().diskBytes())
              .labels(table.labels())
              .build());
    }
    return MetricSnapshots.of(
        sizes.build(),
        backlogs.build(),
        delays.build(),
        reads.build(),
        writes.build(),
        greatest(
            tables,
            "largest_bytes",
            "Size of a table's largest partition, row and collection",
            Outlier::bytes),
        greatest(
            tables,
            "most_tombstones",
            "Most tombstones in one partition, row and collection of a table",
            Outlier::tombstones),
        counter(tables, "writes", "Writes to a table on this node", TableUse::writes),
        counter(tables, "reads", "Reads of one partition on this node", TableUse::reads),
        counter(
            tables,
            "scans",
            "Pages read on this node for requests without a partition key, and for other nodes",
            TableUse::scans),
        counter(
            tables,
            "sstables_read",
            "SSTables that reads of one partition have searched",
            TableUse::sstablesRead),
        counter(
            tables,
            "deleted_rows_read",
            "Deleted and expired rows that reads had to skip",
            TableUse::deletedRowsRead));
  }

  /** A table without requests gets no series. */
  private static void add(HistogramSnapshot.Builder durations, Named table, Histogram micros) {
    if (micros.count() == 0) {
      return;
    }
    long[] counts = new long[BOUNDS_SECONDS.length];
    for (int i = 0; i < micros.length(); i++) {
      counts[Math.min(i / 2, counts.length - 1)] += micros.count(i);
    }
    durations.dataPoint(
        HistogramDataPointSnapshot.builder()
            .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_SECONDS, counts))
            .sum(micros.mean() * micros.count() / 1e6)
            .labels(table.labels())
            .build());
  }

  /** Returns the largest tables of the schema. Internal tables have no name. */
  private List<Named> largest() {
    ClusterMetadata metadata = node.metadata();
    List<Named> named = new ArrayList<>();
    for (TableUse use : node.engine().status().tableUse()) {
      TableMetadata table = metadata.table(use.tableId());
      if (table != null) {
        named.add(new Named(Labels.of("keyspace", table.keyspace(), "table", table.name()), use));
      }
    }
    named.sort(Comparator.comparingLong((Named table) -> table.use().diskBytes()).reversed());
    return named.subList(0, Math.min(named.size(), MAX_TABLES));
  }

  private GaugeSnapshot greatest(
      List<Named> tables, String name, String help, ToLongFunction<Outlier> amount) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name("quorate_table_" + name).help(help);
    for (Named table : tables) {
      List<Outlier> outliers = node.engine().status().outliers(table.use().tableId());
      for (Outlier.Kind kind : Outlier.Kind.values()) {
        long greatest =
            outliers.stream()
                .filter(each -> each.place().kind() == kind)
                .mapToLong(amount)
                .max()
                .orElse(0);
        gauge.dataPoint(
            GaugeDataPointSnapshot.builder()
                .value((double) greatest)
                .labels(table.labels().add("kind", kind.text()))
                .build());
      }
    }
    return gauge.build();
  }

  private static CounterSnapshot counter(
      List<Named> tables, String name, String help, ToLongFunction<TableUse> value) {
    CounterSnapshot.Builder counter =
        CounterSnapshot.builder().name("quorate_table_" + name).help(help);
    for (Named table : tables) {
      counter.dataPoint(
          CounterDataPointSnapshot.builder()
              .value((double) value.applyAsLong(table.use()))
              .labels(table.labels())
              .build());
    }
    return counter.build();
  }
}

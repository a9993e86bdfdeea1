package io.quorate.admin.monitor;

import io.quorate.environment.Histogram;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.WritePacer;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.table.TableHistograms;
import io.quorate.sstable.table.TableUse;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;

/** The metrics of the largest tables on this node. The limit keeps the answer short. */
record TableMetrics(NodeCore node) {
  static final int MAX_TABLES = 100;

  /** The upper bounds of the buckets of a duration: 2 us, 4 us, 8 us, …, 8.4 s, infinity. */
  private static final double[] BOUNDS_SECONDS =
      DoubleStream.concat(
              DoubleStream.iterate(2, micros -> 2 * micros).limit(23).map(micros -> micros / 1e6),
              DoubleStream.of(Double.POSITIVE_INFINITY))
          .toArray();

  /** Adds the largest tables of the schema. Internal tables have no name. */
  void addTo(Scrape scrape) {
    ClusterMetadata metadata = node.metadata();
    node.engine().status().tableUse().stream()
        .filter(use -> metadata.isNamed(use.tableId()))
        .sorted(Comparator.comparingLong(TableUse::diskBytes).reversed())
        .limit(MAX_TABLES)
        .forEach(use -> {
          TableMetadata table = Objects.requireNonNull(metadata.table(use.tableId()));
          new OfTable(scrape, use, "keyspace", table.keyspace(), "table", table.name()).add();
        });
  }

  /** The series of one table. */
  private final class OfTable {
    private static final String PREFIX = "quorate_table_";

    private final Scrape scrape;
    private final TableUse use;
    private final String[] labels;

    OfTable(Scrape scrape, TableUse use, String... labels) {
      this.scrape = scrape;
      this.use = use;
      this.labels = labels;
    }

    void add() {
      gauge("size_bytes", "Size of a table's SSTables on this node", (double) use.diskBytes());
      WritePacer.Status pace = node.engine().writePacer().status(use.tableId());
      if (pace != null) {
        gauge(
            "compaction_backlog",
            "Sorted runs of a table that wait to be merged; above 8, its writes are paced",
            pace.backlog());
        scrape.counter(
            PREFIX + "write_delay_seconds",
            "Time for which writes to a table have waited for flushes and compaction",
            pace.waitedNanos() / 1e9,
            labels);
      }
      TableHistograms durations = node.engine().status().tableHistograms(use.tableId());
      if (durations != null) {
        histogram(
            "read_duration_seconds",
            "Time in which this replica reads one partition of a table; sampled",
            durations.readMicros());
        histogram(
            "write_duration_seconds",
            "Time in which this replica applies a write to a table, without the sync; sampled",
            durations.writeMicros());
      }
      greatest(
          "largest_bytes",
          "Size of a table's largest partition, row and collection",
          Outlier::bytes);
      greatest(
          "most_tombstones",
          "Most tombstones in one partition, row and collection of a table",
          Outlier::tombstones);
      counter("writes", "Writes to a table on this node", use.writes());
      counter("reads", "Reads of one partition on this node", use.reads());
      counter(
          "scans",
          "Pages read on this node for requests without a partition key, and for other nodes",
          use.scans());
      counter(
          "sstables_read",
          "SSTables that reads of one partition have searched",
          use.sstablesRead());
      counter(
          "deleted_rows_read",
          "Deleted and expired rows that reads had to skip",
          use.deletedRowsRead());
    }

    private void gauge(String name, String help, double value) {
      scrape.gauge(PREFIX + name, help, value, labels);
    }

    private void counter(String name, String help, long value) {
      scrape.counter(PREFIX + name, help, (double) value, labels);
    }

    /** A table without requests gets no series. */
    private void histogram(String name, String help, Histogram micros) {
      if (micros.count() == 0) {
        return;
      }
      long[] counts = new long[BOUNDS_SECONDS.length];
      for (int i = 0; i < micros.length(); i++) {
        counts[Math.min(i / 2, counts.length - 1)] += micros.count(i);
      }
      double seconds = micros.mean() * micros.count() / 1e6;
      scrape.histogram(PREFIX + name, help, BOUNDS_SECONDS, counts, seconds, labels);
    }

    private void greatest(String name, String help, ToLongFunction<Outlier> amount) {
      List<Outlier> outliers = node.engine().status().outliers(use.tableId());
      for (Outlier.Kind kind : Outlier.Kind.values()) {
        long greatest =
            outliers.stream()
                .filter(each -> each.place().kind() == kind)
                .mapToLong(amount)
                .max()
                .orElse(0);
        scrape.gauge(
            PREFIX + name, help, (double) greatest, Scrape.with(labels, "kind", kind.text()));
      }
    }
  }
}

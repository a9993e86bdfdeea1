package io.quorate.tools.nodetool;

import io.quorate.admin.api.TableAnswers.TableActivity;
import io.quorate.admin.api.TableAnswers.TableInfo;
import io.quorate.admin.api.TableAnswers.TableSize;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;

/** The sort keys of {@code tablestats}, by their names in Cassandra. The greatest comes first. */
final class TableOrder {
  private static final Map<String, ToDoubleFunction<TableSize>> SIZES =
      Map.of(
          "bloom_filter_false_positives", TableSize::filterFalsePositives,
          "memtable_data_size", TableSize::memtableBytes,
          "number_of_partitions_estimate", TableSize::estimatedPartitions,
          "space_used_live", TableSize::diskBytes,
          "space_used_total", TableSize::diskBytes,
          "sstable_compression_ratio", size -> ratio(size.diskBytes(), size.uncompressedBytes()),
          "sstable_count", TableSize::sstables);

  private static final Map<String, ToDoubleFunction<TableActivity>> ACTIVITIES =
      Map.ofEntries(
          key("average_tombstones_per_slice_last_five_minutes", TableActivity::deletedRowsPerRead),
          key("compacted_partition_maximum_bytes", TableActivity::partitionMaxBytes),
          key("compacted_partition_mean_bytes", TableActivity::partitionMeanBytes),
          key("compacted_partition_minimum_bytes", TableActivity::partitionMinBytes),
          key("local_read_count", TableActivity::reads),
          key("local_read_latency_ms", TableActivity::readMeanMicros),
          key("local_read_write_ratio", it -> ratio(it.reads(), it.reads() + it.writes())),
          key("local_write_count", TableActivity::writes),
          key("local_write_latency_ms", TableActivity::writeMeanMicros),
          key("read_latency", TableActivity::readMeanMicros),
          key("reads", TableActivity::reads),
          key("write_latency", TableActivity::writeMeanMicros),
          key("writes", TableActivity::writes));

  private TableOrder() {}

  private static Map.Entry<String, ToDoubleFunction<TableActivity>> key(
      String name, ToDoubleFunction<TableActivity> value) {
    return Map.entry(name, value);
  }

  private static double ratio(long part, long whole) {
    return (double) part / Math.max(1, whole);
  }

  static SortedSet<String> keys() {
    SortedSet<String> keys = new TreeSet<>(List.of("full_name", "table_name"));
    keys.addAll(SIZES.keySet());
    keys.addAll(ACTIVITIES.keySet());
    return keys;
  }

  /** Returns the order for one of the {@link #keys}. Equal tables are ordered by their names. */
  static Comparator<TableInfo> by(String key) {
    Comparator<TableInfo> first =
        key.equals("table_name")
            ? Comparator.comparing(TableInfo::table)
            : Comparator.comparingDouble(table -> -value(table, key));
    return first.thenComparing(TableInfo::keyspace).thenComparing(TableInfo::table);
  }

  private static double value(TableInfo table, String key) {
    ToDoubleFunction<TableSize> ofSize = SIZES.get(key);
    if (ofSize != null) {
      return ofSize.applyAsDouble(Reports.size(table));
    }
    ToDoubleFunction<TableActivity> ofActivity = ACTIVITIES.get(key);
    TableActivity activity = table.activity();
    return ofActivity == null || activity == null ? 0 : ofActivity.applyAsDouble(activity);
  }
}

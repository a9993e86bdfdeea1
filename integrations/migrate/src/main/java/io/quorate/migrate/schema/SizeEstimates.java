package io.quorate.migrate.schema;

import io.quorate.client.ServerException;
import io.quorate.migrate.schema.Catalog.Entry;
import io.quorate.protocol.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The sizes of tables, as one node estimates them from its SSTables. Cassandra refreshes them every
 * five minutes, and memtables do not count. So a small or new table has the size 0. Immutable.
 */
public final class SizeEstimates {
  private final Map<String, Long> bytes = new HashMap<>();

  public SizeEstimates(Catalog catalog) {
    try {
      catalog.table("system.size_estimates").stream()
          .collect(Collectors.groupingBy(row -> row.qualified("table_name")))
          .forEach((table, ranges) -> bytes.put(table, extrapolate(ranges)));
    } catch (ServerException refused) {
      if (refused.code() != ErrorCode.UNAUTHORIZED) {
        throw refused;
      }
    }
  }

  /** The node reports its own token ranges. The others are taken to be as full. */
  private static long extrapolate(List<Entry> ranges) {
    double size = 0;
    double share = 0;
    for (Entry range : ranges) {
      double tokens =
          Double.parseDouble(range.text("range_end"))
              - Double.parseDouble(range.text("range_start"));
      share += tokens / 0x1p64 + (tokens > 0 ? 0 : 1);
      size += (double) range.number("mean_partition_size") * range.number("partitions_count");
    }
    return Math.round(size / Math.min(1, share));
  }

  /** Returns the size of one copy of the rows, without compression. */
  public long bytes(TableDefinition table) {
    return bytes.getOrDefault(table.toString(), 0L);
  }
}

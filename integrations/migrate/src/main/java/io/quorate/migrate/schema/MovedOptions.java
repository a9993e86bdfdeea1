package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Chooses the options that a table gets in the target, and names those that it loses. */
record MovedOptions(
    Entry row, ClusterFacts source, ClusterFacts target, Consumer<String> conversions) {
  /** These mean the same to all servers. */
  private static final List<String> KEPT =
      List.of(
          "additional_write_policy",
          "allow_auto_snapshot",
          "bloom_filter_fp_chance",
          "caching",
          "crc_check_chance",
          "default_time_to_live",
          "incremental_backups",
          "max_index_interval",
          "memtable_flush_period_in_ms",
          "min_index_interval",
          "read_repair",
          "speculative_retry");

  /** These are left out. They are named unless they have one of the usual values. */
  private static final List<String> LOST =
      List.of("dclocal_read_repair_chance", "memtable", "read_repair_chance");

  private static final Set<String> USUAL = Set.of("", "false", "0", "0.0", "default");
  private static final Pattern STRATEGY =
      Pattern.compile("(SizeTiered|Leveled|TimeWindow|Unified)CompactionStrategy");
  private static final Pattern COMPRESSOR = Pattern.compile("(LZ4|Zstd|Snappy|Deflate)Compressor");

  /**
   * @param mayHaveFeed false for a view, and in a keyspace without durable writes
   */
  Map<String, Object> convert(boolean mayHaveFeed) {
    // The source may be the target of an earlier migration that has not ended.
    Map<String, Object> options = PurgeHold.released(row);
    for (String name : KEPT) {
      Object value = row.values().get(name);
      if (value != null) {
        options.put(name, value);
      }
    }
    options.put("compaction", compaction(new Entry(new HashMap<>(options)).map("compaction")));
    options.put("compression", compression(row.map("compression")));
    if (options.remove("cdc") != null || row.text("cdc").equals("true")) {
      // The option needs no other setting in Quorate. Cassandra refuses writes if nobody consumes.
      if (target.isQuorate() && mayHaveFeed) {
        options.put("cdc", true);
      } else {
        leaveOut("cdc");
      }
    }
    LOST.stream().filter(name -> !USUAL.contains(row.text(name))).forEach(this::leaveOut);
    row.map("extensions").keySet().forEach(this::leaveOut);
    return options;
  }

  private void leaveOut(String option) {
    conversions.accept("the option " + option + " is left out");
  }

  private Map<String, String> compaction(Map<String, String> options) {
    String strategy = CqlWords.simpleName(options.getOrDefault("class", ""));
    if (!STRATEGY.matcher(strategy).matches()) {
      String other = strategy.startsWith("DateTiered") ? "TimeWindow" : "Unified";
      conversions.accept(strategy + " becomes " + other + "CompactionStrategy");
      return Map.of("class", other + "CompactionStrategy");
    }
    options.put("class", strategy);
    // The default of Cassandra would make Quorate unsafe, and that of Quorate would make Cassandra
    // keep its tombstones for ever.
    if (source.isQuorate() != target.isQuorate()
        && options.remove(PurgeHold.ONLY_REPAIRED) != null) {
      leaveOut(PurgeHold.ONLY_REPAIRED);
    }
    String unsafe = "unsafe_aggressive_sstable_expiration";
    if (target.isQuorate() && Boolean.parseBoolean(options.remove(unsafe))) {
      leaveOut(unsafe);
    }
    return options;
  }

  private Map<String, String> compression(Map<String, String> options) {
    String compressor =
        CqlWords.simpleName(
            options.getOrDefault("class", options.getOrDefault("sstable_compression", "")));
    if (compressor.isEmpty() || "false".equalsIgnoreCase(options.get("enabled"))) {
      return Map.of("enabled", "false");
    }
    boolean isKnown = COMPRESSOR.matcher(compressor).matches();
    if (!isKnown || (target.isQuorate() && compressor.matches("(Snappy|Deflate).*"))) {
      String other = compressor.matches("(Zstd|Deflate).*") ? "ZstdCompressor" : "LZ4Compressor";
      conversions.accept(compressor + " becomes " + other);
      return Map.of("class", other);
    }
    options.remove("sstable_compression");
    options.put("class", compressor);
    return options;
  }
}

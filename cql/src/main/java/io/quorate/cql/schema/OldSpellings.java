package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.TableOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Translates the table options of Cassandra 2 and 3. Cassandra 5 refuses them, but applications and
 * saved schemas still have them. Only the present spelling is stored. Used for one statement.
 */
record OldSpellings(OptionWarnings warnings) {
  private static final List<String> REMOVED =
      List.of(
          "read_repair_chance",
          "dclocal_read_repair_chance",
          "index_interval",
          "replicate_on_write",
          "populate_io_cache_on_flush");

  Map<String, Object> translated(Map<String, Object> properties) {
    Map<String, Object> now = new LinkedHashMap<>(properties);
    REMOVED.forEach(name -> remove(now, name));
    if (now.get("caching") instanceof String text
        && text.matches("(?is)ALL|NONE|(KEYS|ROWS)_ONLY|\\{.*}")) {
      remove(now, "caching");
    }
    now.computeIfPresent("compression", (name, map) -> compression(TableProperties.map(name, map)));
    now.computeIfPresent("compaction", (name, map) -> compaction(TableProperties.map(name, map)));
    return now;
  }

  private Map<String, String> compression(Map<String, String> options) {
    if ("".equals(options.get("sstable_compression")) && !options.containsKey("class")) {
      warnings.add("sstable_compression", "is an old spelling; write {'enabled': false}");
      return Map.of("enabled", "false");
    }
    rename(options, "sstable_compression", "class");
    rename(options, "chunk_length_kb", "chunk_length_in_kb");
    remove(options, "crc_check_chance");
    // The names of Cassandra 6 and ScyllaDB. Here, each compressor has dictionaries.
    String name = options.getOrDefault("class", "");
    String plain = name.replaceFirst("(Zstd|LZ4)(Dictionary|WithDicts)Compressor$", "$1Compressor");
    if (!plain.equals(name)) {
      options.put("class", plain);
      warnings.add("class", "is stored as " + plain + ", which trains dictionaries automatically");
      options.keySet().removeIf(option -> option.startsWith("training_"));
    }
    return options;
  }

  private Map<String, String> compaction(Map<String, String> options) {
    remove(options, "cold_reads_to_omit");
    if (options.remove("parallelize_output_shards") != null) { // of Cassandra 6
      warnings.noEffect("parallelize_output_shards", "one thread writes the output of a merge");
    }
    if (!TableOptions.className(TableOptions.STRATEGIES, options)
        .equals(TableOptions.STRATEGIES + "DateTieredCompactionStrategy")) {
      return options;
    }
    warnings.add(
        "class",
        "names the old DateTieredCompactionStrategy; TimeWindowCompactionStrategy is used, with windows of max_window_size_seconds or of a day");
    options.put("class", "TimeWindowCompactionStrategy");
    remove(options, "base_time_seconds");
    remove(options, "max_sstable_age_days");
    String seconds = options.remove("max_window_size_seconds");
    if (seconds != null) {
      if (!seconds.matches("\\d{1,18}")) {
        throw RequestException.config(
            "max_window_size_seconds must be a whole number that is not negative, but was "
                + seconds);
      }
      options.put("compaction_window_unit", "MINUTES");
      options.put(
          "compaction_window_size", "" + Math.clamp(Long.parseLong(seconds) / 60, 1, 1_000_000));
    }
    return options;
  }

  private void rename(Map<String, String> options, String old, String now) {
    String value = options.remove(old);
    if (value != null) {
      if (options.put(now, value) != null) {
        throw RequestException.config("Give only one of the options " + now + " and " + old);
      }
      warnings.add(old, "is an old spelling; write " + now);
    }
  }

  private void remove(Map<String, ?> options, String old) {
    if (options.remove(old) != null) {
      warnings.noEffect(old, "in this form it belongs to an older version of Cassandra");
    }
  }
}

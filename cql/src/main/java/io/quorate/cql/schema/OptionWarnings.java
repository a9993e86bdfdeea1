package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.sstable.strategy.CompactionSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The warnings of one statement about options that do not act as they do in Cassandra. An option
 * that is given with its default value gets none, because DESCRIBE prints all of them.
 */
final class OptionWarnings {
  /** An option of a table that is only stored. */
  private record Ignored(String name, Function<TableOptions, Object> value, String reason) {}

  private static final String NO_SUMMARY = "SSTables have no index summary";

  private static final List<Ignored> OF_TABLES =
      List.of(
          new Ignored(
              "additional_write_policy",
              TableOptions::additionalWritePolicy,
              "a write is sent to all replicas at once"),
          new Ignored("caching", TableOptions::caching, "all tables share one cache of blocks"),
          new Ignored("crc_check_chance", TableOptions::crcCheckChance, "each block is verified"),
          new Ignored(
              "incremental_backups",
              TableOptions::incrementalBackups,
              "a backup treats all tables alike"),
          new Ignored("max_index_interval", TableOptions::maxIndexInterval, NO_SUMMARY),
          new Ignored("memtable", TableOptions::memtable, "there is one kind of memtable"),
          new Ignored("min_index_interval", TableOptions::minIndexInterval, NO_SUMMARY),
          new Ignored(
              "speculative_retry",
              TableOptions::speculativeRetry,
              "a read asks another replica when an answer is later than most"));

  private final List<String> texts = new ArrayList<>();
  private final ClusterMetadata metadata;

  OptionWarnings(ClusterMetadata metadata) {
    this.metadata = metadata;
  }

  List<String> texts() {
    return texts;
  }

  /** Adds a warning, such as "The option caching has no effect: …". */
  void add(String option, String predicate) {
    texts.add(
        "The option " + option.substring(0, Math.min(option.length(), 100)) + " " + predicate);
  }

  void noEffect(String option, String reason) {
    add(option, "has no effect: " + reason);
  }

  /**
   * Adds the warnings for the options of a table.
   *
   * @param given the valid properties of the statement, in their present spelling
   * @param options the options of the table after the statement
   */
  void ofTable(Map<String, Object> given, TableOptions options) {
    for (Ignored option : OF_TABLES) {
      if (given.containsKey(option.name)
          && !option.value.apply(options).equals(option.value.apply(TableOptions.DEFAULT))) {
        noEffect(option.name, option.reason);
      }
    }
    if (given.containsKey("id")) {
      noEffect("id", "a new table always has a new id");
    }
    if (!given.getOrDefault("extensions", Map.of()).equals(Map.of())) {
      noEffect("extensions", "it is not stored");
    }
    ofCassandra6(given);
    if (given.containsKey("compaction")) {
      ofCompaction(options.compaction());
    }
    if (given.containsKey("compression")) {
      ofCompression(options.compression());
    }
  }

  private void ofCassandra6(Map<String, Object> given) {
    String reason = "each table allows transactions, beside all other statements";
    unless(given, "transactional_mode", "off", reason);
    unless(given, "transactional_migration_from", "none", reason);
    ofFastPath(given, "keyspace");
    Map<String, String> repair =
        TableProperties.map("auto_repair", given.getOrDefault("auto_repair", Map.of()));
    if (!repair.entrySet().stream()
        .allMatch(entry -> entry.toString().matches("(?i)\\w+_enabled=true|priority=0"))) {
      noEffect("auto_repair", "the repair rounds compare all tables");
    }
  }

  /** Adds the warning for the option that tables and keyspaces have for Accord in Cassandra 6. */
  void ofFastPath(Map<String, Object> given, String usual) {
    unless(given, "fast_path", usual, "transactions do not use Accord");
  }

  private void clamped(String option, Number used) {
    // An older node could not open the table.
    if (!metadata.has(ClusterVersion.COMPACTION_RANGES)) {
      throw RequestException.config(
          "This value of %s needs a finalized upgrade: run 'nodetool upgrade finalize', or use %s"
              .formatted(option, used));
    }
    add(option, "counts as " + used + ", the nearest value that Quorate supports");
  }

  private void ofCompaction(Map<String, String> options) {
    new CompactionSettings(options).clampedOptions().forEach(this::clamped);
    unless(options, "provide_overlapping_tombstones", "NONE", "a compaction reads only its inputs");
    unless(
        options, "unsafe_aggressive_sstable_expiration", "false", "deleted rows could come back");
    if (options.getOrDefault("class", "").contains("Leveled")) {
      String reason = "level 0 is not compacted by size";
      unless(options, "min_threshold", "4", reason);
      unless(options, "max_threshold", "32", reason);
      unless(options, "bucket_low", "0.5", reason);
      unless(options, "bucket_high", "1.5", reason);
      unless(options, "min_sstable_size", "52428800", reason);
      unless(
          options,
          "single_sstable_uplevel",
          "true",
          "an SSTable that overlaps nothing on the next level is always moved there");
    }
  }

  private void ofCompression(Map<String, String> options) {
    String compressor = options.getOrDefault("class", "");
    if (compressor.contains("Snappy") || compressor.contains("Deflate")) {
      add(
          "class",
          "names a compressor that Quorate lacks; blocks are compressed with "
              + (compressor.contains("Snappy") ? "LZ4" : "Zstandard"));
    }
    String reason = "each compressor has one level";
    unless(options, "compression_level", "3", reason);
    unless(options, "lz4_compressor_type", "fast", reason);
    unless(options, "lz4_high_compressor_level", "9", reason);
    unless(
        options,
        "min_compress_ratio",
        "0.0",
        "a block that shrinks by less than an eighth is stored uncompressed");
  }

  /** Warns of an entry of a map, unless it has its default value. */
  void unless(Map<String, ?> options, String name, String usual, String reason) {
    if (options.containsKey(name) && !String.valueOf(options.get(name)).equalsIgnoreCase(usual)) {
      noEffect(name, reason);
    }
  }
}

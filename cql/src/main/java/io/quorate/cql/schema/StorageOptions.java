package io.quorate.cql.schema;

import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.table.CompressionSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The table options {@code compaction} and {@code compression} in a statement. They must follow
 * Cassandra's rules and those of the storage engine. The engine alone is more lenient, because it
 * also reads the options of tables that exist already. Stateless.
 */
final class StorageOptions {
  private StorageOptions() {}

  private static final Set<String> OF_EVERY_COMPRESSOR =
      Set.of("class", "enabled", "chunk_length_in_kb", "min_compress_ratio");

  private static final Map<String, Set<String>> OF_COMPRESSOR =
      Map.of(
          "LZ4Compressor", Set.of("lz4_compressor_type", "lz4_high_compressor_level"),
          "ZstdCompressor", Set.of("compression_level"),
          "SnappyCompressor", Set.of(),
          "DeflateCompressor", Set.of(),
          "NoopCompressor", Set.of());

  /**
   * A mistake for which Cassandra has its own words. The engine finds all others.
   *
   * @param wrong a regular expression for the wrong values
   * @param message the error, with {@code %s} for the value
   */
  private record Mistake(String option, String wrong, String message) {}

  private static final String NEGATIVE = "-[\\d.]+";
  private static final String NOT_POSITIVE = "0|-\\d+";
  private static final String NO_BOOLEAN = "(?i)(?!(true|false)$).*";
  private static final String NO_INTEGER = "(?![+-]?\\d+$).*";

  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake("enabled", NO_BOOLEAN, "enabled should either be 'true' or 'false', not %s"),
          new Mistake(
              "unchecked_tombstone_compaction",
              NO_BOOLEAN,
              "'unchecked_tombstone_compaction' should be either 'true' or 'false', not '%s'"),
          new Mistake(
              "tombstone_compaction_interval",
              NEGATIVE,
              "tombstone_compaction_interval must be greater than 0, but was %s"),
          new Mistake(
              "tombstone_threshold",
              NEGATIVE,
              "tombstone_threshold must be greater than 0, but was %s"),
          new Mistake("min_sstable_size", NEGATIVE, "min_sstable_size must be non negative: %s"),
          new Mistake(
              "sstable_size_in_mb",
              NOT_POSITIVE,
              "sstable_size_in_mb must be larger than 0, but was %s"),
          new Mistake("fanout_size", NOT_POSITIVE, "fanout_size must be larger than 0, but was %s"),
          new Mistake(
              "compaction_window_unit",
              "(?i)(?!(MINUTES|HOURS|DAYS)$).*",
              "%s is not valid for compaction_window_unit"),
          new Mistake(
              "compaction_window_size",
              NOT_POSITIVE,
              "%s must be greater than 1 for compaction_window_size"),
          new Mistake(
              "timestamp_resolution",
              "(?i)(?!(MILLI|MICRO|NANO)?SECONDS$).*",
              "%s is not valid for timestamp_resolution"),
          new Mistake(
              "expired_sstable_check_frequency_seconds",
              NEGATIVE,
              "expired_sstable_check_frequency_seconds must not be negative, but was %s"),
          new Mistake(
              "chunk_length_in_kb", NOT_POSITIVE, "Invalid negative or null chunk_length_in_kb"),
          new Mistake("chunk_length_in_kb", NO_INTEGER, "Invalid value for chunk_length_in_kb"),
          new Mistake("min_compress_ratio", NEGATIVE, "Invalid negative min_compress_ratio"));

  static Map<String, String> compaction(Map<String, String> options) {
    if (!options.containsKey("class")) {
      throw RequestException.config("Missing sub-option 'class' for the 'compaction' option");
    }
    String name = TableOptions.className(TableOptions.STRATEGIES, options);
    if (!name.matches(
        TableOptions.STRATEGIES + "(SizeTiered|Leveled|TimeWindow|Unified)CompactionStrategy")) {
      throw RequestException.config("Unable to find compaction strategy class '" + name + "'");
    }
    if (!name.contains("Unified")) {
      checkThresholds(
          threshold(options, "min_threshold", 4), threshold(options, "max_threshold", 32));
    }
    checkWithEngine(options, CompactionSettings::new);
    double low = Double.parseDouble(options.getOrDefault("bucket_low", "0.5"));
    double high = Double.parseDouble(options.getOrDefault("bucket_high", "1.5"));
    if (high <= low) {
      throw RequestException.config(
          "bucket_high value (%s) is less than or equal to the bucket_low value (%s)"
              .formatted(high, low));
    }
    return options;
  }

  private static int threshold(Map<String, String> options, String name, int otherwise) {
    String value = options.getOrDefault(name, Integer.toString(otherwise));
    if (!value.matches("[0-9]{1,10}") || Long.parseLong(value) > Integer.MAX_VALUE) {
      throw RequestException.config(
          "Invalid value %s for '%s' compaction sub-option - must be an integer"
              .formatted(value, name));
    }
    return Integer.parseInt(value);
  }

  private static void checkThresholds(int min, int max) {
    if (min == 0 || max == 0) {
      throw RequestException.config(
          "Disabling compaction by setting compaction thresholds to 0 has been removed, set the"
              + " compaction option 'enabled' to false instead.");
    }
    if (min == 1) {
      throw RequestException.config("Min compaction threshold cannot be less than 2 (got 1)");
    }
    if (min > max) {
      throw RequestException.config(
          "Min compaction threshold (got %d) cannot be greater than max compaction threshold (got %d)"
              .formatted(min, max));
    }
  }

  static Map<String, String> compression(Map<String, String> options) {
    if (options.isEmpty() || "false".equalsIgnoreCase(options.get("enabled"))) {
      if (options.size() > 1) {
        throw RequestException.config(
            "If the 'enabled' option is set to false no other options must be specified");
      }
      return options;
    }
    Set<String> known = optionsOfCompressor(options);
    for (String name : options.keySet()) {
      if (!OF_EVERY_COMPRESSOR.contains(name) && !known.contains(name)) {
        throw RequestException.config("Unknown compression options " + name);
      }
    }
    checkWithEngine(options, CompressionSettings::of);
    Map<String, String> normal = new TreeMap<>(options);
    double ratio = Double.parseDouble(options.getOrDefault("min_compress_ratio", "0"));
    if (ratio > 0 && ratio < 1) {
      throw RequestException.config(
          "min_compress_ratio can either be 0 or greater than or equal to 1");
    }
    normal.compute("min_compress_ratio", (name, text) -> ratio == 0 ? null : String.valueOf(ratio));
    return normal;
  }

  private static Set<String> optionsOfCompressor(Map<String, String> options) {
    if (!options.containsKey("class")) {
      throw RequestException.config("Missing sub-option 'class' for the 'compression' option.");
    }
    String name = TableOptions.className(TableOptions.COMPRESSORS, options);
    if (name.equals(TableOptions.COMPRESSORS)) {
      throw RequestException.config(
          "The 'class' option must not be empty. To disable compression use 'enabled' : false");
    }
    Set<String> known = OF_COMPRESSOR.get(name.replace(TableOptions.COMPRESSORS, ""));
    if (known == null) {
      throw RequestException.config("Could not create Compression for type " + name);
    }
    return known;
  }

  private static void checkWithEngine(
      Map<String, String> options, Consumer<Map<String, String>> read) {
    for (Mistake mistake : MISTAKES) {
      String value = options.get(mistake.option());
      if (value != null && value.matches(mistake.wrong())) {
        throw RequestException.config(mistake.message().replace("%s", value));
      }
    }
    try {
      read.accept(options);
    } catch (IllegalArgumentException e) {
      throw RequestException.config(String.valueOf(e.getMessage()));
    }
  }
}

package io.quorate.sstable.strategy;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The CQL option {@code compaction} of a table, with Cassandra's names.
 *
 * @param options {@code class} and the options of that strategy
 */
public record CompactionSettings(Map<String, String> options) {
  static final String ONLY_PURGE_REPAIRED = "only_purge_repaired_tombstones";

  public static final CompactionSettings DEFAULT =
      new CompactionSettings(Map.of("class", "UnifiedCompactionStrategy"));

  /**
   * @throws IllegalArgumentException with a message for the user when the class or an option is
   *     unknown, or a value is out of range
   */
  public CompactionSettings {
    options = Collections.unmodifiableMap(new TreeMap<>(options));
    CompactionStrategy.of(options);
  }

  /** Returns whether due compactions run automatically. */
  public boolean enabled() {
    return !"false".equalsIgnoreCase(options.get("enabled"));
  }

  /**
   * Returns whether tombstones are purged after {@code gc_grace_seconds}, even if some replica may
   * not have them. By default, they are purged when all replicas have them.
   */
  public boolean purgesByAge() {
    return purgesByAge(options);
  }

  /** Returns the same for the CQL option {@code compaction}. */
  public static boolean purgesByAge(Map<String, String> options) {
    return "false".equalsIgnoreCase(options.get(ONLY_PURGE_REPAIRED));
  }

  public boolean hasLevels() {
    return strategy() instanceof Leveled;
  }

  /** Returns whether the CQL option {@code compaction} chooses time windows. */
  public static boolean hasTimeWindows(Map<String, String> options) {
    return options.getOrDefault("class", "").endsWith("TimeWindowCompactionStrategy");
  }

  /** Returns the unit of timestamps that a valid CQL option {@code compaction} declares. */
  public static TimeUnit timestampUnit(Map<String, String> options) {
    return TimeWindow.readResolution(new OptionReader("", options));
  }

  /** Returns the options that count as another value than the given one, with that value. */
  public Map<String, Number> clampedOptions() {
    OptionReader in = new OptionReader(CompactionStrategy.nameOf(options), options);
    CompactionStrategy.of(options, in);
    return in.clamped();
  }

  public CompactionStrategy strategy() {
    return CompactionStrategy.of(options);
  }

  public TombstoneRule tombstones() {
    OptionReader in = new OptionReader("", options);
    return TombstoneRule.read(CompactionStrategy.nameOf(options), in);
  }

  /** Returns whether each compaction is logged. */
  public boolean logsAll() {
    return Boolean.parseBoolean(options.get("log_all"));
  }

  /** Interval of the checks for fully expired SSTables. */
  public long expiredCheckSeconds() {
    return readExpiredCheckSeconds(new OptionReader("", options));
  }

  static long readExpiredCheckSeconds(OptionReader in) {
    return in.clampedWhole("expired_sstable_check_frequency_seconds", 600, 0, 1, 1_000_000_000);
  }
}

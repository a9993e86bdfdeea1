package io.quorate.sstable.strategy;

import java.util.List;
import java.util.Map;

/**
 * Decides which SSTables of a table are merged, and when. A pure function of their descriptions.
 */
public sealed interface CompactionStrategy permits SizeTiered, Leveled, TimeWindow, Unified {

  /**
   * The due compactions, the most urgent first. No two plans share an SSTable, and none has a busy
   * one.
   */
  List<CompactionPlan> due(List<CompactionCandidate> tables);

  /** Like {@link #due(List)}, at a wall time. Only time windows depend on it. */
  default List<CompactionPlan> due(List<CompactionCandidate> tables, long nowSeconds) {
    return due(tables);
  }

  /**
   * Returns the <i>backlog</i>: the number of sorted runs over one token, beyond those that this
   * strategy leaves alone.
   *
   * @param tables none is marked as busy, because an input counts until its merge ends
   */
  int backlog(List<CompactionCandidate> tables);

  /**
   * Plans that merge all SSTables that are not busy into as few as possible, on request of an
   * administrator.
   */
  List<CompactionPlan> all(List<CompactionCandidate> tables);

  /**
   * Plans for a table that has too much garbage, the most useful first.
   *
   * @param merges those plans of {@link #all} whose inputs have too much garbage, in that order
   */
  default List<CompactionPlan> reclaiming(
      List<CompactionCandidate> tables, List<CompactionPlan> merges) {
    return merges;
  }

  /** Returns the time window of an SSTable with a newest timestamp. Most strategies have one. */
  default long windowOf(long maxTimestamp) {
    return 0;
  }

  /** The name of the strategy's class, without its package. */
  static String nameOf(Map<String, String> options) {
    String name = options.get("class");
    if (name == null) {
      throw new IllegalArgumentException("Missing sub-option 'class' for the 'compaction' option.");
    }
    return name.substring(name.lastIndexOf('.') + 1);
  }

  /** Reads the CQL option {@code compaction}; see {@link CompactionSettings}. */
  static CompactionStrategy of(Map<String, String> options) {
    return of(options, new OptionReader(nameOf(options), options));
  }

  /** Reads the options with a reader of them. */
  static CompactionStrategy of(Map<String, String> options, OptionReader in) {
    String strategy = nameOf(options);
    String name = options.getOrDefault("class", "");
    in.text("class", name);
    in.flag("enabled", true);
    in.flag("log_all", false);
    in.choice("provide_overlapping_tombstones", "NONE", "NONE", "ROW", "CELL"); // no effect
    TombstoneRule.read(strategy, in);
    in.flag(CompactionSettings.ONLY_PURGE_REPAIRED, true);
    CompactionStrategy read =
        switch (strategy) {
          case "SizeTieredCompactionStrategy" -> SizeTiered.read(in);
          case "LeveledCompactionStrategy" -> Leveled.read(in);
          case "TimeWindowCompactionStrategy" -> TimeWindow.read(in);
          case "UnifiedCompactionStrategy" -> Unified.read(in);
          default ->
              throw new IllegalArgumentException(
                  "Unable to find compaction strategy class '" + name + "'");
        };
    in.end();
    return read;
  }
}

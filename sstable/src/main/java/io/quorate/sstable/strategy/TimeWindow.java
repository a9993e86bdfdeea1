package io.quorate.sstable.strategy;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Divides time into windows. Only SSTables of the same window are merged.
 *
 * @param window the length of a window, in the unit of the table's timestamps
 */
record TimeWindow(long window, TimeUnit resolution, SizeTiered tiers)
    implements CompactionStrategy {

  static TimeWindow read(OptionReader in) {
    long unitSeconds =
        switch (in.choice("compaction_window_unit", "DAYS", "MINUTES", "HOURS", "DAYS")) {
          case "MINUTES" -> 60;
          case "HOURS" -> 3_600;
          default -> 86_400;
        };
    int size = in.clampedWhole("compaction_window_size", 1, 1, 1, 1_000_000);
    TimeUnit resolution = readResolution(in);
    CompactionSettings.readExpiredCheckSeconds(in);
    in.flag("unsafe_aggressive_sstable_expiration", false); // only checked
    return new TimeWindow(
        resolution.convert(unitSeconds * size, TimeUnit.SECONDS), resolution, SizeTiered.read(in));
  }

  static TimeUnit readResolution(OptionReader in) {
    return TimeUnit.valueOf(
        in.choice(
            "timestamp_resolution",
            "MICROSECONDS",
            "SECONDS",
            "MILLISECONDS",
            "MICROSECONDS",
            "NANOSECONDS"));
  }

  @Override
  public List<CompactionPlan> due(List<CompactionCandidate> tables) {
    return due(tables, Long.MAX_VALUE);
  }

  /** A window is old if a later one has begun. A timestamp in the future begins none. */
  @Override
  public List<CompactionPlan> due(List<CompactionCandidate> tables, long nowSeconds) {
    List<CompactionPlan> plans = new ArrayList<>();
    TreeMap<Long, List<CompactionCandidate>> windows = windows(tables);
    Long current = windows.floorKey(windowOf(resolution.convert(nowSeconds, TimeUnit.SECONDS)));
    windows.forEach((number, inWindow) -> {
      if (number.equals(current) || number.equals(windows.lastKey())) {
        plans.addAll(tiers.due(inWindow));
      } else if (inWindow.size() > 1) {
        List<Run> runs = Run.of(inWindow);
        if (runs.size() > 1) {
          plans.add(CompactionPlan.intoOne(Run.first(tiers.maxThreshold(), runs)));
        }
      }
    });
    return plans.reversed();
  }

  /** The last merge of an old window has time, so it does not count. */
  @Override
  public int backlog(List<CompactionCandidate> tables) {
    return windows(tables).values().stream()
        .filter(inWindow -> inWindow.size() > 1)
        .mapToInt(tiers::backlog)
        .max()
        .orElse(0);
  }

  @Override
  public List<CompactionPlan> all(List<CompactionCandidate> tables) {
    return windows(tables).values().stream()
        .flatMap(inWindow -> tiers.all(inWindow).stream())
        .toList();
  }

  @Override
  public long windowOf(long maxTimestamp) {
    return Math.floorDiv(maxTimestamp, window);
  }

  private TreeMap<Long, List<CompactionCandidate>> windows(List<CompactionCandidate> tables) {
    TreeMap<Long, List<CompactionCandidate>> windows = new TreeMap<>();
    for (CompactionCandidate table : tables) {
      windows
          .computeIfAbsent(windowOf(table.maxTimestampMicros()), w -> new ArrayList<>())
          .add(table);
    }
    return windows;
  }
}

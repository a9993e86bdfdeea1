package io.quorate.sstable.strategy;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Levels of SSTables that do not overlap. The size of each level is a multiple of the previous one.
 */
record Leveled(long tableBytes, int fanout) implements CompactionStrategy {
  /** A compaction of flushed SSTables is due at this number. */
  private static final int FLUSHED_TABLES = 4;

  private static final int MOST_FLUSHED_TABLES = 32;

  static Leveled read(OptionReader in) {
    in.flag("single_sstable_uplevel", true); // an SSTable that overlaps nothing is always moved
    SizeTiered.read(in); // Cassandra has these options for level 0; here they have no effect
    return new Leveled(
        (long) in.clampedWhole("sstable_size_in_mb", 160, 1, 1, 1 << 20) << 20,
        in.clampedWhole("fanout_size", 10, 1, 2, 1_000));
  }

  @Override
  public List<CompactionPlan> due(List<CompactionCandidate> tables) {
    List<CompactionPlan> plans = new ArrayList<>();
    List<CompactionCandidate> left = new ArrayList<>(tables);
    for (CompactionPlan plan = next(left); plan != null; plan = next(left)) {
      plans.add(plan);
      left.replaceAll(table -> plans.getLast().inputs().contains(table) ? table.asBusy() : table);
    }
    return plans;
  }

  /**
   * A plan for the first level that is too large. The upper levels come first, because they slow
   * reads most.
   */
  private @Nullable CompactionPlan next(List<CompactionCandidate> tables) {
    CompactionPlan plan = fromTop(tables);
    int deepest = tables.stream().mapToInt(CompactionCandidate::level).max().orElse(0);
    for (int level = 1; level <= deepest && plan == null; level++) {
      plan = from(level, tables);
    }
    return plan;
  }

  /** Merges flushed SSTables, which overlap, with the SSTables of level 1 that they overlap. */
  private @Nullable CompactionPlan fromTop(List<CompactionCandidate> tables) {
    List<CompactionCandidate> flushed = at(0, tables);
    List<Run> runs = Run.of(flushed);
    if (runs.size() < FLUSHED_TABLES || flushed.stream().anyMatch(CompactionCandidate::busy)) {
      return null;
    }
    List<CompactionCandidate> inputs = Run.first(MOST_FLUSHED_TABLES, runs);
    if (bytes(inputs) < tableBytes) {
      // Less than one SSTable of the level: merging it with level 1 would rewrite much for little.
      return new CompactionPlan(inputs, 0, List.of(), Long.MAX_VALUE, true);
    }
    return withBelow(inputs, 1, tables);
  }

  private @Nullable CompactionPlan from(int level, List<CompactionCandidate> tables) {
    List<CompactionCandidate> here = at(level, tables);
    long busyBytes = bytes(here.stream().filter(CompactionCandidate::busy).toList());
    return bytes(here) - busyBytes <= limitBytes(level) ? null : cheapest(level, tables);
  }

  /** Merges the SSTable of a level that overlaps least with the next level. */
  private @Nullable CompactionPlan cheapest(int level, List<CompactionCandidate> tables) {
    CompactionPlan best = null;
    double bestCost = Double.MAX_VALUE;
    for (CompactionCandidate table : at(level, tables)) {
      CompactionPlan plan = table.busy() ? null : withBelow(List.of(table), level + 1, tables);
      if (plan != null) {
        double cost = (double) plan.inputBytes() / table.bytes();
        if (cost < bestCost) {
          best = plan;
          bestCost = cost;
        }
      }
    }
    return best;
  }

  /** Merges SSTables into a level; null when a running compaction may write to the same place. */
  private @Nullable CompactionPlan withBelow(
      List<CompactionCandidate> from, int level, List<CompactionCandidate> tables) {
    long first = from.stream().mapToLong(CompactionCandidate::minToken).min().orElseThrow();
    long last = from.stream().mapToLong(CompactionCandidate::maxToken).max().orElseThrow();
    List<CompactionCandidate> inputs = new ArrayList<>(from);
    for (CompactionCandidate below : at(level, tables)) {
      if (below.overlaps(first, last)) {
        inputs.add(below);
      }
    }
    long lowest = inputs.stream().mapToLong(CompactionCandidate::minToken).min().orElseThrow();
    long highest = inputs.stream().mapToLong(CompactionCandidate::maxToken).max().orElseThrow();
    for (CompactionCandidate table : tables) {
      boolean writesThere = table.busy() && (table.level() == level || table.level() == level - 1);
      if (writesThere && table.overlaps(lowest, highest)) {
        return null;
      }
    }
    return new CompactionPlan(inputs, level, List.of(), tableBytes, false);
  }

  /** A level is one run. So each doubling beyond its size counts as a merge of flushed runs. */
  @Override
  public int backlog(List<CompactionCandidate> tables) {
    double backlog = Overlap.depthAbove(FLUSHED_TABLES - 1, at(0, tables));
    int deepest = tables.stream().mapToInt(CompactionCandidate::level).max().orElse(0);
    for (int level = 1; level <= deepest; level++) {
      double size = Math.max(1, bytes(at(level, tables)) / limitBytes(level));
      backlog += FLUSHED_TABLES * Math.log(size) / Math.log(2);
    }
    return (int) backlog;
  }

  @Override
  public List<CompactionPlan> all(List<CompactionCandidate> tables) {
    List<CompactionCandidate> free = tables.stream().filter(table -> !table.busy()).toList();
    int level = 1;
    while (limitBytes(level) < bytes(free)) {
      level++;
    }
    return free.isEmpty()
        ? List.of()
        : List.of(new CompactionPlan(free, level, List.of(), tableBytes, false));
  }

  /**
   * Merges SSTables into the next level before their own level is full, from the bottom up. A merge
   * of all levels would keep the flushed SSTables waiting until its end.
   */
  @Override
  public List<CompactionPlan> reclaiming(
      List<CompactionCandidate> tables, List<CompactionPlan> merges) {
    int deepest = tables.stream().mapToInt(CompactionCandidate::level).max().orElse(0);
    CompactionPlan plan = null;
    for (int level = deepest - 1; level > 0 && plan == null; level--) {
      plan = cheapest(level, tables);
    }
    List<CompactionCandidate> flushed = Run.first(MOST_FLUSHED_TABLES, Run.of(at(0, tables)));
    if (plan == null && !flushed.isEmpty()) {
      plan = withBelow(flushed, 1, tables);
    }
    return plan == null ? List.of() : List.of(plan);
  }

  private static List<CompactionCandidate> at(int level, List<CompactionCandidate> tables) {
    return tables.stream().filter(table -> table.level() == level).toList();
  }

  private static long bytes(List<CompactionCandidate> tables) {
    return tables.stream().mapToLong(CompactionCandidate::bytes).sum();
  }

  private double limitBytes(int level) {
    return tableBytes * Math.pow(fanout, level);
  }
}

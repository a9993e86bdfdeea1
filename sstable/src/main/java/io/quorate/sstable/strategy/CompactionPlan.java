package io.quorate.sstable.strategy;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SSTables to merge, and the way in which the result is divided into new SSTables.
 *
 * @param level level of the new SSTables
 * @param boundaries tokens at which a new SSTable begins, ascending
 * @param outputBytes an SSTable ends after the partition with which it reaches this size
 * @param divisible whether a part of the inputs can be merged instead, when the disk is nearly full
 */
public record CompactionPlan(
    List<CompactionCandidate> inputs,
    int level,
    List<Long> boundaries,
    long outputBytes,
    boolean divisible) {

  public CompactionPlan {
    inputs = List.copyOf(inputs);
    boundaries = List.copyOf(boundaries);
  }

  /** A plan for a single new SSTable. */
  static CompactionPlan intoOne(List<CompactionCandidate> inputs) {
    return new CompactionPlan(inputs, 0, List.of(), Long.MAX_VALUE, true);
  }

  public long inputBytes() {
    return inputs.stream().mapToLong(CompactionCandidate::bytes).sum();
  }

  /** Returns the greatest number of inputs that overlap at one token. */
  public int depth() {
    return Overlap.depth(inputs);
  }

  /** Returns the plan without its largest run; null if it cannot be made smaller. */
  public @Nullable CompactionPlan smaller() {
    List<Run> runs = Run.of(inputs).stream().sorted(Comparator.comparingLong(Run::bytes)).toList();
    return divisible && runs.size() > 2
        ? new CompactionPlan(Run.first(runs.size() - 1, runs), level, boundaries, outputBytes, true)
        : null;
  }

  /**
   * Returns the plan for the SSTables that begin at a token or later. Returns this plan if they do
   * not overlap, or if its result must replace all SSTables that it meets on a level.
   */
  public CompactionPlan from(long token) {
    List<CompactionCandidate> later =
        inputs.stream().filter(input -> input.minToken() >= token).toList();
    CompactionPlan rest = new CompactionPlan(later, level, boundaries, outputBytes, divisible);
    return divisible && rest.depth() > 1 ? rest : this;
  }

  /** Returns whether the plan only moves an SSTable to another level, without rewriting it. */
  public boolean isMove() {
    return inputs.size() == 1 && inputs.getFirst().level() != level;
  }
}

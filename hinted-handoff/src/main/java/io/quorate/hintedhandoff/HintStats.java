package io.quorate.hintedhandoff;

import java.util.List;
import java.util.UUID;

/**
 * The statistics of hinted handoff. The counters start with the node.
 *
 * @param refused hints that exceeded a quota or came after the window
 * @param failed hints that could not be written to disk
 * @param expired hints that were discarded, because they were too old or their table was truncated
 *     or dropped
 * @param damagedBytes the size of unreadable parts of files
 * @param targets the pending hints, by target
 */
public record HintStats(
    long stored,
    long refused,
    long failed,
    long delivered,
    long expired,
    long damagedBytes,
    List<Target> targets) {

  /** Returns the number of pending hints of all targets. */
  public long pending() {
    return targets.stream().mapToLong(Target::hints).sum();
  }

  /**
   * The pending hints of one target.
   *
   * @param oldestMillis the wall time at which the oldest one was created
   * @param firstFile the number of the oldest file
   * @param hasPostponed whether a later file has hints that were moved there after many failures
   */
  public record Target(
      UUID target,
      long hints,
      long bytes,
      int files,
      long oldestMillis,
      long firstFile,
      boolean hasPostponed) {}
}

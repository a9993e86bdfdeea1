package io.quorate.node.repair;

import io.quorate.coordinator.repair.TableRepair.Report;
import java.util.concurrent.atomic.AtomicLong;

/** Statistics of the comparisons of this node since its start. Safe for any thread. */
public final class RepairCounters {
  private final AtomicLong differences = new AtomicLong();
  private final AtomicLong unexpectedDifferences = new AtomicLong();
  private final AtomicLong comparedBytes = new AtomicLong();

  void compared(Report report) {
    differences.addAndGet(report.differences() - report.oldDifferences());
    unexpectedDifferences.addAndGet(report.oldDifferences());
    comparedBytes.addAndGet(report.comparedBytes());
  }

  /** Returns the number of token ranges that differed after a replica had missed writes. */
  public long differences() {
    return differences.get();
  }

  /**
   * Returns the number of token ranges that differed in data which a round had found to be equal.
   * It should be 0.
   */
  public long unexpectedDifferences() {
    return unexpectedDifferences.get();
  }

  /** Returns the size of the compared rows on one replica. */
  public long comparedBytes() {
    return comparedBytes.get();
  }
}

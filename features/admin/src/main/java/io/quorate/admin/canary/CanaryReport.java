package io.quorate.admin.canary;

import io.quorate.environment.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The results of this node's canaries. Safe for concurrent use. */
public final class CanaryReport {
  /** A lost or stale row is reported for this time, because the fault may be intermittent. */
  private static final long LOSS_NANOS = TimeUnit.HOURS.toNanos(1);

  /** The number of late rows in succession that is a problem. A single one can be a coincidence. */
  private static final int LATE_IN_A_ROW = 2;

  /** The result of one row that was written and read. */
  public enum Result {
    /** The other node has read what this node had written. */
    OK,
    /** A write or a read took too long, or failed. */
    LATE,
    /** The other node has read an older version than a quorum had acknowledged. */
    STALE,
    /** The other node has not found the row, although a quorum had acknowledged it. */
    LOST
  }

  /**
   * An acknowledged version that a read did not return.
   *
   * @param result {@code STALE} or {@code LOST}
   * @param replicas addresses of its replicas
   */
  public record Loss(Result result, List<String> replicas, long atNanos) {}

  private final Clock clock;
  private final Map<Result, Long> counts = new ConcurrentHashMap<>();
  private volatile @Nullable Loss loss;
  private volatile int lateInARow;

  CanaryReport(Clock clock) {
    this.clock = clock;
  }

  /** Records a result. Called by one thread. */
  void add(Result result) {
    counts.merge(result, 1L, Long::sum);
    lateInARow = result == Result.LATE ? Math.min(lateInARow + 1, LATE_IN_A_ROW) : 0;
  }

  /** Records the replicas of a lost or stale row. The result is recorded by {@link #add}. */
  void addLoss(Result result, List<String> replicas) {
    loss = new Loss(result, List.copyOf(replicas), clock.nanos());
  }

  /** Returns the number of rows with a result since the start. */
  public long count(Result result) {
    return counts.getOrDefault(result, 0L);
  }

  /** Returns whether the last row was late, and the one before it was not. */
  boolean wasLateOnce() {
    return lateInARow == 1;
  }

  /** Returns whether the last two rows were late. */
  public boolean isLate() {
    return lateInARow >= LATE_IN_A_ROW;
  }

  /** Returns the last lost or stale row of the past hour; null if there was none. */
  public @Nullable Loss loss() {
    Loss last = loss;
    return last == null || clock.nanos() - last.atNanos() >= LOSS_NANOS ? null : last;
  }
}

package io.quorate.sstable.table;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Spreads the writes of one table over time. A write is applied at once, pays for its bytes, and
 * gets the wait before its answer. So clients that wait for their answers slow down to the rate.
 *
 * <p>An ordinary write waits only for other ordinary writes. A batch write waits for all, but keeps
 * a least share of the rate.
 *
 * <p>Safe for concurrent use.
 */
public final class WriteThrottle {
  /** The longest wait for a client. A longer one means that writes should be refused. */
  public static final long LONGEST_NANOS = 500_000_000;

  /** Bytes beyond this wait are not counted, so that one burst does not stop later writes. */
  private static final long MOST_DEBT_NANOS = 4 * LONGEST_NANOS;

  /** A burst may use the rate of this much idle time. */
  private static final long MOST_CREDIT_NANOS = 100_000_000;

  private static final int BATCH_PARTS = 8;
  private static final int BACKGROUND_PARTS = 3;

  /** The times until which the writes so far use up their rates. */
  private final AtomicLong ordinary = new AtomicLong(Long.MIN_VALUE);

  private final AtomicLong all = new AtomicLong(Long.MIN_VALUE);
  private final AtomicLong batch = new AtomicLong(Long.MIN_VALUE);
  private final AtomicLong background = new AtomicLong(Long.MIN_VALUE);
  private final LongAdder waitedNanos = new LongAdder();
  private volatile Cause cause = Cause.COMPACTION;

  /** The work that cannot keep up with the writes. */
  public enum Cause {
    COMPACTION,
    GARBAGE,
    FLUSH,
    COMMIT_LOG
  }

  /**
   * The present limit of a table's writes.
   *
   * @param refuses whether an ordinary write may get a wait above {@link #LONGEST_NANOS}
   */
  public record Rate(double bytesPerSecond, Cause cause, boolean refuses) {}

  /** Pays for a write, and returns its wait. */
  public long pay(long bytes, boolean isBatch, Rate rate, long nowNanos) {
    long costNanos = (long) Math.min(bytes * 1e9 / rate.bytesPerSecond, MOST_DEBT_NANOS);
    add(all, costNanos, MOST_DEBT_NANOS, nowNanos);
    if (isBatch) {
      add(batch, costNanos * BATCH_PARTS, MOST_DEBT_NANOS, nowNanos);
    } else {
      add(ordinary, costNanos, rate.refuses ? MOST_DEBT_NANOS : LONGEST_NANOS, nowNanos);
    }
    long waitNanos = waitNanos(isBatch, nowNanos);
    count(waitNanos, rate.cause);
    return waitNanos;
  }

  /** Records the wait of a write for the operator. */
  public void count(long waitNanos, Cause itsCause) {
    if (waitNanos > 0) {
      waitedNanos.add(Math.min(waitNanos, LONGEST_NANOS));
      cause = itsCause;
    }
  }

  /** Pays for a hint or a repair, which get a part of a rate together, and returns its wait. */
  public long payBackground(long bytes, double bytesPerSecond, long nowNanos) {
    long costNanos =
        (long) Math.min(bytes * 1e9 * BACKGROUND_PARTS / bytesPerSecond, MOST_DEBT_NANOS);
    add(background, costNanos, MOST_DEBT_NANOS, nowNanos);
    return Math.max(0, background.get() - nowNanos);
  }

  private static void add(AtomicLong paidUntil, long costNanos, long mostNanos, long nowNanos) {
    paidUntil.updateAndGet(paid ->
        Math.min(Math.max(paid, nowNanos - MOST_CREDIT_NANOS) + costNanos, nowNanos + mostNanos));
  }

  /** Returns the wait that the next write will have at least. */
  public long waitNanos(boolean isBatch, long nowNanos) {
    long untilNanos = isBatch ? Math.min(all.get(), batch.get()) : ordinary.get();
    return Math.max(untilNanos, nowNanos) - nowNanos;
  }

  /** Returns the sum of all waits since the start of the node. */
  public long waitedNanos() {
    return waitedNanos.sum();
  }

  /** Returns the cause of the last wait. */
  public Cause cause() {
    return cause;
  }
}

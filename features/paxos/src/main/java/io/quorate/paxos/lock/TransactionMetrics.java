package io.quorate.paxos.lock;

import java.util.concurrent.atomic.LongAdder;

/** Counts the transactions over several partitions since the start. Safe for concurrent use. */
public final class TransactionMetrics {
  /** The transactions of this coordinator that have changed rows. */
  public final LongAdder applied = new LongAdder();

  /** The transactions that only read, or whose conditions did not hold. */
  public final LongAdder unchanged = new LongAdder();

  /** The transactions that have ended with an error, which includes timeouts. */
  public final LongAdder failed = new LongAdder();

  /** The attempts that were aborted, because they had lost a lock. */
  public final LongAdder aborted = new LongAdder();

  /** The recoveries that this replica has begun. */
  public final LongAdder recoveries = new LongAdder();

  /** The locks and statements that have waited at this proposer for a lock or an intent. */
  public final LongAdder waits = new LongAdder();

  /** The sum of the waits that have ended. */
  public final LongAdder waitNanos = new LongAdder();
}

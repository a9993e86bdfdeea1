package io.quorate.client;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits speculative executions and retries after a backoff to one per ten statements, plus a burst
 * of {@value #BURST}, so that they add little load to an overloaded cluster. Safe for concurrent
 * use.
 */
final class RetryBudget {
  static final int BURST = 100;

  /** The number of statements that pay for one retried request. */
  private static final int PRICE = 10;

  /** The number of statements of the session. It may overflow. */
  private final AtomicInteger statements;

  /** The statements up to this number have been used to pay. */
  private final AtomicInteger spent;

  RetryBudget(AtomicInteger statements) {
    this.statements = statements;
    this.spent = new AtomicInteger(statements.get() - BURST * PRICE);
  }

  /** Returns whether one more request may be retried. */
  boolean take() {
    while (true) {
      int before = spent.get(); // read first, so it is never ahead of the statements
      int now = statements.get();
      int unused = (int) Math.min(Integer.toUnsignedLong(now - before), BURST * PRICE);
      if (unused < PRICE) {
        return false;
      }
      if (spent.compareAndSet(before, now - unused + PRICE)) {
        return true;
      }
    }
  }
}

package io.quorate.environment;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that all running client requests share. Each connection has an {@link Account}. An
 * account may hold as much as is free, so the limit of each account falls as other accounts hold
 * more. Two connections that take all they can get hold a third each; a thousand such connections
 * hold a thousandth each. Some memory is always free for connections that need little.
 *
 * <p>The rule is that of Choudhury and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory
 * Packet Switches" (1998), with alpha = 1.
 *
 * <p>Safe for concurrent use.
 */
public final class MemoryBudget {
  private final long totalBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public MemoryBudget(long totalBytes) {
    Invariant.check(totalBytes > 0, "a memory budget is not empty");
    this.totalBytes = totalBytes;
  }

  public long totalBytes() {
    return totalBytes;
  }

  /** The number of bytes that all accounts hold together. */
  public long usedBytes() {
    return usedBytes.get();
  }

  public Account open() {
    return new Account();
  }

  /** The account of one connection. Safe for concurrent use. */
  public final class Account {
    private final AtomicLong heldBytes = new AtomicLong();

    private Account() {}

    /** Opens another account of the same budget. */
    public Account openSibling() {
      return open();
    }

    /** The most bytes that this account may hold now, including those that it holds already. */
    public long limitBytes() {
      return Math.max(0, totalBytes - usedBytes.get() + heldBytes.get()) / 2;
    }

    /** The most bytes that this account may ever hold: its limit while all others are empty. */
    public long mostBytes() {
      return totalBytes / 2;
    }

    /** Returns whether this account holds more than its limit. */
    public boolean isFull() {
      return isFullWithout(0);
    }

    /** The same, as if some of its bytes were free. */
    public boolean isFullWithout(long bytes) {
      return heldBytes.get() - bytes > limitBytes();
    }

    /**
     * Returns whether all accounts together hold more than twice the budget. Only memory that was
     * recorded without a check can cause this.
     */
    public boolean isBudgetOverdrawn() {
      return usedBytes.get() / 2 > totalBytes;
    }

    /** Returns whether all accounts together hold less than a quarter of the budget. */
    public boolean isBudgetMostlyFree() {
      return usedBytes.get() < totalBytes / 4;
    }

    /** Reserves memory for this account. Returns false if that would exceed its limit. */
    public boolean take(long bytes) {
      if (heldBytes.get() + bytes > limitBytes()) {
        return false;
      }
      change(bytes);
      return true;
    }

    /**
     * Records memory that was allocated or freed, without checking the limit.
     *
     * @param bytes the difference; negative when memory was freed
     */
    public void change(long bytes) {
      heldBytes.addAndGet(bytes);
      usedBytes.addAndGet(bytes);
    }
  }
}
